/** A service with one combination of settings, and what its user may expect after each command. */

import type { ServiceSpec } from '#proto/gen/swarm';
import {
  allowedNodes,
  type Change,
  isTied,
  isTogether,
  type Machine,
  mayLackRoom,
  roomOn,
} from './room.ts';
import { broken, type Seen, type SeenTask, type Swarm } from './swarm.ts';
import {
  baseOf,
  type Combination,
  defaults,
  describe,
  isGlobal,
  isJob,
  type Setting,
  specOf,
} from './table.ts';

/** Says why the service is not yet as expected; undefined if it is. */
export type Expectation = (seen: Seen) => string | undefined;

export function runningOf({ tasks }: Seen): SeenTask[] {
  return tasks.filter(({ state }) => state === 'running');
}

export function isUpdating({ update }: Seen): boolean {
  return update === 'updating' || update === 'rollback_started';
}

export const listed: Expectation = ({ isListed }) =>
  isListed === false ? 'no problem is listed' : undefined;

export function allOf(...all: readonly Expectation[]): Expectation {
  return (seen) => all.map((each) => each(seen)).find((problem) => problem !== undefined);
}

function summaryOf({ version, update, tasks }: Seen): string {
  const lines = tasks
    .filter(({ isWanted, state }) => isWanted || state === 'running')
    .map((it) => `${it.slot}@${it.node} ${it.version} ${it.state} ${it.error}`.trim());
  return `version ${version}, update ${update || 'none'}, tasks: ${lines.join('; ')}`;
}

export class Subject {
  combination: Combination;
  readonly setting: Setting;
  readonly swarm: Swarm;
  /** The last good version that the user has deployed. */
  version = '1';
  /** By slot, the node that has the replica's data. */
  readonly homes = new Map<number, string>();
  /** The nodes on which a task with mounts has run, and has left its volumes. */
  readonly visited = new Set<string>();
  #versions = 1;

  constructor(combination: Combination, setting: Setting, swarm: Swarm) {
    this.combination = combination;
    this.setting = setting;
    this.swarm = swarm;
  }

  get name(): string {
    return this.setting.name;
  }

  nextVersion(): string {
    return String(++this.#versions);
  }

  specOf(version: string, changes: Partial<Combination> = {}, replicas?: number): ServiceSpec {
    const program = this.swarm.program(isJob(this.combination) ? 'job' : 'server', version);
    return specOf({ ...this.combination, ...changes }, this.setting, program, replicas);
  }

  async deploy(spec: ServiceSpec): Promise<void> {
    const refusal = await this.swarm.deploy(spec);
    if (refusal !== undefined) throw new Error(`${describe(this.combination)}: ${refusal}`);
  }

  /** Deploys the service that this one waits for, if there is one. */
  async deployBase(): Promise<void> {
    const { dependency } = this.combination;
    if (dependency === 'none') return;
    const kind = dependency === 'completed' ? 'job' : 'server';
    const mode = kind === 'job' ? 'replicated-job' : 'replicated';
    const setting = { ...this.setting, name: baseOf(this.setting) };
    const program = this.swarm.program(kind, String(this.#versions));
    await this.deploy(specOf({ ...defaults, mode }, setting, program));
  }

  /** Waits for the expectation, and promotes a release that holds. Returns what it has seen. */
  async expect(what: string, expectation: Expectation): Promise<Seen> {
    let seen = await this.swarm.see(this.name);
    await this.swarm.until(`${what} (${describe(this.combination)})`, async () => {
      seen = await this.swarm.see(this.name);
      for (const { node, hasMounts } of seen.tasks) if (hasMounts) this.visited.add(node);
      if (seen.holds && seen.version !== broken) await this.swarm.promote(this.name);
      const problem = expectation(seen);
      return problem && `${problem}; ${summaryOf(seen)}`;
    });
    return seen;
  }

  wanted(nodes = this.swarm.nodes, replicas: number = this.combination.replicas): number {
    return isGlobal(this.combination) ? allowedNodes(this.combination, nodes).length : replicas;
  }

  /** The number of replicas that must run on these nodes. */
  fitting(nodes: readonly Machine[] = this.swarm.nodes, replicas?: number): number {
    return Math.min(this.wanted(nodes, replicas), roomOn(this.combination, nodes));
  }

  /** So many tasks run the version, no others run, and a lack of replicas is listed. */
  runs(count = this.fitting(), wanted = this.wanted()): Expectation {
    return (seen) => {
      const running = runningOf(seen);
      if (isUpdating(seen)) return 'the update has not ended';
      if (seen.version !== this.version) return `the spec lacks version ${this.version}`;
      if (running.some((it) => it.version !== this.version || !it.isWanted))
        return 'an old task runs';
      if (running.length !== count) return `${running.length} tasks run instead of ${count}`;
      const homes = isTied(this.combination) ? this.homes : undefined;
      const stray = running.find(({ slot, node }) => (homes?.get(slot) ?? node) !== node);
      if (stray !== undefined) return `replica ${stray.slot} runs without its data`;
      const nodes = new Set(running.map(({ node }) => node));
      if (isTogether(this.combination) && nodes.size > 1) return 'the replicas run apart';
      return count < wanted ? listed(seen) : undefined;
    };
  }

  /** A job's tasks take turns if they lack room, so all must complete. */
  completes(count = this.wanted()): Expectation {
    return (seen) => {
      const done = seen.tasks.filter(
        (it) => it.version === this.version && it.state === 'complete',
      );
      if (runningOf(seen).length > 0) return 'a task runs';
      return done.length >= count ? undefined : `${done.length} of ${count} tasks have completed`;
    };
  }

  /** Waits until the service is as its spec says, and its clients get that. */
  async settle(what: string, replicas?: number): Promise<void> {
    const { swarm, combination } = this;
    const wanted = this.wanted(swarm.nodes, replicas);
    if (isJob(combination)) {
      await this.expect(what, this.completes(wanted));
      return;
    }
    const seen = await this.expect(what, this.runs(this.fitting(swarm.nodes, replicas), wanted));
    if (isTied(combination) && !isGlobal(combination)) {
      for (const { slot, node } of runningOf(seen)) this.homes.set(slot, node);
    }
    if (wanted > 0) await swarm.ask(this.specOf(this.version), this.version);
  }

  mayLackRoom(change: Change): boolean {
    return !isJob(this.combination) && mayLackRoom(this.combination, this.swarm.nodes, change);
  }

  /** Without room, an update may wait instead. It must then say so, and stop no replica for good. */
  orWaits(change: Change, expectation: Expectation): Expectation {
    if (!this.mayLackRoom(change)) return expectation;
    const count = change === 'repair' ? 0 : this.fitting();
    return (seen) => {
      const isExplained = (it: SeenTask): boolean =>
        it.isWanted && it.state === 'pending' && it.error !== '';
      if (!isUpdating(seen) || !seen.tasks.some(isExplained)) return expectation(seen);
      return runningOf(seen).length >= count ? listed(seen) : 'replicas are missing';
    };
  }

  /** Deploys the version. Returns false if the leader has refused a release for its lack of room. */
  async begin(version: string, change: Change = 'update'): Promise<boolean> {
    const spec = this.specOf(version);
    if (this.mayLackRoom(change)) return (await this.swarm.deploy(spec)) === undefined;
    await this.deploy(spec);
    return true;
  }

  /** Does what the manual advises for an update without room, and then restores the settings. */
  async makeRoom(): Promise<void> {
    const count = this.fitting();
    await this.deploy(this.specOf(this.version, { order: 'stop-first', release: 'none' }, count));
    await this.settle('an update with room ends', count);
    await this.deploy(this.specOf(this.version));
  }

  /** Waits for the end of a change to `version`, and makes room if it may lack that. */
  async finish(change: Change): Promise<void> {
    const what = `the ${change} ends`;
    if (this.mayLackRoom(change)) {
      const seen = await this.expect(what, this.orWaits(change, this.runs()));
      if (isUpdating(seen)) await this.makeRoom();
    }
    await this.settle(what);
  }
}
