import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { canSpareReplica, lastingLosses } from './tasks.ts';

const node = { ID: 'n1', Description: { Hostname: 'w1' } } as NodeJson;
const task = {
  ServiceID: 's1',
  Spec: { ContainerSpec: { Mounts: [{ Type: 'volume', Source: 'db' }] } },
  Status: { State: 'running' },
} as unknown as TaskJson;

function lossesOf(spec: object, movesVolumes = false): string {
  const service = {
    ID: 's1',
    Spec: { Name: 'db', TaskTemplate: { ContainerSpec: {} }, ...spec },
  } as ServiceJson;
  return lastingLosses(node, [task], [service], movesVolumes).join();
}

test('node reboot: a task would not return, or return without its data → a warning', () => {
  const Labels = { 'shoal.volumes.away': 'move' };
  assert.equal(lossesOf({}), '');
  assert.match(lossesOf({ Labels }), /db on node w1 leaves its data behind/);
  assert.equal(lossesOf({ Labels }, true), '');
  const TaskTemplate = { ContainerSpec: {}, RestartPolicy: { Condition: 'none' } };
  assert.match(lossesOf({ TaskTemplate }), /does not start again/);
});

test('node reboot: a task has data in a folder → a warning only if it may leave that', () => {
  const Mounts = [{ Type: 'bind', Source: '/srv/db', Target: '/data' }];
  const TaskTemplate = { ContainerSpec: { Mounts } };
  const Labels = { 'shoal.volumes.away': 'move' };
  assert.equal(lossesOf({ TaskTemplate }, true), '');
  assert.match(lossesOf({ TaskTemplate, Labels }, true), /db on node w1 leaves its data behind/);
});

test('spare replica: → only with one on each node, no room elsewhere, and a majority left', () => {
  const task = (State: string, NodeID?: string): TaskJson =>
    ({ DesiredState: 'running', NodeID, Status: { State } }) as TaskJson;
  const can = (Replicas: number, MaxReplicas: number, count: number, next: TaskJson): boolean => {
    const Spec = {
      Mode: { Replicated: { Replicas } },
      TaskTemplate: { Placement: { MaxReplicas } },
    };
    const running = Array.from({ length: count }, (_, at) => task('running', `n${at}`));
    return canSpareReplica({ Spec } as ServiceJson, [...running, next]);
  };
  assert.equal(can(3, 1, 3, task('pending')), true);
  assert.equal(can(3, 1, 2, task('pending')), false);
  assert.equal(can(2, 1, 2, task('pending')), false);
  assert.equal(can(3, 0, 3, task('pending')), false);
  assert.equal(can(3, 1, 3, task('rejected', 'n4')), false);
});
