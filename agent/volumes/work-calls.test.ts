import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import type { CallContext } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { db, facts, never, WorkNode, workOf } from '#machine/volumes/work/testing/work-node';
import { createVolumeProgress, createVolumeWork, type VolumeProgress } from '#proto/gen/shoal';
import { VolumeReport } from '../description/volume-report.ts';
import { progressOf } from './progress.ts';
import { workCalls } from './work-calls.ts';

const context = { signal: never } as CallContext;

test('volume calls: a malformed id, name or list → refused before the disk is touched', async () => {
  const node = await WorkNode.boot();
  const calls = workCalls(node.work, node.clock);
  node.onDisk = () => assert.fail();
  for (const work of [
    undefined,
    workOf({ operationId: '../db' }),
    workOf({ volumes: [{ ...db, name: '../db' }] }),
    workOf({ volumes: [{ ...db, generation: 0 }] }),
    workOf({ volumes: [db, db] }),
    workOf({ volumes: [] }),
  ]) {
    const volumes = [{ ...facts, notes: [] }];
    const request = { work: work && createVolumeWork(work), volumes, mayReplace: false };
    await assert.rejects(async () => calls.stageVolumes(request, context), {
      code: 'invalid_argument',
    });
  }
});

test('volume calls: the disk is full → the leader gets the reason', async () => {
  const node = await WorkNode.boot({});
  node.memory.capacityBytes = 0;
  await assert.rejects(
    async () => workCalls(node.work, node.clock).fenceVolumes(createVolumeWork(workOf()), context),
    {
      code: 'resource_exhausted',
      message: /no space left/,
    },
  );
});

test('node description: a volume is fenced, then set aside → the managers learn both', async () => {
  const node = await WorkNode.boot({});
  const { clock, volumes } = node;
  const deps = {
    clock,
    volumes,
    volumeWork: node.work,
    log: nullLogger,
    onChange: () => undefined,
  };
  const report = new VolumeReport(deps);
  await report.start();
  const seen = async (): Promise<unknown[]> => {
    clock.advance(2_000);
    await report.refresh();
    const [{ trackedId, generation, setAside } = {}] = report.reported.volumes;
    return [trackedId, generation, setAside, report.operationIds, report.reported.removedVolumes];
  };
  await node.work.fence(workOf());
  assert.deepEqual(await seen(), ['v1', 1, '', ['op1'], []]);
  await node.work.setAside(db, true);
  assert.deepEqual(await seen(), ['', 0, 'moved', [], []]);
});

test('progress: fast updates, then silence → the newest, repeats, every note and the result', async () => {
  const clock = new FakeClock();
  const end = Promise.withResolvers<void>();
  const seen: VolumeProgress[] = [];
  const reading = (async () => {
    const stream = progressOf(clock, never, async (_signal, onProgress) => {
      for (const doneBytes of [1, 2, 3]) onProgress({ doneBytes, totalBytes: 9 });
      await end.promise;
      onProgress({ note: 'a socket is left out' });
      return { backupId: 'b' };
    });
    for await (const message of stream) seen.push(message);
  })();
  await clock.advanceAsync(6_000);
  end.resolve();
  await reading;
  const expected = [{}, {}, { note: 'a socket is left out' }, { backupId: 'b' }];
  assert.deepEqual(
    seen,
    expected.map((more) => createVolumeProgress({ doneBytes: 3, totalBytes: 9, ...more })),
  );
});

test('progress: the reader leaves → the work has ended when the stream has', async () => {
  const clock = new FakeClock();
  let hasEnded = false;
  const stream = progressOf(clock, never, (signal, onProgress) => {
    onProgress({ doneBytes: 1 });
    return abortable(Promise.withResolvers<object>().promise, signal).finally(() => {
      hasEnded = true;
    });
  })[Symbol.asyncIterator]();
  await Promise.all([stream.next(), clock.advanceAsync(500)]);
  await stream.return?.();
  assert.deepEqual([hasEnded, clock.pendingCount], [true, 0]);
});
