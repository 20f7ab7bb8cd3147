import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('node update: the node changes meanwhile → sent again, unless its spec has changed', async () => {
  const node = (Index: number, Labels: object): { body: object } => ({
    body: { ID: 'n', Version: { Index }, Spec: { Role: 'worker', Labels }, Description: {} },
  });
  for (const [labels, exitCode, last] of [
    [{}, 0, 'POST /nodes/n/update?version=2'],
    [{ zone: 'b' }, 1, 'GET /nodes/n'],
  ] as const) {
    const answers = {
      'GET /nodes/n': [node(1, {}), node(2, labels)],
      'POST /nodes/n/update': [{ status: 500, body: { message: 'update out of sequence' } }, {}],
    };
    const { code, seen } = await shoal(['node', 'update', '--label-add', 'a=1', 'n'], { answers });
    assert.deepEqual([code, seen.at(-1)?.request], [exitCode, last]);
  }
});
