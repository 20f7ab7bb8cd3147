import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { StatusResponse } from '#proto/gen/buildkit/control';
import { Progress, queuedBytesMax } from './progress.ts';

const step = { title: 'RUN make', number: 3, count: 10, stage: 'build' };
const chunk = { kind: 'stdout', text: 'x'.repeat(queuedBytesMax / 4) } as const;

async function rest(progress: Progress): Promise<StatusResponse> {
  progress.end();
  return (await progress.read(new AbortController().signal).next()).value;
}

describe('Progress', () => {
  test('events → one vertex for each step, with its output and transfers', async () => {
    const progress = new Progress('job', new FakeClock());
    progress.warn('early');
    await progress.report({ kind: 'work', title: 'load metadata for app' });
    const layer = { id: 'ab', status: 'Downloading', current: 1, total: 9 };
    await progress.report({ kind: 'pull', progress: layer });
    await progress.report({ kind: 'pull', progress: { id: 'ab', status: 'Pull complete' } });
    await progress.report({ kind: 'transfer', bytes: 5, isDone: false });
    await progress.report({ kind: 'step', step });
    await progress.report({ kind: 'stderr', text: 'oh\n' });
    await progress.report({ kind: 'result', id: 'a', isCached: true });
    const { vertexes, statuses, logs, warnings } = await rest(progress);
    assert.deepEqual(
      vertexes.map(({ name, cached, completed }) => [name, cached, completed !== undefined]),
      [
        ['[internal] load metadata for app', false, true],
        ['[build  3/10] RUN make', true, true],
      ],
    );
    const [first, second] = vertexes.map(({ digest }) => digest);
    assert.deepEqual(
      statuses.map(({ id, vertex, current, completed }) => [
        id,
        vertex,
        current,
        completed !== undefined,
      ]),
      [
        ['layer ab', first, 9, true],
        ['transferring:', first, 5, true],
      ],
    );
    assert.deepEqual(
      logs.map(({ vertex, stream }) => [vertex, stream]),
      [[second, 2]],
    );
    assert.deepEqual(
      warnings.map(({ vertex }) => vertex),
      [first],
    );
  });

  test('a slow client → the build waits until it reads or leaves', async () => {
    const progress = new Progress('job', new FakeClock());
    const left = new AbortController();
    const responses = progress.read(left.signal);
    await progress.report({ kind: 'step', step });
    await responses.next();
    let reported = 0;
    const building = (async () => {
      for (; reported < 20; reported++) await progress.report(chunk);
    })();
    await settle();
    assert.equal(reported, 3);
    assert.equal((await responses.next()).value.logs.length, 4);
    await settle();
    assert.equal(reported, 7);
    left.abort();
    await building;
  });

  test('no client reads → the build goes on, and little output is kept', async () => {
    const progress = new Progress('job', new FakeClock());
    await progress.report({ kind: 'step', step });
    for (let count = 0; count < 100; count++) await progress.report(chunk);
    assert.equal((await rest(progress)).logs.length, 4);
  });
});
