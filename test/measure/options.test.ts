import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseOptions } from './options.ts';

describe('bench options', () => {
  test('only a suite → defaults', () => {
    const options = { quick: false, chosen: [], alone: false };
    const parsed = { suite: 'skeleton', rounds: undefined, against: undefined, options };
    assert.deepEqual(parseOptions(['skeleton']), parsed);
  });

  test('every option → parsed', () => {
    const args = ['raft', '--rounds', '5', '--quick', '--only', 'leader', '--alone'];
    const options = { quick: true, chosen: ['leader'], alone: true };
    const parsed = { suite: 'raft', rounds: 5, against: 'v1', options };
    assert.deepEqual(parseOptions([...args, '--against', 'v1']), parsed);
  });

  test('no suite, two suites, invalid rounds or unknown option → undefined', () => {
    assert.equal(parseOptions([]), undefined);
    assert.equal(parseOptions(['a', 'b']), undefined);
    for (const rounds of ['0', '1.5', 'many', '-1']) {
      assert.equal(parseOptions(['a', `--rounds=${rounds}`]), undefined, rounds);
    }
    assert.equal(parseOptions(['a', '--fast']), undefined);
  });
});
