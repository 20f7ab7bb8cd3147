import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TableNode } from '#proto/gen/shoal';
import { DoubtedNodes } from './doubted-nodes.ts';

test("doubted nodes: answers → only repeated ones after the leader's mark count, until a silence", () => {
  const doubted = new DoubtedNodes();
  doubted.follow([TableNode.create({ nodeId: 'b' })]);
  assert.deepEqual([doubted.answered('b'), doubted.answered('b')], [false, false]);
  doubted.follow([TableNode.create({ nodeId: 'b', isDoubted: true })]);
  assert.deepEqual([doubted.answered('b'), doubted.answering], [false, []]);
  assert.deepEqual([doubted.answered('b'), doubted.answering], [true, ['b']]);
  doubted.forget((id) => id === 'b');
  assert.deepEqual(doubted.answering, []);
});
