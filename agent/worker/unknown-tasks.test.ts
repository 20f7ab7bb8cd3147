import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withLaterState } from '#model/node/later-state';
import { Node as SwarmNode, TaskState } from '#proto/gen/swarm';
import { Node, onNode, taskOf } from './testing/node.ts';

const ahead = withLaterState(SwarmNode.create());

async function run(node: Node, ...ids: readonly string[]): Promise<void> {
  await node.complete(ids.map((id) => taskOf(id)));
  await node.until('running', () => ids.every((id) => node.stateOf(id) === TaskState.RUNNING));
}

test('unknown tasks: one is listed again before the decision → only the other is removed', () =>
  onNode(async (node) => {
    await run(node, 'a', 'b');
    node.described = ahead;
    await run(node, 'c');
    await node.crash();
    await run(node, 'c');
    assert.equal((await node.runtime.running()).length, 3);
    await run(node, 'a', 'c');
    node.described = SwarmNode.create();
    node.worker.dropUnknown();
    await node.until('removed', () => node.stateOf('b') === undefined);
    assert.deepEqual((await node.runtime.running()).sort(), ['web.1.a', 'web.1.c']);
  }));

test('unknown tasks: the task file is lost, too → the container is no orphan until the decision', () =>
  onNode(async (first) => {
    await run(first, 'a');
    await first.worker.stop();
    const node = await Node.boot(first.clock, first.runtime);
    node.described = ahead;
    await node.complete([]);
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
    node.described = undefined;
    await node.complete([]);
    assert.deepEqual(await node.runtime.running(), []);
    await node.worker.stop();
  }));

test('unknown tasks: the next leader has the later state, and no label → those that it lists run on', () =>
  onNode(async (node) => {
    await run(node, 'a', 'b');
    node.described = ahead;
    await run(node, 'c');
    node.worker.sessionEnded();
    node.described = SwarmNode.create();
    assert.equal(node.worker.dropUnknown(), false);
    await run(node, 'a');
    await node.until('removed', () => ['b', 'c'].every((id) => node.stateOf(id) === undefined));
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
  }));
