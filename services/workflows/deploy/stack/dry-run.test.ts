import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { planVolumes } from './dry-run.ts';

test('planVolumes: names with templates → only those that no node has are created', async () => {
  const Mounts = [{ Type: 'volume', Source: '{{.Service.Name}}-{{.Task.Slot}}', Target: '/data' }];
  const TaskTemplate = { ContainerSpec: { Mounts } };
  const services = ['db', 'etcd'].map((Name) => ({ Name, TaskTemplate }));
  const Volumes = [
    { Name: 'db-1', NodeState: 'ready' },
    { Name: 'etcd-1', NodeState: 'removed' },
  ];
  const lines: string[] = [];
  const client = () => ({ get: async () => ({ Volumes }) });
  const context = { client, print: (line: string) => lines.push(line) } as unknown as DeployContext;
  await planVolumes(context, { services } as unknown as StackSpecs);
  assert.deepEqual(lines, ['Creating volume etcd-{{.Task.Slot}}\n']);
});
