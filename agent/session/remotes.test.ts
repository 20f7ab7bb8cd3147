import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { Remotes, silentPauseMs } from './remotes.ts';

const managers = ['m1', 'm2', 'm3'].map((address) => ({ nodeId: address, address }));

function countChoices(remotes: Remotes, nowMs = 0): Record<string, number> {
  const random = seededRandom(5);
  const counts: Record<string, number> = { m1: 0, m2: 0, m3: 0 };
  for (let round = 0; round < 3_000; round++) {
    const address = remotes.choose(random, nowMs) ?? '';
    counts[address] = (counts[address] ?? 0) + 1;
  }
  return counts;
}

test('remotes: all unused → chosen equally often', () => {
  for (const count of Object.values(countChoices(new Remotes(managers)))) {
    assert.ok(count > 800 && count < 1_200, `${count} of 3000`);
  }
});

test('remotes: one failed → the others are preferred, but it is still tried', () => {
  const remotes = new Remotes(managers);
  remotes.failed('m1');
  remotes.failed('m1');
  const { m1 = 0 } = countChoices(remotes);
  assert.ok(m1 > 0 && m1 < 200, `${m1} of 3000`);
  for (let round = 0; round < 5; round++) remotes.succeeded('m1');
  assert.ok((countChoices(remotes).m1 ?? 0) > 900, 'trusted again');
});

test('remotes: one is silent while the others refuse → left out for a while, unless all are', () => {
  const remotes = new Remotes(managers);
  for (const { address } of [...managers, ...managers]) remotes.failed(address);
  remotes.wasSilent('m1', 0);
  assert.equal(countChoices(remotes, silentPauseMs - 1).m1, 0);
  assert.notEqual(countChoices(remotes, silentPauseMs).m1, 0);
  for (const address of ['m2', 'm3']) remotes.wasSilent(address, 0);
  assert.notEqual(countChoices(remotes).m1, 0);
});

test('remotes: all are silent → the one that was silent last is not tried again at once', () => {
  const remotes = new Remotes(managers);
  for (const [atMs, address] of ['m2', 'm3', 'm1'].entries()) remotes.wasSilent(address, atMs);
  const { m1, m2, m3 } = countChoices(remotes, 10);
  assert.equal(m1, 0);
  assert.ok(m2 !== 0 && m3 !== 0);
});

test('remotes: a new list → reports whether it differs; an empty one is ignored', () => {
  const remotes = new Remotes(managers);
  assert.equal(remotes.replace([...managers].reverse()), false);
  assert.equal(remotes.replace([]), false);
  assert.equal(remotes.replace(managers.slice(1)), true);
  assert.equal(remotes.managers.length, 2);
  assert.equal(new Remotes([]).choose(seededRandom(1), 0), undefined);
});
