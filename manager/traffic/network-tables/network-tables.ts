/**
 * The leader's side of the network tables: streams tables to the nodes and collects reports about
 * what they have applied. Streams end with the leadership; nodes then keep their tables and look
 * for the new leader.
 */

import { isDeepStrictEqual } from 'node:util';
import { sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { answerEach } from '#lib/rpc/repeated-call';
import { StreamWaiter } from '#lib/rpc/stream-waiter';
import type { CallContext, Handlers } from '#lib/rpc/types';
import type { MachineProbe } from '#manager/nodes/dispatcher/machine-answers';
import { LeaderLoop, type LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import { type Commit, slotKey } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { replaces, requestsDrainMs } from '#model/edge/drain';
import { isDown } from '#model/node/basics';
import { lacksOf } from '#model/node/conditions';
import { isKernelCode } from '#model/reasons/kernel-features';
import {
  type NetworkTable,
  type NetworkTablesService,
  type ReportTablesRequest,
  ReportTablesResponse,
  TablesMessage,
  type VerificationsRequest,
  VerificationsResponse,
  type WatchTablesRequest,
} from '#proto/gen/shoal';
import { NodeStatusState } from '#proto/gen/swarm';
import { type DrainProgress, Drains, type DrainTerms } from './drains.ts';
import { inheritanceOf } from './inheritance.ts';
import {
  drainDeadlineMs,
  joinPauseMsPerStream,
  refreshPauseMsPerStream,
  reportEntriesMax,
  unpacedStreamsMax,
} from './limits.ts';
import { NodeReports } from './node-reports.ts';
import { PrimaryKeeper } from './primary/keeper.ts';
import { reportedStates } from './primary/results.ts';
import { SendQueue } from './send-queue.ts';
import { type Sight, type Sights, sightIn } from './sight.ts';
import { StalledNodes } from './stalled-nodes.ts';
import type { Table } from './table.ts';
import { type DrainChange, Tables } from './tables.ts';
import { type AgentOf, Verifications } from './verifications.ts';
import { rowsOfMessage, Watcher } from './watcher.ts';

/** The loop is woken when there is work; this only limits the effect of a lost wake-up. */
const idleMs = 60_000;

const reportResponse = ReportTablesResponse.create();

export interface NetworkTablesDeps extends LeaderLoopDeps, MachineProbe {
  /** The Raft term. Increases with every new leader. */
  readonly epoch: number;
  readonly agentOf: AgentOf;
  /** The gateway table of this manager's own node, unless it may be out of date. */
  readonly ownGatewayTable?: (() => NetworkTable | undefined) | undefined;
  /** Called with each new version of the gateway table. */
  readonly onGateway?: (table: Table) => void;
  /** This manager's own node. */
  readonly nodeId?: string;
  /** Whether the node's heartbeats are overdue. */
  readonly isLate?: (nodeId: string) => boolean;
  /** Called when a node has reported another `Sight`. */
  readonly onSight?: () => void;
}

export class NetworkTables implements Sights {
  readonly #deps: NetworkTablesDeps;
  readonly #reports = new NodeReports();
  readonly #tables: Tables;
  readonly #drains = new Drains(drainDeadlineMs);
  readonly #stalled: StalledNodes;
  readonly #watchers = new Map<string, Watcher>();
  readonly #sendQueue: SendQueue<Watcher>;
  /** Nodes that have opened a stream since the last refresh. */
  readonly #opened = new Set<string>();
  readonly #verifications: Verifications;
  readonly #loop: ReconcileLoop;
  readonly #primaries: PrimaryKeeper;
  readonly #primaryLoop: LeaderLoop;
  readonly #abort = new AbortController();
  /** The gateway network, while it has new nodes that the others have not heard of. */
  #unannouncedId: string | undefined;
  #joinsDueMs = 0;
  #unwatch: () => void = () => {};

  constructor(deps: NetworkTablesDeps) {
    this.#deps = deps;
    this.#stalled = new StalledNodes({ ...deps, onEnd: () => this.#loop.wake() });
    this.#sendQueue = new SendQueue(deps.clock);
    this.#tables = new Tables(deps.store, this.#reports, deps.epoch);
    this.#verifications = new Verifications({
      ...deps,
      tables: this.#tables,
      reports: this.#reports,
    });
    // One round handles all commits and reports that arrived together.
    this.#loop = new ReconcileLoop({ ...deps, round: (signal) => this.#round(signal) });
    this.#primaries = new PrimaryKeeper({
      store: deps.store,
      clock: deps.clock,
      stateOf: ({ id, nodeId }) => {
        const watcher = this.#watchers.get(nodeId);
        return (watcher?.stream.isEnded ? undefined : watcher?.primaryChecks.get(id)) ?? 'unknown';
      },
      askAgain: (nodeId) => this.#dropPrimaryChecks(nodeId),
    });
    this.#primaryLoop = new LeaderLoop(this.#primaries, deps);
  }

  readonly handlers: Handlers<typeof NetworkTablesService> = {
    watch: (request, context) => this.#watch(request, context),
    report: (request, context) => this.#report(request, context),
    reports: (requests, context) => answerEach(requests, (each) => this.#report(each, context)),
    verifications: (request, context) => this.#verify(request, context),
  };

  /** Call once, on the leader. */
  start(): void {
    const { store, ownGatewayTable } = this.#deps;
    const gateway = ownGatewayTable?.();
    for (const [id, inherited] of gateway ? inheritanceOf(store.view, gateway) : []) {
      this.#reports.inherit(store.view, id, inherited);
    }
    for (const node of store.view.node.all()) this.#stalled.examine(node);
    this.#unwatch = store.watch((commit) => this.#follow(commit));
    this.#tables.markAllStale();
    this.#refresh();
    this.#loop.start();
    this.#primaryLoop.start();
  }

  async stop(): Promise<void> {
    this.#unwatch();
    this.#stalled.stop();
    const reason = new ShoalError('unavailable', 'this manager no longer leads: find the leader');
    for (const watcher of this.#watchers.values()) watcher.stream.end(reason);
    this.#watchers.clear();
    this.#abort.abort(reason);
    await Promise.all([this.#loop.stop(), this.#primaryLoop.stop()]);
  }

  /** Brings the tables up to the last commit. In a large swarm, the loop pauses between rounds. */
  catchUp(): void {
    if (this.#tables.isStale) this.#refresh();
  }

  /** The version of the gateway table that the node's kernel and proxy have; 0 if unknown. */
  gatewayVersionOf(nodeId: string): number {
    return this.#reports.of(nodeId).applied[this.#tables.gatewayTableId ?? ''] ?? 0;
  }

  sightOf(nodeId: string): Sight | undefined {
    // A stream over a broken link stays open for a while, with a report from before the fault.
    if (this.#reports.doubted.includes(nodeId) && this.#deps.isLate?.(nodeId)) return undefined;
    const watcher = this.#watchers.get(nodeId);
    return watcher?.stream.isEnded || !this.#isUp(nodeId) ? undefined : watcher?.sight;
  }

  probes(nodeId: string, peerId: string): boolean {
    return this.#tables.ofNode(nodeId).some((id) => this.#tables.get(id)?.isProbed(peerId));
  }

  #takeSight(nodeId: string, request: ReportTablesRequest): void {
    const [watcher, sight] = [this.#watchers.get(nodeId), sightIn(request)];
    if (watcher === undefined || isDeepStrictEqual(sight, watcher.sight)) return;
    watcher.sight = sight;
    this.#deps.onSight?.();
    if (nodeId !== this.#deps.nodeId) return;
    for (const id of this.#reports.setDoubted(request.silentNodes)) this.#tables.markNode(id);
  }

  #follow(commit: Commit): void {
    this.#tables.follow(commit);
    for (const change of commit.changes) {
      if (change.table !== 'node') continue;
      const { id } = change.object;
      if (isDown(change.object) && !isDown(change.previous)) {
        this.#dropPrimaryChecks(id);
        this.#stalled.examine(change.object);
      }
      if (change.kind !== 'remove') continue;
      this.#reports.forget(id);
      const reason = new ShoalError('not_found', `node ${id} was removed from the swarm`);
      this.#watchers.get(id)?.stream.end(reason);
      this.#watchers.delete(id);
    }
    // Drains do not wait for nodes that are down or gone.
    const hasNodes = commit.changes.some(({ table }) => table === 'node');
    if (hasNodes || this.#tables.isStale) this.#loop.wake();
  }

  /** For results that may be out of date. With its next stream, the node reports them again. */
  #dropPrimaryChecks(nodeId: string): void {
    const watcher = this.#watchers.get(nodeId);
    if (watcher === undefined || watcher.primaryChecks.size === 0) return;
    watcher.stream.end(new ShoalError('unavailable', 'the leader needs current primary checks'));
  }

  #takePrimaryChecks(nodeId: string, request: ReportTablesRequest): void {
    const watcher = this.#watchers.get(nodeId);
    if (watcher === undefined) return;
    const primaryChecks = reportedStates(request);
    if (deepEqual(primaryChecks, Object.fromEntries(watcher.primaryChecks))) return;
    watcher.primaryChecks = new Map(Object.entries(primaryChecks));
    this.#choosePrimariesOn(nodeId);
  }

  #choosePrimariesOn(nodeId: string): void {
    this.#primaries.markNode(nodeId);
    this.#primaryLoop.wake();
  }

  get #isPaced(): boolean {
    return this.#watchers.size > unpacedStreamsMax;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const dueAtMs = this.#refresh();
    const pauseMs = this.#watchers.size * refreshPauseMsPerStream;
    if (this.#isPaced) await sleep(this.#deps.clock, pauseMs, signal);
    return dueAtMs;
  }

  /** Returns when the next round is due, on the wall clock. */
  #refresh(): number {
    const nowMs = this.#deps.clock.monotonic();
    const { changed, drains, hosts } = this.#tables.refresh();
    this.#opened.clear();
    for (const change of drains) this.#drains.update(change, nowMs, this.#termsOf(change));
    for (const [networkId, nodeIds] of changed) this.#announce(networkId, nodeIds);
    const joinsDueMs = this.#announceJoins(nowMs);
    // The tasks wait until all nodes of their networks have applied this.
    const begun = drains.filter(({ version }) => version !== undefined);
    for (const id of new Set(begun.map(({ networkId }) => networkId))) {
      this.#hurry(changed.get(id) ?? []);
    }
    const done = this.#drains.complete(this.#drainProgress(), nowMs);
    this.#hurry(done);
    // On these nodes a task waits for the message, to start or to stop.
    for (const id of [...hosts, ...done]) {
      const watcher = this.#watchers.get(id);
      if (watcher !== undefined) this.#sendQueue.prefer(watcher);
    }
    this.#advanceDatabaseStops(nowMs);
    const { nextDueMs } = this.#reports.databaseStops;
    const delayMs = Math.min(this.#drains.nextDueMs(nowMs), nextDueMs) - nowMs;
    return this.#deps.clock.now() + Math.min(delayMs, joinsDueMs - nowMs, idleMs);
  }

  #advanceDatabaseStops(nowMs: number): void {
    const { databaseStops } = this.#reports;
    if (!databaseStops.isWaiting) return;
    const progress = {
      ...this.#drainProgress(),
      gatewayId: this.#tables.gatewayTableId ?? '',
      versionOf: (networkId: string) => this.#tables.get(networkId)?.version ?? 0,
    };
    this.#tables.markDatabases(databaseStops.advance(this.#deps.store.view, progress, nowMs));
    if (this.#tables.isStale) this.#loop.wake();
  }

  #announce(networkId: string, nodeIds: readonly string[]): void {
    const table = this.#tables.get(networkId);
    if (table?.isGateway) this.#deps.onGateway?.(table);
    if (table?.isGateway && table.hasOnlyJoins && this.#isPaced) {
      this.#unannouncedId = networkId;
      return;
    }
    const told = table?.isGateway ? [...this.#watchers.keys()] : nodeIds;
    const networkIds = [networkId];
    for (const id of told) this.#watchers.get(id)?.markChanged(networkIds);
    // Users expect that a service answers once its task is shown as running.
    if (table?.servesMore || table?.changesHolds) this.#hurry(told);
  }

  /** Returns when it has to be called again, on the monotonic clock. */
  #announceJoins(nowMs: number): number {
    if (this.#unannouncedId === undefined) return Number.POSITIVE_INFINITY;
    if (nowMs < this.#joinsDueMs) return this.#joinsDueMs;
    for (const watcher of this.#watchers.values()) watcher.markChanged([this.#unannouncedId]);
    this.#unannouncedId = undefined;
    this.#joinsDueMs = nowMs + this.#watchers.size * joinPauseMsPerStream;
    return Number.POSITIVE_INFINITY;
  }

  #hurry(nodeIds: Iterable<string>): void {
    for (const id of nodeIds) this.#watchers.get(id)?.hurry();
  }

  #termsOf({ networkId, taskId, version }: DrainChange): DrainTerms {
    const table = version === undefined ? undefined : this.#tables.get(networkId);
    const old = table?.endpoints.get(taskId);
    if (table === undefined || old === undefined) return { requestsMs: 0, isReplaced: false };
    const { task } = this.#deps.store.view;
    const { serviceId, slot, nodeId } = old;
    const mates =
      slot === 0 ? task.where('node', nodeId) : task.where('slot', slotKey(serviceId, slot));
    const rows = mates.flatMap(({ id }) => table.endpoints.get(id) ?? []);
    return {
      requestsMs: requestsDrainMs(old, table.services.get(serviceId)),
      isReplaced: rows.some((next) => replaces(next, old)),
    };
  }

  #drainProgress(): DrainProgress {
    let busy: ReadonlySet<string> | undefined;
    return {
      isAppliedByAll: (networkId, version) => this.#isAppliedByAll(networkId, version),
      isMissedByStalled: (networkId, version) =>
        this.#stalled.ids.some(
          (id) =>
            this.#tables.get(networkId)?.nodes.has(id) &&
            (this.#reports.of(id).applied[networkId] ?? 0) < version,
        ),
      isBusy: (taskId) => {
        busy ??= this.#reports.busyTasks((nodeId) => this.#isUp(nodeId));
        return busy.has(taskId);
      },
    };
  }

  #isUp(nodeId: string): boolean {
    const state = this.#deps.store.view.node.get(nodeId)?.status?.state;
    return state !== undefined && state !== NodeStatusState.DOWN;
  }

  /**
   * Nodes that are down do not count. Nodes that are disconnected, or not yet connected to this
   * leader, do: their kernels still send connections as before.
   */
  #isAppliedByAll(networkId: string, version: number): boolean {
    for (const nodeId of this.#tables.get(networkId)?.nodes.keys() ?? []) {
      if ((this.#reports.of(nodeId).applied[networkId] ?? 0) >= version) continue;
      if (this.#isUp(nodeId)) return false;
    }
    return true;
  }

  async *#watch(request: WatchTablesRequest, context: CallContext): AsyncGenerator<TablesMessage> {
    const watcher = this.#open(request, context);
    const { stream } = watcher;
    try {
      let isFirst = true;
      while (!stream.isEnded) {
        if (this.#isPaced) await this.#sendQueue.turn(watcher);
        if (stream.isEnded) break;
        const messages = this.#nextMessages(watcher, isFirst);
        // Empty the array, because it stays reachable until the next turn.
        for (let next = messages.shift(); next !== undefined; next = messages.shift()) yield next;
        isFirst = false;
        await watcher.wait();
      }
      stream.throwIfFailed();
    } finally {
      stream.end();
      if (this.#watchers.get(watcher.nodeId) === watcher) {
        this.#watchers.delete(watcher.nodeId);
      }
    }
  }

  #nextMessages(watcher: Watcher, isFirst: boolean): TablesMessage[] {
    if (isFirst) this.#begin(watcher);
    const drained = this.#drains.doneOf(watcher.nodeId);
    const messages = watcher.messages((id) => this.#tables.get(id), drained);
    if (this.#isPaced) for (const each of messages) this.#sendQueue.spend(rowsOfMessage(each));
    // The first message confirms the stream, even if the node needs no tables.
    return isFirst && messages.length === 0 ? [TablesMessage.create()] : messages;
  }

  #open(request: WatchTablesRequest, context: CallContext): Watcher {
    const nodeId = this.#callerOf(context);
    const reason = new ShoalError('aborted', `node ${nodeId} opened another stream of tables`);
    this.#watchers.get(nodeId)?.stream.end(reason);
    const stream = new StreamWaiter(context.signal, () => {
      watcher.hurry();
      this.#sendQueue.leave(watcher);
      if (watcher.primaryChecks.size > 0) this.#choosePrimariesOn(nodeId);
    });
    const watcher: Watcher = new Watcher(nodeId, request, stream, this.#deps.clock);
    this.#watchers.set(nodeId, watcher);
    const known = this.#reports.of(nodeId).lacks;
    const holder = this.#reports.connect(nodeId, request);
    if (holder !== undefined) {
      this.#deps.log.error(
        'node is excluded from encrypted networks: another node has the same WireGuard key',
        {
          nodeId,
          holder,
        },
      );
    }
    for (const text of this.#reports.of(nodeId).lacks.filter((each) => !known.includes(each))) {
      const described = lacksOf(this.#deps.store.view.node.get(nodeId)?.description);
      const code = described.find(({ message }) => message === text)?.code ?? '';
      // A missing feature matters only to a task that needs it, and that task then says so.
      if (isKernelCode(code)) this.#deps.log.info('node lacks a feature', { nodeId, text });
      else this.#deps.log.warn('node has a problem with its network', { nodeId, text });
    }
    this.#tables.markNode(nodeId);
    this.#opened.add(nodeId);
    this.#loop.wake();
    return watcher;
  }

  /** The first tables of a node must contain what it has said about itself. */
  #begin(watcher: Watcher): void {
    // The loop has been woken already, so it will learn of a drain that begins here.
    if (this.#opened.has(watcher.nodeId)) this.#refresh();
    watcher.markChanged(this.#tables.ofNode(watcher.nodeId));
  }

  /** The id of the calling node. Throws `not_found` if it is not part of the swarm. */
  #callerOf({ peer }: CallContext): string {
    this.#abort.signal.throwIfAborted();
    if (this.#deps.store.view.node.get(peer.nodeId) !== undefined) return peer.nodeId;
    const message = `node ${peer.nodeId} is not part of this swarm: it was removed`;
    throw new ShoalError('not_found', message);
  }

  async #report(request: ReportTablesRequest, context: CallContext): Promise<ReportTablesResponse> {
    const nodeId = this.#callerOf(context);
    const { applied, gatewayAddresses, verifications, silentNodes, unhealthyTasks } = request;
    const parts = [applied, gatewayAddresses, verifications, silentNodes, unhealthyTasks];
    const { busyTasks, answeringNodes, primaryChecks, timedOutTasks } = request;
    const counts = [...parts, busyTasks, answeringNodes, primaryChecks, timedOutTasks].map(
      (part) => Object.keys(part).length,
    );
    if (Math.max(...counts) > reportEntriesMax) {
      const message = `a report of node ${nodeId} has ${Math.max(...counts)} entries of one kind`;
      throw new ShoalError('invalid_argument', `${message}: at most ${reportEntriesMax}`);
    }
    const { store, clock } = this.#deps;
    const { moved, health } = this.#reports.report(store.view, nodeId, request, clock.now());
    this.#tables.markGatewayTasks(moved);
    this.#tables.markTasks(health);
    if (!request.versionsOnly) {
      this.#takePrimaryChecks(nodeId, request);
      this.#takeSight(nodeId, request);
    }
    const isAwaited = this.#drains.isWaiting || this.#reports.databaseStops.isWaiting;
    if (this.#tables.isStale || isAwaited) this.#loop.wake();
    return reportResponse;
  }

  async #verify(
    { networkId }: VerificationsRequest,
    context: CallContext,
  ): Promise<VerificationsResponse> {
    // The nodes wait for the newest tables before they compare.
    this.#joinsDueMs = 0;
    this.#announceJoins(this.#deps.clock.monotonic());
    this.#hurry(this.#watchers.keys());
    const signal = AbortSignal.any([this.#abort.signal, context.signal]);
    const nodes = await this.#verifications.run(networkId, signal);
    return VerificationsResponse.create({ nodes });
  }
}
