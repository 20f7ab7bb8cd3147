/**
 * The bridge networks of this node. They belong to the daemon, so joining or leaving a swarm does
 * not touch them. Every change is saved before the kernel gets it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RecordFiles } from '#lib/disk/record-files';
import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { NetworkSpec } from '#proto/gen/swarm';
import { shortId } from '../names.ts';
import type { RepairSchedule, RepairScheduleDeps, ScheduledRepair } from '../repair-schedule.ts';
import { assignEndpoint, endpointOn } from './endpoints.ts';
import { type NodeFacts, newNetwork } from './new-network.ts';
import type { BridgeEvent, BridgeNetwork, EndpointRequest, Sandboxes } from './types.ts';

/** Time between two comparisons with the kernel. A failed change causes one at once. */
const repairPeriodMs = 300_000;

type Origin = Pick<BridgeNetwork, 'isTakenOver'>;

export interface BridgesDeps extends RepairScheduleDeps {
  readonly records: Pick<RecordFiles<BridgeNetwork>, 'get' | 'all' | 'add' | 'remove'>;
  readonly sandboxes: Sandboxes;
  readNode(): Promise<Omit<NodeFacts, 'networks'>>;
  /** False for a container that has ended. It keeps its endpoints for a moment longer. */
  isUp(containerId: string): boolean;
}

export class Bridges {
  readonly #deps: BridgesDeps;
  /** Serializes changes of one network's record by its id, and creations by the empty key. */
  readonly #mutex = new KeyedMutex();
  readonly #listeners = new Set<(event: BridgeEvent) => void>();
  /** Undefined until the start. */
  #scheduled: ScheduledRepair | undefined;

  constructor(deps: BridgesDeps) {
    this.#deps = deps;
  }

  start(repairs: RepairSchedule): void {
    this.#scheduled = repairs.add({ run: () => this.#repair(), periodMs: () => repairPeriodMs });
  }

  /** Compares the networks with the kernel as soon as possible. */
  checkSoon(): void {
    this.#scheduled?.wake();
  }

  /** The networks stay in the kernel. */
  async stop(): Promise<void> {
    await this.#scheduled?.remove();
  }

  /** Returns a function that removes the listener. */
  onEvent(listener: (event: BridgeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  list(): readonly BridgeNetwork[] {
    return this.#deps.records.all();
  }

  /** Finds by name, id or short id. A shorter prefix might be the name of a swarm network. */
  find(target: string): BridgeNetwork | undefined {
    const all = this.list();
    return (
      all.find(({ name }) => name === target) ??
      all.find(({ id }) => id.startsWith(target) && target.startsWith(shortId(id)))
    );
  }

  /** The networks on which the container has an endpoint. */
  networksOf(containerId: string): readonly BridgeNetwork[] {
    return this.list().filter((network) => endpointOn(network, containerId) !== undefined);
  }

  /** The endpoints that keep the network from being removed. */
  activeEndpoints({ endpoints }: BridgeNetwork): BridgeNetwork['endpoints'] {
    return endpoints.filter(({ containerId }) => this.#deps.isUp(containerId));
  }

  /** Returns the network that `create` would make, or throws its refusal. */
  async plan(spec: NetworkSpec, origin: Origin = {}): Promise<BridgeNetwork> {
    const { random, clock } = this.#deps;
    const node = { ...(await this.#deps.readNode()), networks: this.list() };
    const id = Buffer.from(random.bytes(32)).toString('hex');
    return newNetwork(spec, { id, createdAtMs: clock.now(), ...origin }, node);
  }

  create(spec: NetworkSpec, origin: Origin = {}): Promise<BridgeNetwork> {
    const { records, sandboxes } = this.#deps;
    return this.#mutex.run('', async () => {
      const network = await this.plan(spec, origin);
      const { id } = network;
      await this.#mutex.run(id, async () => {
        await records.add(network);
        try {
          await sandboxes.apply(id);
        } catch (error) {
          await this.#discard(id);
          throw error;
        }
      });
      this.#emit({ action: 'create', network });
      return network;
    });
  }

  /** Throws `permission_denied`, as Docker does, while containers run on the network. */
  remove(id: string): Promise<void> {
    return this.#mutex.run(id, async () => {
      const network = this.#require(id);
      const users = this.activeEndpoints(network).map(({ containerName }) => containerName);
      if (users.length > 0) {
        throw new ShoalError(
          'permission_denied',
          `error while removing network: network ${network.name} has active endpoints: stop or ` +
            `disconnect ${users.join(', ')}`,
        );
      }
      await this.#discard(id);
      this.#emit({ action: 'destroy', network });
    });
  }

  async #discard(id: string): Promise<void> {
    await this.#deps.records.remove(id);
    await this.#orRepair(this.#deps.sandboxes.remove(id));
  }

  /**
   * Gives a container that has a namespace its interface on the network, or updates its names.
   * Idempotent. Calls for one container must not overlap.
   */
  async join(target: string, request: EndpointRequest): Promise<void> {
    const { records, sandboxes } = this.#deps;
    const { containerId } = request;
    const { id } = this.#require(target);
    await this.#reclaim(id, request);
    const present = await sandboxes.devicesOf(containerId);
    await this.#mutex.run(id, async () => {
      const network = this.#require(id);
      const devices = this.list().flatMap((each) => endpointOn(each, containerId)?.device ?? []);
      const known = endpointOn(network, containerId);
      const endpoint = assignEndpoint(network, request, [...devices, ...present]);
      // The container may have another namespace than before.
      if (known !== undefined) sandboxes.doubt(id);
      if (isDeepStrictEqual(known, endpoint)) return;
      const others = network.endpoints.filter((each) => each !== known);
      await records.add({ ...network, endpoints: [...others, endpoint] });
      if (known === undefined) this.#emit({ action: 'connect', network, containerId });
    });
    await this.#orRepair(sandboxes.apply(id, containerId));
  }

  /** Takes the requested addresses from containers that have just ended. */
  async #reclaim(id: string, request: EndpointRequest): Promise<void> {
    for (const { containerId, addresses, hardware } of this.#require(id).endpoints) {
      const isWanted =
        hardware === request.hardware || addresses.some((each) => request.addresses.includes(each));
      if (isWanted && !this.#deps.isUp(containerId)) await this.leave(id, containerId);
    }
  }

  /** Removes the container's interface and frees its addresses. Idempotent. */
  async leave(id: string, containerId: string): Promise<void> {
    const { records, sandboxes } = this.#deps;
    const hasLeft = await this.#mutex.run(id, async () => {
      const network = records.get(id);
      if (network === undefined || endpointOn(network, containerId) === undefined) return false;
      const endpoints = network.endpoints.filter((each) => each.containerId !== containerId);
      await records.add({ ...network, endpoints });
      this.#emit({ action: 'disconnect', network, containerId });
      return true;
    });
    if (hasLeft) await this.#orRepair(sandboxes.apply(id));
  }

  /** Settings inside containers, which no network's record holds. */
  get containerSide(): Pick<Sandboxes, 'configureDefault' | 'setPortTarget'> {
    return this.#deps.sandboxes;
  }

  #require(target: string): BridgeNetwork {
    const network = this.#deps.records.get(target) ?? this.find(target);
    if (network !== undefined) return network;
    throw new ShoalError('not_found', `network ${target} not found`);
  }

  #emit(event: BridgeEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  async #orRepair(change: Promise<void>): Promise<void> {
    try {
      await change;
    } catch (error) {
      this.#scheduled?.wake();
      throw error;
    }
  }

  async #repair(): Promise<void> {
    const { sandboxes, log } = this.#deps;
    await sandboxes.removeLeftovers();
    const failures: unknown[] = [];
    for (const { id, name } of this.list()) {
      try {
        const repaired = await sandboxes.verify(id);
        if (repaired.length > 0) log.warn('network repaired', { network: name, repaired });
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }
}
