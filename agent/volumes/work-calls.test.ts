import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import type { CallContext } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Mask } from '#lib/text/mask';
import { db, facts, never, WorkNode, workOf } from '#machine/volumes/work/testing/work-node';
import {
  CaptureVolumesRequestStep,
  createCaptureVolumesRequest,
  createVolumeProgress,
  createVolumeWork,
  type VolumeProgress,
} from '#proto/gen/shoal';
import {
  ContainerSpec,
  Secret,
  SecretReference,
  SecretSpec,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { VolumeReport } from '../description/volume-report.ts';
import { DependencyStore } from '../secrets/dependency-store.ts';
import { progressOf } from './progress.ts';
import { workCalls } from './work-calls.ts';

const context = { signal: never } as CallContext;

test('volume calls: a malformed id, name or list → refused before the disk is touched', async () => {
  const node = await WorkNode.boot();
  const calls = workCalls(node.work, node.clock, () => undefined);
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

test('backup command: it prints a secret across the cut, and a password → the error has masks', async () => {
  const node = await WorkNode.boot({ rows: '1' });
  await node.run('a');
  node.runtime.container('a').program = {
    process: (started) => {
      started.write('stdout', `${'swordfish'.repeat(50)}-key`);
      started.write('stderr', 'login with Sup3r-99 failed\n');
      started.write('stdout', '-end\n');
      started.end(1);
    },
  };
  const store = new DependencyStore();
  const data = Buffer.from(`${'swordfish'.repeat(50)}-key-end`);
  store.putSecret(Secret.create({ id: 'key', spec: SecretSpec.create({ data }) }));
  const secrets = [SecretReference.create({ secretId: 'key' })];
  const container = ContainerSpec.create({ secrets, env: ['DB_PASSWORD=Sup3r-99'] });
  const task = Task.create({ id: 'a', spec: TaskSpec.create({ container }) });
  const fails = (mask: Mask | undefined, message: RegExp): Promise<void> => {
    const request = createCaptureVolumesRequest({
      work: createVolumeWork(workOf()),
      step: CaptureVolumesRequestStep.PREPARE,
      before: 'dump',
      taskId: 'a',
    });
    const calls = workCalls(node.work, node.clock, () => mask);
    return assert.rejects(Array.fromAsync(calls.captureVolumes(request, context)), { message });
  };
  await fails(store.maskOf(task), /in task a: \*\*\*$/);
  node.runtime.container('a').program = {
    process: (started) => {
      started.write('stderr', 'login with Sup3r-99 failed\n');
      started.end(1);
    },
  };
  await fails(store.maskOf(task), /in task a: login with \*\*\* failed$/);
  await fails(undefined, /in task a$/);
});

test('volume calls: the disk is full → the leader gets the reason', async () => {
  const node = await WorkNode.boot({});
  node.memory.capacityBytes = 0;
  await assert.rejects(
    async () =>
      workCalls(node.work, node.clock, () => undefined).fenceVolumes(
        createVolumeWork(workOf()),
        context,
      ),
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
