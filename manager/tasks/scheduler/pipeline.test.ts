import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeSpecAvailability, TaskState } from '#proto/gen/swarm';
import { Pipeline } from './pipeline.ts';
import { makeNode, makeSet, makeTask } from './testing/objects.ts';

test('objection: a node that cannot run the task → a sentence about that node', () => {
  const paused = makeNode('a', { availability: NodeSpecAvailability.PAUSE });
  const holder = makeTask('holder', { nodeId: 'b', state: TaskState.RUNNING, hostPort: 80 });
  const nodes = makeSet([paused, makeNode('b'), makeNode('c')], [holder]);
  const task = makeTask('t', { hostPort: 80 });
  assert.deepEqual(
    [...nodes.all()].map((info) => new Pipeline(task).objection(info, task)),
    ['it is paused', 'host-mode port 80 is already in use there', undefined],
  );
});
