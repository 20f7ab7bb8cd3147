import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '#lib/signal';
import { createContainer } from '#proto/gen/containerd/containers';
import { Status } from '#proto/gen/containerd/task-types';
import type { Connection } from '../connection/connection.ts';
import { renderExtension, type StoredRecord } from './record.ts';
import { RecordStore } from './record-store.ts';

function runningContainer() {
  const extensions = renderExtension({ request: { id: 'c', name: 'web' } } as StoredRecord);
  const containerd = { status: Status.RUNNING as Status, reads: 0 };
  const clients = {
    containers: { get: async () => ({ container: createContainer({ id: 'c', extensions }) }) },
    tasks: {
      get: async () => {
        containerd.reads++;
        return { process: { status: containerd.status } };
      },
    },
  };
  const records = new RecordStore({ clients } as unknown as Connection);
  const exit = deferred<void>();
  const waiting = records.untilExit('c', exit.promise);
  const status = async () => (await records.observe('c'))?.task?.status;
  return { containerd, records, exit, waiting, status };
}

test('record store: a running container → read once, and again after the wait broke', async () => {
  const { containerd, exit, waiting, status } = runningContainer();
  await status();
  assert.equal(await status(), Status.RUNNING);
  assert.equal(containerd.reads, 1);
  exit.reject(new Error('containerd is away'));
  await assert.rejects(waiting);
  await status();
  containerd.status = Status.STOPPED;
  assert.equal(await status(), Status.STOPPED);
});

test('record store: paused during a read → neither state stays in the cache', async () => {
  const { containerd, records, status } = runningContainer();
  const reading = status();
  containerd.status = Status.PAUSED;
  await Promise.all([records.changing('c', Promise.resolve()), reading]);
  assert.equal(await status(), Status.PAUSED);
  containerd.status = Status.RUNNING;
  assert.equal(await status(), Status.RUNNING);
});
