import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeJson, ServiceJson, TaskJson } from '#services/api-types/cluster';
import { lastingLosses } from './tasks.ts';

const node = { ID: 'n1', Description: { Hostname: 'w1' } } as NodeJson;
const task = {
  ServiceID: 's1',
  Spec: { ContainerSpec: { Mounts: [{ Type: 'volume', Source: 'db' }] } },
  Status: { State: 'running' },
} as unknown as TaskJson;

function lossesOf(spec: object, movesVolumes = false): string {
  const service = { ID: 's1', Spec: { Name: 'db', TaskTemplate: {}, ...spec } } as ServiceJson;
  return lastingLosses(node, [task], [service], movesVolumes).join();
}

test('node reboot: a task would not return, or return without its data → a warning', () => {
  const Labels = { 'shoal.volumes.away': 'move' };
  assert.equal(lossesOf({}), '');
  assert.match(lossesOf({ Labels }), /db on node w1 leaves its data behind/);
  assert.equal(lossesOf({ Labels }, true), '');
  const TaskTemplate = { RestartPolicy: { Condition: 'none' } };
  assert.match(lossesOf({ TaskTemplate }), /does not start again/);
});

test('node reboot: a task has an anonymous volume → a warning with its path', () => {
  const Status = { State: 'running', ContainerStatus: { AnonymousVolumes: ['/data'] } };
  const service = { ID: 's1', Spec: { Name: 'db' } } as ServiceJson;
  const tasks = [{ ...task, Status } as unknown as TaskJson];
  assert.deepEqual(lastingLosses(node, tasks, [service], true), [
    'The task of db on node w1 loses its anonymous volumes at /data.',
  ]);
});
