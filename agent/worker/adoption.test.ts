/** The agent takes over the containers that kept running while it was away. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { containerIdOf } from '#model/base/container-ids';
import { TaskState } from '#proto/gen/swarm';
import { onNode, taskOf } from './testing/node.ts';

test('adoption: the network of a running container is refused at first → tried again', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    node.network.attached.clear();
    node.network.refusal = new ShoalError('unavailable', 'no manager has sent the table');
    await node.crash();
    await node.complete([taskOf('a')]);
    let rounds = 0;
    await node.until('time', () => rounds++ > 200);
    node.network.refusal = undefined;
    await node.until('taken over', () => node.network.has(containerIdOf('a')));
    assert.equal(node.stateOf('a'), TaskState.RUNNING);
    assert.deepEqual([...node.runtime.starts.values()], [1]);
  }));
