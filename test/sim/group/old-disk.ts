/**
 * Puts an old disk back into a member of a healthy group, so that a majority forgets acknowledged
 * writes and commits others. Raft cannot prevent that. But no member may follow a leader of the other
 * side, and one that has stopped must stay so with its log. The group is of no use afterwards.
 */
import { isDeepStrictEqual } from 'node:util';
import { must } from '#lib/assert';
import { DivergedLogError } from '#manager/state/raft/wal/failure';
import { imageOf } from '../world/disk-image.ts';
import { pick } from '../world/world.ts';
import type { Member } from './member.ts';
import { revive } from './nemesis.ts';
import type { RaftGroup } from './raft-group.ts';
import type { Clients } from './replica.ts';
import { snapshotPaths, storedLog } from './stored-log.ts';

const writesMsMax = 120_000;
const retryMs = 100;
/** Several elections, and the transfer of a snapshot. */
const meetingMs = 15_000;
/** A member stores a commit index only with later entries. The larger number leads to snapshots. */
const writeCounts = [4, 4, 100];

async function write({ world }: RaftGroup, clients: Clients, count: number): Promise<void> {
  let left = count;
  const writeAll = async (): Promise<void> => {
    while (left > 0) {
      if (await clients.finalWrite()) left--;
      await world.scheduler.sleep(retryMs);
    }
  };
  writeAll().catch((error: unknown) => world.fail(`a write failed: ${String(error)}`));
  world.must(await world.run(writesMsMax, () => left === 0), 'a majority takes no writes');
}

function logOf({ machine: { disk } }: Member): unknown {
  return { entries: storedLog(disk)?.entries, snapshots: snapshotPaths(disk) };
}

async function judge(group: RaftGroup, sides: readonly (readonly Member[])[]): Promise<void> {
  const { world } = group;
  for (const side of sides) {
    for (const { name, node } of side) {
      const leader = node?.status().leader?.nodeId ?? name;
      const isOwn = side.some((member) => member.name === leader);
      world.must(isOwn, `${name} follows ${leader}, whose committed entries differ`);
    }
  }
  const stopped = sides.flat().filter(({ failure }) => failure instanceof DivergedLogError);
  world.must(stopped.length > 0, 'no member has noticed that the logs differ');
  world.count('logs diverged', stopped.length);
  for (const member of stopped) member.kill('power');
  const logs = stopped.map(logOf);
  for (const member of stopped) {
    member.mayFail = true;
    revive(member);
  }
  await world.run(meetingMs);
  for (const [at, member] of stopped.entries()) {
    const isKept = member.condition === 'down' && isDeepStrictEqual(logOf(member), logs[at]);
    world.must(isKept, `${member.name} takes part again after its log has diverged`);
  }
}

/** Does nothing unless the group has an odd number of voters, and three or more. */
export async function tryOldDisk(group: RaftGroup, clients: Clients): Promise<void> {
  const { world } = group;
  const voters = (group.voters() ?? []).map((name) => group.member(name));
  if (voters.length < 3 || voters.length % 2 === 0) return;
  const old = pick(world.random, voters);
  const others = voters.filter((member) => member !== old);
  const behind = others.slice(0, others.length / 2);
  const witnesses = others.slice(others.length / 2);
  world.note(`the disk of ${old.name} is copied, and ${behind.map(({ name }) => name)} stop`);
  for (const member of [old, ...behind]) member.kill('power');
  const image = imageOf(old.machine.disk, '/raft');
  revive(old);
  await write(group, clients, 1);
  // With each further term, another side wins. With the same number, both sides use the same term.
  if (world.random.integer(3) === 0) {
    const leader = must(group.leader(), 'a write has succeeded');
    leader.kill('process');
    revive(leader);
  }
  await write(group, clients, pick(world.random, writeCounts));
  world.note(`the old disk of ${old.name} is put back`);
  world.count('old disks');
  for (const member of [old, ...witnesses]) member.kill('power');
  image.putBack();
  group.checker.suspend();
  for (const member of [old, ...behind]) revive(member);
  await write(group, clients, pick(world.random, writeCounts));
  for (const member of voters) member.mayFail = true;
  for (const member of witnesses) revive(member);
  await world.run(meetingMs);
  await judge(group, [witnesses, [old, ...behind]]);
}
