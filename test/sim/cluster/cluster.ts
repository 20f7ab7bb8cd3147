/** The simulated hosts of a run, as features see them. */
import { diskProblemOf } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { ModelStorage } from '#lib/restic/testing/model';
import type { Client } from '#lib/rpc/types';
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import type { ContainerRequest } from '#machine/runtime/types';
import type { Manager } from '#manager/manager';
import type { ReadTx } from '#manager/state/store/types';
import type { ControlService } from '#proto/gen/swarm';
import { Stacks } from '../world/transport/stacks.ts';
import { pick, type World } from '../world/world.ts';
import { Events } from './events.ts';
import { SimHost } from './host.ts';

export type Control = Client<typeof ControlService>;
export type Program = (request: ContainerRequest, host: SimHost) => FakeProgram;

/** A request that failed with `unknown` or `deadline_exceeded` may have had its effect. */
export type Outcome<T> =
  | { readonly value: T; readonly error?: undefined }
  | { readonly value?: undefined; readonly error: ShoalError };

export interface Fault {
  readonly kind: string;
  readonly hosts: readonly SimHost[];
  readonly fromMs: number;
  /** Infinite while it lasts. */
  untilMs: number;
}

export class SimCluster {
  readonly world: World;
  readonly stacks: Stacks;
  readonly hosts: readonly SimHost[];
  /** The repositories of backups, which all hosts reach. */
  readonly storage = new ModelStorage();
  /** Every fault so far. Invariants that allow for faults look here. */
  readonly faults: Fault[] = [];
  readonly #events = new Events();
  readonly on = this.#events.on.bind(this.#events);
  readonly #programs = new Map<string, Program>();
  /** The managers that are watched, and whether each has said that it does not lead. */
  readonly #follows = new WeakMap<Manager, boolean>();
  readonly #calm = Promise.withResolvers<void>();
  #isCalm = false;
  #newest: Manager['store'] | undefined;
  #version = 0;

  constructor(world: World, nodes: number) {
    this.world = world;
    this.stacks = new Stacks(world);
    const program: Program = (request, host) => {
      const [name = ''] = request.image.replace(/^.*\//, '').split(/[:@]/);
      return this.#programs.get(name)?.(request, host) ?? {};
    };
    const hosts = (): readonly SimHost[] => this.hosts;
    const { stacks, storage } = this;
    const deps = { world, stacks, storage, events: this.#events, program, hosts };
    this.hosts = Array.from({ length: nodes }, (_, at) => new SimHost(at + 1, deps));
    world.scheduler.onStep = () => this.#watchManagers();
  }

  get nowMs(): number {
    return this.world.nowMs;
  }

  /** The newest committed state that any manager has seen. */
  get view(): ReadTx {
    if (this.#newest === undefined) throw new Error('the swarm has no state yet');
    return this.#newest.view;
  }

  /** The host whose manager leads in the highest term. */
  get leader(): SimHost | undefined {
    let [leader, term]: [SimHost | undefined, number] = [undefined, 0];
    for (const host of this.hosts) {
      const manager = host.daemon?.manager;
      if (manager === undefined || this.#follows.get(manager) === true) continue;
      const status = manager.raft.status();
      if (status.isLeader && status.term > term) [leader, term] = [host, status.term];
    }
    return leader;
  }

  /** The host that is or was this node. */
  hostOf(nodeId: string): SimHost | undefined {
    const hostname = this.view.node.get(nodeId)?.description?.hostname;
    return this.hosts.find((host) => host.name === hostname || host.nodeId === nodeId);
  }

  /** Whether all faults have ended for good. */
  get isCalm(): boolean {
    return this.#isCalm;
  }

  endFaults(): void {
    this.#isCalm = true;
    this.#calm.resolve();
  }

  /** Adds the images `NAME:1` to `NAME:3` to the registry. Their containers run `program`. */
  publish(name: string, program: Program = () => ({})): void {
    this.#programs.set(name, program);
    for (const { runtime } of this.hosts)
      for (const tag of '123') runtime.publish(`${name}:${tag}`);
  }

  /** Adds a line to the story of the run. */
  tell(line: string): void {
    this.world.note(line);
  }

  count(situation: string): void {
    this.world.count(situation);
  }

  /** Ends the run. `rule` is the invariant, the same words each time; `facts` say how it broke. */
  fail(rule: string, facts: string): void {
    this.world.fail(`${rule}: ${facts}`);
  }

  sleep(delayMs: number): Promise<void> {
    return this.world.scheduler.sleep(delayMs);
  }

  /** Records a fault, and resolves after `durationMs` or, unless it is fixed, when all faults end. */
  async fault(
    kind: string,
    hosts: readonly SimHost[],
    durationMs = 0,
    { detail = '', isFixed = false } = {},
  ): Promise<void> {
    const fault = { kind, hosts, fromMs: this.nowMs, untilMs: Number.POSITIVE_INFINITY };
    this.faults.push(fault);
    this.count(`fault: ${kind}`);
    const lasting = durationMs > 0 ? ` for ${(durationMs / 1_000).toFixed(1)} s` : '';
    this.tell(`FAULT ${kind} on ${hosts.map(({ name }) => name).join(', ')}${detail}${lasting}`);
    await Promise.race([this.sleep(durationMs), ...(isFixed ? [] : [this.#calm.promise])]);
    fault.untilMs = this.nowMs;
  }

  /** The faults that lasted at some time since `sinceMs`; of one host, if it is given. */
  faultsSince(sinceMs: number, host?: SimHost): Fault[] {
    return this.faults.filter(
      ({ untilMs, hosts }) => untilMs >= sinceMs && (host === undefined || hosts.includes(host)),
    );
  }

  /** Runs what a user does, and tells it. Only a `ShoalError` is an acceptable failure. */
  async attempt<T>(what: string, request: () => Promise<T>): Promise<Outcome<T>> {
    this.tell(`user: ${what}`);
    try {
      return { value: await request() };
    } catch (thrown) {
      // The API answers so for a disk that is full or read-only.
      const isRaw = !isShoalError(thrown) || thrown.code === 'internal';
      const isOfDisk = isRaw && diskProblemOf(thrown) !== undefined;
      const error = isOfDisk ? new ShoalError('resource_exhausted', explain(thrown)) : thrown;
      if (!isShoalError(error) || error.code === 'internal') throw error;
      this.tell(`  ${what} failed: ${explain(error).slice(0, 160)}`);
      return { error };
    }
  }

  /** Like `attempt`, for a request to the control API of a random manager. */
  control<T>(
    random: Random,
    what: string,
    request: (control: Control) => Promise<T>,
  ): Promise<Outcome<T>> {
    return this.attempt(what, () => {
      const managers = this.hosts.filter(({ daemon }) => daemon?.manager !== undefined);
      if (managers.length === 0) throw new ShoalError('unavailable', 'no manager runs');
      return pick(random, managers).call((swarm) => request(swarm.control()));
    });
  }

  #watchManagers(): void {
    for (const { daemon } of this.hosts) {
      const manager = daemon?.manager;
      if (manager === undefined || this.#follows.has(manager)) continue;
      manager.raft.onLeadership(({ isLeader }) => this.#follows.set(manager, !isLeader));
      const { store } = manager;
      this.#newest ??= store;
      store.watch((commit) => {
        if (commit.version <= this.#version) return;
        this.#version = commit.version;
        this.#newest = store;
        this.#events.emit('commit', commit, store.view);
      });
    }
  }
}
