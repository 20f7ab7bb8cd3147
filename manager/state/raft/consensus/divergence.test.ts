/** What a member does when a disk has gone back, and a majority has forgotten what it committed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { electionTicks, Group } from './testing/group.ts';

/** Members 1 and 2 commit three proposals. Then 2 goes back, and leads with 3, which was behind. */
function forgotten({ isSameTerm = false } = {}): Group {
  const group = Group.led(3);
  const old = group.at(2).disk;
  group.cutOff(3);
  if (isSameTerm) group.core(1).transferTo(2);
  group.settle();
  for (const text of ['a', 'b', 'c']) group.propose(isSameTerm ? 2 : 1, text);
  group.at(2).disk = old;
  group.at(2).restart();
  group.cutOff(1);
  group.campaign(2);
  return group;
}

function assertStops(group: Group): void {
  const { entries, snapshot } = group.at(1).disk;
  group.cutOff();
  group.tick(3 * electionTicks, 2);
  group.propose(2, 'last');
  assert.deepEqual(group.at(1).effects.at(-1), { kind: 'diverged' });
  assert.deepEqual(group.at(1).disk.entries, entries);
  assert.deepEqual(group.at(1).disk.snapshot, snapshot);
  assert.deepEqual(group.at(1).applied, ['a', 'b', 'c']);
  assert.ok((group.core(2).matchOf(1) ?? 0) <= 3, 'the leader counts only entries that agree');
}

for (const isSameTerm of [false, true]) {
  for (const count of [1, 10]) {
    for (const compacted of [[], [1], [2], [1, 2]]) {
      const name = `${count} other proposals, ${isSameTerm ? 'the same' : 'a later'} term, snapshots on [${compacted}]`;
      test(`divergence: ${name} → the member stops and keeps its log`, () => {
        const group = forgotten({ isSameTerm });
        for (let at = 0; at < count; at++) group.propose(2, `other ${at}`);
        for (const id of compacted) group.at(id).compact();
        assertStops(group);
      });
    }
  }
}

test('divergence: a member has only missed entries of several terms → it takes the snapshot', () => {
  const group = Group.led(3);
  group.propose(1, 'a');
  group.cutOff(3);
  for (const id of [2, 1, 2]) {
    group.campaign(id);
    group.propose(id, 'b', 'c');
    group.at(id).compact();
  }
  group.cutOff();
  group.tick(electionTicks, 2);
  assert.equal(group.core(3).log.applied, group.core(2).log.applied);
});

test('lag: a member answers but stores nothing → it lags after 50 timeouts, until it catches up', () => {
  const group = Group.led(3);
  const lagging = (): number[] => group.core(1).peers.flatMap((it) => (it.isLagging ? it.id : []));
  group.at(3).isDiskHeld = true;
  group.propose(1, 'a');
  group.tick(45 * electionTicks, 1);
  assert.deepEqual(lagging(), []);
  group.tick(10 * electionTicks, 1);
  assert.deepEqual(lagging(), [3]);
  group.at(3).isDiskHeld = false;
  group.tick(electionTicks, 1);
  assert.deepEqual(lagging(), []);
});

test('divergence: a snapshot of an older version has no landmarks → the logs still agree', () => {
  const group = Group.led(3);
  group.propose(1, 'a', 'b');
  const member = group.at(3);
  member.disk = { ...member.disk, entries: [], snapshot: { ...member.compact(), landmarks: [] } };
  member.restart();
  for (const text of ['c', 'd', 'e']) group.propose(1, text);
  assert.deepEqual(member.applied, ['c', 'd', 'e']);
});
