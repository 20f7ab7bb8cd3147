import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Status } from '#proto/gen/containerd/task-types';
import { containerInfo } from './info.ts';
import type { ContainerRecord } from './record.ts';

test('state: the shim of a started container does not answer → it counts as running', () => {
  const record = { request: {}, startedAt: '2026-01-01T00:00:00Z' } as ContainerRecord;
  assert.equal(containerInfo(record, { status: Status.UNKNOWN, pid: 0 }).state, 'running');
});
