/** Checks what a healthy group does while disks hang or are slow. No other fault may be active. */
import { must } from '#lib/assert';
import { pick } from '../world/world.ts';
import type { Member } from './member.ts';
import type { RaftGroup } from './raft-group.ts';
import type { Clients } from './replica.ts';

const trialMs = 15_000;
const retryMs = 500;

/** Writes for `trialMs`, and returns how many writes were acknowledged. */
async function countWrites({ world }: RaftGroup, clients: Clients): Promise<number> {
  const endMs = world.nowMs + trialMs;
  let count = 0;
  const write = async (): Promise<void> => {
    while (world.nowMs < endMs) {
      if (await clients.finalWrite()) count++;
      await world.scheduler.sleep(retryMs);
    }
  };
  write().catch((error: unknown) => world.fail(`a write failed: ${String(error)}`));
  await world.run(trialMs);
  return count;
}

/** The leader's disk hangs, and perhaps others. If a majority can write, it must. */
async function hang(group: RaftGroup, clients: Clients, leader: Member): Promise<void> {
  const { world } = group;
  const term = leader.leadsInTerm;
  const voters = (group.voters() ?? []).map((name) => group.member(name));
  const hung = voters.filter((each) => each === leader || world.random.integer(5) === 0);
  world.note(`the disks of ${hung.map(({ name }) => name)} hang`);
  for (const { machine } of hung) machine.diskHangsUntilMs = world.nowMs + trialMs;
  const writes = await countWrites(group, clients);
  if (2 * hung.length >= voters.length) {
    world.must(leader.leadsInTerm === term, 'the lead moves although no majority can write');
    return;
  }
  world.count('hung leaders');
  world.must(writes > 0, `no write succeeds while the disk of the leader ${leader.name} hangs`);
  world.must(leader.leadsInTerm === 0, `${leader.name} still leads with a disk that hangs`);
}

async function slowAll(group: RaftGroup, clients: Clients, leader: Member): Promise<void> {
  const { world } = group;
  const [term, extraMs] = [leader.leadsInTerm, pick(world.random, [500, 3_000, 8_000])];
  world.note(`each write of each disk takes ${extraMs} ms longer`);
  world.count('all disks slow');
  for (const { machine } of group.all) machine.extraWriteMs = extraMs;
  await countWrites(group, clients);
  for (const { machine } of group.all) machine.extraWriteMs = 0;
  world.must(leader.leadsInTerm === term, 'the lead moves although all disks are equally slow');
}

export function tryDisks(group: RaftGroup, clients: Clients): Promise<void> {
  const leader = must(group.leader(), 'a healthy group has a leader');
  return pick(group.world.random, [hang, hang, slowAll])(group, clients, leader);
}
