/**
 * One simulated run: a Raft group forms, faults strike for a while, then all faults end, and the
 * group must recover in time without having lost a write.
 */

import type { Disk } from '#lib/disk/disk';
import { tryDisks } from './group/disk-trials.ts';
import { Nemesis, revive } from './group/nemesis.ts';
import { tryOldDisk } from './group/old-disk.ts';
import { Operator } from './group/operator.ts';
import { RaftGroup } from './group/raft-group.ts';
import type { Clients, Profile } from './group/replica.ts';
import { withBuiltins } from './world/builtins.ts';
import { pick, type RunResult, World } from './world/world.ts';

const machineNames = ['m1', 'm2', 'm3', 'm4', 'm5', 'm6', 'm7'];
const firstSizes = [1, 2, 3, 3, 3, 5, 7];
const formingMsMax = 60_000;
/** Faults go on for at least this share of the longest time. */
const faultsShareMin = 0.3;
const faultsMsMaxDefault = 25_000;
/** About ten election timeouts. */
const leaderMsMax = 20_000;
/** Joining again and catching up take several steps, and each may have to wait for a retry. */
const convergenceMsMax = 60_000;
/** Between two attempts of the last write. */
const retryMs = 100;

export type { RunResult };

export interface RunOptions {
  readonly onLine?: (line: string) => void;
  /** For a cluster: the number of its nodes, and the only steps of its plan that are taken. */
  readonly nodes?: number | undefined;
  readonly steps?: readonly number[] | undefined;
  /** For a cluster: workloads and actions. A seed whose plan lacks one of them is skipped. */
  readonly needs?: readonly string[] | undefined;
  /** For a cluster: a feature all of whose actions are in the plan. */
  readonly focus?: string | undefined;
  /** Kinds of faults to leave out; for a cluster also operations and whole features. */
  readonly without?: readonly string[];
  /** The longest time with faults; by default long enough for members to fall behind a snapshot. */
  readonly faultsMsMax?: number;
  /** Wraps the disk of every node; for tests of the simulator itself. */
  readonly mount?: (disk: Disk) => Disk;
}

class Run {
  readonly #world: World;
  readonly #group: RaftGroup;
  readonly #profile: Profile;
  readonly #operator: Operator;
  readonly #options: RunOptions;

  constructor(world: World, profile: Profile, options: RunOptions) {
    this.#world = world;
    this.#options = options;
    this.#profile = profile;
    this.#group = new RaftGroup(world, profile, options.mount);
    for (const name of machineNames) this.#group.add(name);
    this.#operator = new Operator(world, this.#group, pick(world.random, firstSizes));
  }

  async run(): Promise<void> {
    const world = this.#world;
    const { without = [], faultsMsMax = faultsMsMaxDefault } = this.#options;
    const operating = this.#operator.run();
    operating.catch((error: unknown) => world.fail(`the operator failed: ${String(error)}`));
    await this.#form();
    const clients = this.#profile.startClients(world, this.#group);
    const nemesis = new Nemesis(world, this.#group, this.#operator, without);
    const striking = nemesis.run();
    striking.catch((error: unknown) => world.fail(`the nemesis failed: ${String(error)}`));
    const share = faultsShareMin + world.random.fraction() * (1 - faultsShareMin);
    await world.run(share * faultsMsMax);
    nemesis.stop();
    clients.stop();
    await this.#heal(clients);
  }

  async #form(): Promise<void> {
    this.#group.member('m1').start({ mode: 'bootstrap' });
    const isFormed = (): boolean => this.#group.voters()?.length === this.#operator.targetSize;
    const isDone = await this.#world.run(formingMsMax, isFormed);
    this.#world.must(isDone, 'the group could not be formed');
  }

  async #heal(clients: Clients): Promise<void> {
    const world = this.#world;
    world.note('all faults end');
    world.links.heal();
    this.#operator.transferOneIn = 0;
    for (const member of this.#group.all) {
      member.machine.diskSlowness = 1;
      member.machine.diskHangsUntilMs = 0;
      // A restart clears the injected disk faults.
      if (member.mayFail && member.condition !== 'absent') member.kill('power');
      revive(member);
    }
    await this.#settle('all faults ended');
    world.note('all members lose power once more');
    for (const member of this.#group.up) {
      member.kill('power');
      revive(member);
    }
    // Anything that was never synced to disk is missing now.
    await this.#settle('the last power cut');
    if (world.violation === undefined && world.random.integer(2) === 0) {
      await tryDisks(this.#group, clients);
    }
    await this.#writeOnce(clients);
    this.#operator.stop();
    clients.check();
    const isDue = this.#profile.hasOldDisks === true && world.random.integer(2) === 0;
    if (isDue && world.violation === undefined) await tryOldDisk(this.#group, clients);
  }

  /**
   * Requires a leader within `leaderMsMax`, then agreement of all members within
   * `convergenceMsMax`.
   */
  async #settle(since: string): Promise<void> {
    const world = this.#world;
    const hasLeader = await world.run(leaderMsMax, () => this.#group.leader() !== undefined);
    world.must(hasLeader, () => `no leader ${leaderMsMax} ms after ${since}: ${this.#describe()}`);
    const isQuiet = await world.run(convergenceMsMax, () => this.#isQuiet());
    world.must(isQuiet, () => `no agreement after ${since}: ${this.#describe()}`);
  }

  async #writeOnce(clients: Clients): Promise<void> {
    const world = this.#world;
    let isWritten = false;
    const write = async (): Promise<void> => {
      while (!isWritten) {
        await world.scheduler.sleep(retryMs);
        isWritten = await clients.finalWrite();
      }
    };
    write().catch((error: unknown) => world.fail(`the last write failed: ${String(error)}`));
    const isQuiet = await world.run(convergenceMsMax, () => isWritten && this.#isQuiet());
    world.must(isQuiet, () => `no agreement after the last write: ${this.#describe()}`);
  }

  #isQuiet(): boolean {
    return this.#isWhole() && this.#group.hasConverged();
  }

  /** True if the group has the requested number of voters and all of them are up. */
  #isWhole(): boolean {
    const voters = this.#group.voters();
    if (voters?.length !== this.#operator.targetSize) return false;
    return voters.every((name) => this.#group.member(name).condition === 'up');
  }

  #describe(): string {
    const lines = this.#group.all.map(({ name, condition, node, replica }) => {
      const { role, term, commit, applied, lastIndex, members } = node?.status() ?? {};
      const voters = members?.filter(({ learner }) => !learner).map(({ nodeId }) => nodeId);
      return `${name} ${condition} ${role} t${term} c${commit} a${applied} l${lastIndex} of ${voters} ${replica?.digest()}`;
    });
    return `wanted ${this.#operator.targetSize}; ${lines.join('; ')}`;
  }
}

/** Runs one seed to its end or to the first violation. */
export async function runSeed(
  seed: number,
  profile: Profile,
  options: RunOptions = {},
): Promise<RunResult> {
  const world = new World(seed);
  world.trace.onLine = options.onLine;
  return withBuiltins(world, () => world.judge(() => new Run(world, profile, options).run()));
}
