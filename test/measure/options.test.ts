import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseOptions } from './options.ts';

describe('bench options', () => {
  test('only a suite → defaults', () => {
    const options = { rounds: undefined, quick: false, chosen: [], only: '', alone: false };
    assert.deepEqual(parseOptions(['skeleton']), { suite: 'skeleton', options });
  });

  test('every option → parsed', () => {
    const args = ['raft', '--rounds', '5', '--quick', '--only', 'leader', '--alone'];
    const options = { rounds: 5, quick: true, chosen: ['leader'], only: 'leader', alone: true };
    assert.deepEqual(parseOptions(args), { suite: 'raft', options });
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
