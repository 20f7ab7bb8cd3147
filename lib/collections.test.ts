import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addCount, getOrCreate, groupBy, RecentMap, SetMap } from './collections.ts';

describe('collections', () => {
  it('groupBy: mixed items → groups and items in their first order', () => {
    const groups = groupBy(['bb', 'a', 'cc', 'd'], ({ length }) => length);
    assert.deepEqual([...groups.values()].map(String), ['bb,cc', 'a,d']);
  });

  it('getOrCreate: a key is used twice → its first value stays, even a falsy one', () => {
    const map = new Map<string, number>();
    const values = [0, 1].map((value) => getOrCreate(map, 'a', () => value));
    assert.deepEqual(values, [0, 0]);
    assert.deepEqual([...map], [['a', 0]]);
  });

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
});
