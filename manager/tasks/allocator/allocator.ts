/**
 * Allocates cluster-wide unique resources (addresses, VNIs, published ports, node numbers) to
 * nodes, networks, services and tasks. Tasks that have theirs become PENDING, which hands them to
 * `manager/tasks/scheduler/scheduler.ts`. Runs on the leader and writes in batches. It serves requests
 * when they are proposed, but a resource is free only when its release is committed.
 */

import { LeaderLoop, type Planner, type RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Commit, WriteTx } from '#manager/state/store/types';
import { floatingPolicyOf } from '#model/edge/floating';
import { gatewayRangeOf } from '#model/network/gateway-range';
import { addressesOfNodes } from '#model/network/machine-addresses';
import { isTakingOver } from '#model/takeover/records';
import { TaskState } from '#proto/gen/swarm';
import { AddressAllocator } from './address/address-allocator.ts';
import { AddressIndex } from './address/address-index.ts';
import { allocateEndpoint, hasSurplus, isAllocated } from './endpoint.ts';
import { Gateways } from './gateway.ts';
import { gatewayQuarantineMs, gatewayUnknownBlocks } from './limits.ts';
import { reconcileNetworks } from './network/reconcile.ts';
import { numberNodes } from './node-numbers.ts';
import type { Releases } from './releases.ts';
import { allocatedTask } from './task.ts';
import { Worklist } from './worklist.ts';

export interface AllocatorDeps extends RandomLoopDeps {
  /** Resources in quarantine. Follows the store since the manager started, leading or not. */
  readonly releases: Releases;
}

export interface AllocatorOptions {
  /** Replaces the swarm's gateway range. */
  readonly gatewayPool?: string;
}

export class Allocator implements Planner {
  readonly #deps: AllocatorDeps;
  readonly #loop: LeaderLoop;
  readonly #gateways: Gateways;
  readonly #worklist = new Worklist();
  /** Undefined until the first transaction and after a failed one. */
  #index: AddressIndex | undefined;
  /** Why services could not be allocated, by service id. */
  readonly #reasons = new Map<string, string>();
  /** Whether tasks are waiting because they could not be allocated. */
  #hasWaitingTasks = false;
  /** When the quarantine ends for the first resource that an object is waiting for. */
  #quarantineEndMs = Number.POSITIVE_INFINITY;

  constructor(options: AllocatorOptions, deps: AllocatorDeps) {
    this.#deps = deps;
    this.#loop = new LeaderLoop(this, deps);
    this.#gateways = new Gateways(
      {
        rangeOf: (view) => options.gatewayPool ?? gatewayRangeOf(view),
        quarantineMs: gatewayQuarantineMs,
        unknownReleasesMax: gatewayUnknownBlocks,
      },
      deps.log,
    );
  }

  /** Call once, on the leader. */
  start(): void {
    const { store, clock, releases } = this.#deps;
    releases.load(store.view);
    this.#gateways.start(store.view.node.all(), clock.monotonic());
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  followProposal(proposal: Commit): boolean {
    for (const { table, kind, object } of proposal.changes) {
      if (table === 'network' && kind === 'create') this.#index?.addNetwork(object);
    }
    this.#worklist.followProposal(proposal, this.#deps.store.proposals.view);
    return this.hasWork;
  }

  follow(commit: Commit): boolean {
    this.#index?.follow(commit);
    const freed = this.#worklist.follow(commit, this.#deps.store.view);
    if (freed) this.#retryWaiting();
    if (this.#gateways.follow(commit, this.#deps.clock.monotonic())) this.#worklist.nodes = true;
    return this.hasWork;
  }

  #retryWaiting(): void {
    for (const serviceId of this.#reasons.keys()) this.#worklist.services.add(serviceId);
    if (this.#hasWaitingTasks) this.#worklist.tasks = true;
  }

  collect(nowMs: number, isFull: boolean): void {
    if (!isFull && nowMs < this.#quarantineEndMs) return;
    this.#quarantineEndMs = Number.POSITIVE_INFINITY;
    this.#worklist.addAll(this.#deps.store.proposals.view);
  }

  get hasWork(): boolean {
    return this.#worklist.hasAny;
  }

  get dueAtMs(): number {
    return this.#quarantineEndMs;
  }

  /** The worklist and the index are ahead of the store, so all objects are checked again. */
  failed(): void {
    this.#index = undefined;
    this.#quarantineEndMs = 0;
  }

  /** Allocates nodes, networks, services and tasks, in this order: each may need the former. */
  fill(tx: WriteTx, changesMax: number): void {
    const index = this.#index ?? AddressIndex.of([this.#deps.store.view, tx]);
    this.#index = index;
    const ofMachines = (): ReadonlySet<string> =>
      new Set([
        ...addressesOfNodes(tx),
        ...(floatingPolicyOf(tx.cluster.all()[0])?.addresses ?? []),
      ]);
    const allocator = new AddressAllocator(index, this.#deps.releases, ofMachines);
    let writesLeft = changesMax;
    if (this.#worklist.nodes) writesLeft -= this.#allocateNodes(tx, writesLeft);
    if (this.#worklist.networks) {
      this.#worklist.networks = false;
      writesLeft -= reconcileNetworks(tx, this.#deps);
      // Services may use the new networks in the same transaction.
      for (const network of tx.network.all()) index.addNetwork(network);
    }
    if (isTakingOver(tx)) this.#reserveImported(tx, index);
    for (const serviceId of this.#worklist.services) {
      if (writesLeft <= 0) return;
      this.#worklist.services.delete(serviceId);
      writesLeft -= this.#allocateService(tx, serviceId, index, allocator);
    }
    if (this.#worklist.tasks) this.#worklist.tasks = this.#allocateTasks(tx, writesLeft, allocator);
    this.#quarantineEndMs = Math.min(this.#quarantineEndMs, allocator.wakeAtMs);
  }

  /** A takeover writes services with Docker's addresses, and the index has only committed ones. */
  #reserveImported(tx: WriteTx, index: AddressIndex): void {
    const { view } = this.#deps.store;
    for (const service of tx.service.all()) {
      if (service.runsInDocker && service !== view.service.get(service.id))
        index.takeService(service);
    }
  }

  #allocateNodes(tx: WriteTx, writesLeft: number): number {
    const { clock, releases, log } = this.#deps;
    const blocks = this.#gateways.assign(tx, writesLeft, clock.monotonic());
    const numbers = numberNodes(tx, Math.max(0, writesLeft - blocks.written), releases, log);
    this.#worklist.nodes = blocks.hasMore || numbers.hasMore;
    const wakeAtMs = clock.now() + blocks.wakeAtMs - clock.monotonic();
    this.#quarantineEndMs = Math.min(this.#quarantineEndMs, wakeAtMs);
    return blocks.written + numbers.written;
  }

  #allocateService(
    tx: WriteTx,
    serviceId: string,
    index: AddressIndex,
    allocator: AddressAllocator,
  ): number {
    const service = tx.service.get(serviceId);
    this.#reasons.delete(serviceId);
    if (service === undefined) return 0;
    if (isAllocated(tx, service) && !hasSurplus(tx, service)) return 0;
    const outcome = allocateEndpoint(tx, service, index, allocator);
    this.#worklist.tasks = true;
    if (outcome.kind === 'none') {
      this.#reasons.set(serviceId, outcome.reason);
      return 0;
    }
    tx.update('service', { ...service, endpoint: outcome.endpoint });
    return 1;
  }

  /** Returns true if tasks are left for the next transaction. */
  #allocateTasks(tx: WriteTx, writesLeft: number, allocator: AddressAllocator): boolean {
    const nowMs = this.#deps.clock.now();
    const reasonOf = (serviceId: string): string | undefined => this.#reasons.get(serviceId);
    let left = writesLeft;
    this.#hasWaitingTasks = false;
    for (const task of tx.task.where('state', String(TaskState.NEW))) {
      if (left <= 0) return true;
      const next = allocatedTask(task, { view: tx, allocator, nowMs, reasonOf });
      if ((next ?? task).status?.err !== '') this.#hasWaitingTasks = true;
      if (next === undefined) continue;
      tx.update('task', next);
      left--;
    }
    return false;
  }
}
