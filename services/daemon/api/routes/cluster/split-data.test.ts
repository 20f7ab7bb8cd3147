import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markHeader } from '#services/shared/service-spec/deployment-mark';
import { Harness, type Loose } from '../../testing/harness.ts';

test('two replicas with one folder → a warning, except in deployments and dry runs', async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const Mounts = [{ Type: 'bind', Source: '/srv/uploads', Target: '/data' }];
  const TaskTemplate = { ContainerSpec: { Image: 'busybox', Mounts } };
  const create = async (Name: string, prefix = '', headers = {}): Promise<string[] | null> => {
    const body = { Name, TaskTemplate, Mode: { Replicated: { Replicas: 2 } } };
    const { value } = await harness.call('POST', `${prefix}/services/create`, { body, headers });
    return (value as Loose).Warnings;
  };
  assert.match(String(await create('a')), /different files in folder \/srv\/uploads/);
  assert.equal(await create('b', '', { [markHeader]: 'number=1' }), null);
  const { ID }: Loose = (await harness.call('POST', '/shoal/v1/dry-runs')).value;
  assert.equal(await create('c', `/shoal/v1/dry-runs/${ID}`), null);
});
