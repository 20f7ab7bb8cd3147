import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addCount, RecentMap, SetMap } from './collections.ts';

describe('collections', () => {
  it('addCount: a count returns to zero → its key is gone', () => {
    const counts = new Map<string, number>();
    addCount(counts, 'a', 2);
    addCount(counts, 'b', 1);
    addCount(counts, 'a', -2);
    assert.deepEqual([...counts], [['b', 1]]);
  });

  it('SetMap: the last value is deleted → its key is gone', () => {
    const map = new SetMap<string, number>();
    for (const value of [1, 2, 1]) map.add('a', value);
    map.delete('a', 1);
    map.delete('b', 2);
    assert.deepEqual([...map.get('a')], [2]);
    map.delete('a', 2);
    assert.ok(map.isEmpty);
    assert.equal(map.get('a').size, 0);
  });

  it('RecentMap: more keys than the limit → the one that was set longest ago goes', () => {
    const map = new RecentMap<string, number>(3);
    for (const key of ['a', 'b', 'c', 'a', 'd']) map.set(key, 1);
    assert.deepEqual([...map.keys()], ['c', 'a', 'd']);
  });

  it('RecentMap: keys are inserted on a read → the first value stays, and so does the limit', () => {
    const map = new RecentMap<string, number>(2);
    for (const [at, key] of ['a', 'b', 'b', 'c'].entries()) map.getOrInsert(key, at);
    assert.deepEqual([...map].join(' '), 'b,1 c,3');
  });
});
