import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FencedError } from '#machine/volumes/gate';
import { TaskState } from '#proto/gen/swarm';
import { onNode, taskOf } from './testing/node.ts';

test('worker: a volume of a task is fenced → it waits without a limit, and runs as soon as it is woken', () =>
  onNode(async (node) => {
    node.network.refusal = new FencedError('volume db is being moved');
    await node.complete([taskOf('a')]);
    await node.until('two minutes', () => node.clock.monotonic() > 120_000);
    assert.equal(node.stateOf('a'), TaskState.PREPARING);
    assert.equal(node.reports.at(-1)?.status.err, 'volume db is being moved');
    node.network.refusal = undefined;
    node.worker.retry();
    const wokenMs = node.clock.monotonic();
    await node.until('it runs', () => node.stateOf('a') === TaskState.RUNNING);
    assert.ok(node.clock.monotonic() - wokenMs < 1_000);
  }));
