/** Who leads while disks hang or are slow. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { electionTicks, Group } from './testing/group.ts';

const long = 60 * electionTicks;

/** The disks of `ids` hang, and the leader has a proposal to write. */
function hung(size: number, ...ids: readonly number[]): Group {
  const group = Group.led(size);
  for (const id of ids) group.at(id).isDiskHeld = true;
  group.propose(1, 'a');
  return group;
}

/** Returns a function that passes one tick. Each write of three members takes `writeTicks()`. */
function slowDisks(group: Group, writeTicks: () => number): () => void {
  const disks = [1, 2, 3].map((id) => ({ member: group.at(id), left: writeTicks() }));
  for (const { member } of disks) member.isDiskHeld = true;
  return () => {
    for (const disk of disks) {
      if (disk.member.write === undefined || --disk.left > 0) continue;
      disk.member.endWrite();
      disk.left = writeTicks();
    }
    group.tick(1, 1, 2, 3);
  };
}

test("disks: the leader's hangs → it hands over, says why, and catches up afterwards", () => {
  const group = hung(3, 1);
  assert.equal(group.core(1).leadCause, 'election');
  group.tick(4 * electionTicks, 1, 2, 3);
  assert.equal(group.core(1).role, 'leader');
  group.tick(2 * electionTicks, 1, 2, 3);
  assert.equal(group.core(2).leadCause, 'disk-stalled');
  assert.equal(group.core(1).leader, 2);
  group.propose(2, 'b');
  assert.deepEqual(group.at(2).applied, ['a', 'b']);
  group.tick(5 * long, 1, 2, 3);
  group.at(1).isDiskHeld = false;
  group.tick(long, 1, 2, 3);
  assert.deepEqual(group.at(1).applied, ['a', 'b']);
  assert.deepEqual(group.roles, ['follower 3', 'leader 3', 'follower 3']);
});

test("disks: only the leader's takes seconds → it knows for a while that it is outrun", () => {
  for (const [slow, isOutrun] of [
    [[1], true],
    [[1, 2], false],
  ] as const) {
    const group = hung(3, ...slow);
    group.tick(2 * electionTicks, 1, 2, 3);
    for (const id of slow) group.at(id).isDiskHeld = false;
    group.tick(electionTicks, 1, 2, 3);
    assert.deepEqual([group.roles[0], group.core(1).lag?.isOutrun], ['leader 2', isOutrun]);
    group.tick(3 * long, 1, 2, 3);
    assert.equal(group.core(1).lag?.isOutrun, false);
  }
});

test('disks: no majority of the others can write → the lead stays', () => {
  for (const group of [hung(1, 1), hung(2, 1), hung(3, 1, 2), hung(3, 1, 2, 3), hung(4, 1, 2)]) {
    group.tick(long, ...group.core(1).configuration.voters);
    assert.deepEqual(group.sentOf('campaign-now'), []);
    assert.equal(group.roles[0], 'leader 2');
    assert.ok((group.core(1).lag?.commitTicks ?? 0) >= long - 1);
  }
});

test('disks: a voter is lost after it has stored the entry → the hung leader stays', () => {
  const group = hung(3, 1);
  group.cutOff(3);
  group.tick(long, 1, 2, 3);
  assert.equal(group.roles[0], 'leader 2');
});

test("disks: a follower's hangs and the leader is lost → that follower does not stand", () => {
  const group = hung(5, 2);
  group.tick(electionTicks, 1, 2);
  group.cutOff(1);
  for (const id of [3, 4, 5]) group.core(id).forgetLeader();
  group.tick(long, 2);
  assert.equal(group.roles[1], 'follower 2');
  assert.equal(group.core(2).leader, 0);
});

test('disks: all are slow, and each write takes another time → the lead stays', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const [group, random] = [Group.led(3), seededRandom(seed)];
    const leastTicks = seed * electionTicks;
    const tick = slowDisks(group, () => leastTicks + random.integer(2 * leastTicks));
    for (let ticks = 0; ticks < 3 * long; ticks++) {
      if (random.integer(50) === 0) group.propose(1, 'a');
      tick();
      assert.ok(!group.core(1).lag?.isOutrun, `seed ${seed}`);
    }
    assert.equal(group.roles[0], 'leader 2', `seed ${seed}`);
    assert.ok(group.at(1).applied.length > 0);
  }
});

test('disks: each write outlasts the election timeout → a candidate still wins', () => {
  const group = Group.led(3);
  const tick = slowDisks(group, () => 3 * electionTicks);
  group.cutOff(1);
  group.campaign(2);
  for (let ticks = 0; ticks < long; ticks++) tick();
  assert.equal(group.roles[1], 'leader 3');
});
