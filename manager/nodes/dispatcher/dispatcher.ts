/**
 * The dispatcher handles all agents: sessions, heartbeats, assignments and status reports. It runs
 * on the leader. When leadership ends, so do the streams, and agents look for the next leader.
 */

import { assert } from '#lib/assert';
import type { Clock, Timer } from '#lib/clock';
import { addCount } from '#lib/collections';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { answerEach } from '#lib/rpc/repeated-call';
import { serverKeepalive } from '#lib/rpc/server';
import type { CallContext, Handlers, Peer } from '#lib/rpc/types';
import { tooOldRefusal } from '#manager/model/too-old';
import type { Commit, WriteTx } from '#manager/state/store/types';
import { heartbeatsPerStream, restartMsMax } from '#model/base/limits';
import { durationOfMs, msOfDuration } from '#model/base/time';
import { formerHeartbeatMs, heartbeatSettingMs } from '#model/cluster/heartbeat';
import { isTooOld } from '#model/levels/nodes';
import {
  type AssignmentsMessage,
  type AssignmentsRequest,
  type Cluster,
  type DispatcherService,
  type HeartbeatRequest,
  HeartbeatResponse,
  type NodeDescription,
  NodeStatusState,
  type PlannedStop,
  type SessionMessage,
  type SessionRequest,
  type UpdateTaskStatusRequest,
  UpdateTaskStatusResponse,
  type WeightedPeer,
} from '#proto/gen/swarm';
import { type Claim, Clones, type ClonesOptions, setClones } from './clones.ts';
import { DownNodes } from './down-nodes.ts';
import { Handover, type HandoverDeps } from './handover.ts';
import { daemonWaitMs, handoverGraceMs, heartbeatPeriodMs, missesBeforeProbe } from './limits.ts';
import { Lineage, type LineageDeps } from './lineage.ts';
import { Liveness } from './liveness.ts';
import { Machines, type MachinesDeps } from './machines.ts';
import {
  addressOf,
  awayMsOf,
  forgetFormerPeriod,
  isRefused,
  isRegistered,
  mustGetNode,
  registerNode,
  runningTasksOf,
  setDaemonGone,
  setNodeState,
  setRefused,
  setRestarting,
  setShutDown,
} from './node-writes.ts';
import { Registrations } from './registrations.ts';
import { fingerprint, Session, sessionMessage } from './session.ts';
import { StatusBatch, statusesOf } from './status-batch.ts';

export interface DispatcherDeps extends MachinesDeps, LineageDeps {
  readonly clock: Clock;
  /** `readIndex` resolves when a majority has confirmed that this manager leads. */
  readonly raft: { readIndex(signal: AbortSignal): Promise<void> };
  /** `HOST:PORT` of this manager. */
  readonly advertiseAddr?: string;
  /** The managers that agents may connect to, including the leader. */
  readonly managers: () => readonly WeightedPeer[];
  /** Whether the machine of the manager at this address is up. */
  readonly isMachineUp?: ((address: string) => Promise<boolean>) | undefined;
  /** Resumes or gives up tasks that were retired while the node was down; true if more are left. */
  readonly settleLostTasks: (
    tx: WriteTx,
    nodeId: string,
    running: ReadonlySet<string> | undefined,
    starting: ReadonlySet<string>,
    started: ReadonlySet<string>,
  ) => boolean;
}

export class Dispatcher {
  readonly #deps: DispatcherDeps;
  readonly #nodeId: string;
  readonly #sessions = new Map<string, Session>();
  readonly #liveness: Liveness;
  readonly #registrations = new Registrations();
  readonly #handover: Handover;
  readonly #clones: Clones;
  readonly #statuses: StatusBatch;
  readonly #down: DownNodes;
  readonly #machines: Machines;
  readonly #lineage: Lineage;
  /** By node: the number of its registrations that wait for their commit. */
  readonly #registering = new Map<string, number>();
  #cluster: Cluster | undefined;
  #unwatch: () => void = () => {};
  #tick: Timer | undefined;
  #stopped = false;

  constructor(options: ClonesOptions, deps: DispatcherDeps) {
    this.#deps = deps;
    this.#nodeId = options.nodeId;
    this.#machines = new Machines(deps);
    this.#lineage = new Lineage(deps);
    this.#clones = new Clones(options);
    this.#liveness = new Liveness(deps.clock.monotonic());
    this.#down = new DownNodes({
      ...deps,
      liveness: this.#liveness,
      machines: this.#machines,
      sessions: this.#sessions,
      periodMs: () => this.#periodMs(),
      isRegistering: (nodeId) => this.#registering.has(nodeId),
      write: (what, body, retry) => this.#write(what, body, retry),
    });
    const write: HandoverDeps['write'] = (body) => this.#write('nodes marked unknown', body);
    this.#handover = new Handover({ clock: deps.clock, write });
    this.#statuses = new StatusBatch({ ...deps, appliedBy: options.nodeId });
  }

  readonly handlers: Handlers<typeof DispatcherService> = {
    session: (request, context) => this.#session(request, context),
    heartbeat: (request, context) => this.#heartbeat(request, context),
    heartbeats: (requests, context) =>
      answerEach(requests, (each) => this.#heartbeat(each, context), heartbeatsPerStream),
    assignments: (request, context) => this.#assignments(request, context),
    updateTaskStatus: (request, context) => this.#updateTaskStatus(request, context),
  };

  start(): void {
    const { store } = this.#deps;
    this.#cluster = store.view.cluster.all()[0];
    this.#expectNodes();
    this.#clones.start(store.view, this.#deps.clock.monotonic());
    void this.#awaitManagers();
    this.#unwatch = store.watch((commit) => this.#onCommit(commit));
    this.#scheduleTick();
  }

  stop(): void {
    this.#stopped = true;
    this.#unwatch();
    this.#tick?.cancel();
    this.#handover.stop();
    const reason = new ShoalError('unavailable', 'this manager no longer leads: find the leader');
    for (const session of this.#sessions.values()) session.end(reason);
    this.#sessions.clear();
  }

  /** A new leader has no sessions yet, so all nodes that were not down get time to register. */
  #expectNodes(): void {
    const { store, clock } = this.#deps;
    const nodes = store.view.node.all();
    const nowMs = clock.monotonic();
    const periodMs = Math.max(this.#periodMs(nodes.length), formerHeartbeatMs(this.#cluster));
    for (const node of nodes.filter((one) => !isRefused(one))) {
      if (node.status?.state === NodeStatusState.DOWN) {
        this.#down.add(node.id, nowMs);
        continue;
      }
      this.#liveness.expectReturn(node.id, periodMs, nowMs, awayMsOf(node));
    }
    this.#handover.start(store.view, handoverGraceMs(nodes.length, periodMs));
  }

  /**
   * Gives more time to the managers whose machines are up. The former leader had no session whose
   * end could tell a crash of its daemon from a power cut.
   */
  async #awaitManagers(): Promise<void> {
    const { managers, isMachineUp } = this.#deps;
    const asked = managers().map(async ({ peer }) => {
      if (peer === undefined) return;
      const isUp =
        peer.nodeId === this.#nodeId ||
        (await isMachineUp?.(peer.addr).catch(() => false)) === true;
      if (isUp && !this.#sessions.has(peer.nodeId)) this.#liveness.awaitDaemon(peer.nodeId);
    });
    await Promise.all(asked);
  }

  /**
   * Writes in the background and logs a failure. Calls `retry` after a failure, and also when
   * `body` returned true because it has more to write.
   */
  #write(what: string, body: (tx: WriteTx) => unknown, retry: () => void = () => {}): void {
    this.#deps.store.update(body).then(
      (hasMore) => {
        if (hasMore === true) retry();
      },
      (error: unknown) => {
        assert(isShoalError(error), `writing "${what}" failed unexpectedly: ${explain(error)}`);
        this.#deps.log.warn('dispatcher write failed', { what, reason: explain(error) });
        retry();
      },
    );
  }

  #onCommit(commit: Commit): void {
    let concernsAll = false;
    for (const { table, kind, object } of commit.changes) {
      if (table === 'task') {
        const session = this.#sessions.get(object.nodeId);
        const task = kind === 'remove' ? undefined : object;
        if (session?.assignments.update(object.id, task)) session.assignmentsStream.wake();
      } else if (table === 'node') {
        if (kind === 'remove') this.#removeNode(object.id);
        this.#sessions.get(object.id)?.messageStream.wake();
        if (object.managerStatus !== undefined) concernsAll = true;
      } else if (table === 'cluster') {
        this.#cluster = object;
        concernsAll = true;
      }
    }
    if (concernsAll) for (const session of this.#sessions.values()) session.messageStream.wake();
  }

  /** Whether the node has missed heartbeats. It may not count as down yet. */
  isLate(nodeId: string): boolean {
    return this.#liveness.isLate(nodeId, this.#deps.clock.monotonic());
  }

  /** Makes every session send its list of managers again if that changed. */
  managersChanged(): void {
    for (const session of this.#sessions.values()) session.messageStream.wake();
  }

  #removeNode(nodeId: string): void {
    this.#liveness.forget(nodeId);
    this.#registrations.forget(nodeId);
    this.#down.forget(nodeId);
    const reason = new ShoalError('not_found', `node ${nodeId} was removed from the swarm`);
    this.#sessions.get(nodeId)?.end(reason);
    this.#sessions.delete(nodeId);
  }

  #scheduleTick(): void {
    this.#tick = this.#deps.clock.schedule(this.#liveness.planTick(this.#periodMs()), () => {
      if (this.#stopped) return;
      this.#checkLiveness();
      this.#scheduleTick();
    });
  }

  #checkLiveness(): void {
    const nowMs = this.#deps.clock.monotonic();
    this.#down.check(nowMs);
    for (const [nodeId, addresses] of this.#clones.changes(this.#deps.store.view, nowMs)) {
      if (addresses.length > 0) this.#deps.log.warn('node has clones', { nodeId, addresses });
      this.#write('clones of a node', (tx) => setClones(tx, nodeId, addresses));
    }
    const cluster = this.#cluster;
    if (cluster?.formerHeartbeatPeriod && !this.#liveness.hasPeriodAbove(this.#periodMs())) {
      this.#write('all nodes have the new period', (tx) => forgetFormerPeriod(tx, cluster));
    }
  }

  async *#session(request: SessionRequest, context: CallContext): AsyncGenerator<SessionMessage> {
    const session = await this.#register(request, context);
    // Look the session up again, because it may have ended since `#register` returned.
    const stream = this.#sessionOf(session.id, context).messageStream.open(context.signal);
    let sent = '';
    try {
      while (!stream.isEnded) {
        const message = this.#message(session);
        // Any message serves as a probe, because the node's machine acknowledges it.
        const print = fingerprint(message);
        if (print !== sent || session.takeProbe()) {
          sent = print;
          yield message;
        }
        await stream.wait();
      }
      stream.throwIfFailed();
    } finally {
      stream.end();
      if (session.messageStream.isCurrent(stream)) this.#disconnected(session);
    }
  }

  async #register(request: SessionRequest, context: CallContext): Promise<Session> {
    const { store, clock, random } = this.#deps;
    const { peer } = context;
    const { nodeId } = peer;
    const session = this.#sessions.get(nodeId);
    const isAlive = session?.isEnded === false && !this.#liveness.isLate(nodeId, clock.monotonic());
    const claim = { request, address: peer.address, session, isAlive };
    this.#clones.admit(mustGetNode(store.view, nodeId), claim, clock.monotonic());
    const { description } = request;
    if (description && isTooOld({ description })) return this.#refuse(description, peer);
    this.#registrations.admit(nodeId, clock.monotonic());
    // Count this as a heartbeat, so the node is not declared down while its registration is being
    // committed. A node that only sends a new description does not learn a shorter period.
    const isOpen = session?.id === request.sessionId;
    const keptMs = isOpen ? this.#liveness.periodMsOf(nodeId) : 0;
    this.#liveness.beat(nodeId, Math.max(keptMs, this.#periodMs()), clock.monotonic());
    await this.#commitRegistration(claim, context);
    this.#checkLeading();
    const before = this.#sessions.get(nodeId);
    // The node only sent a new description, so its other streams go on.
    if (before?.id === request.sessionId && !before.isEnded) return before;
    const reason = new ShoalError('aborted', `node ${nodeId} opened another session`);
    before?.end(reason);
    const opened = new Session(newId(random), nodeId, peer.address);
    this.#sessions.set(nodeId, opened);
    this.#down.forget(nodeId);
    this.#liveness.beat(nodeId, this.#periodMs(), clock.monotonic());
    this.#deps.log.debug('session opened', { nodeId, address: peer.address });
    return opened;
  }

  /**
   * Refuses a node whose version is too old. Its containers run on, and it cannot announce the
   * restart for its upgrade. So it has no deadline, and its tasks are never replaced or orphaned.
   */
  async #refuse(description: NodeDescription, { nodeId, address }: Peer): Promise<never> {
    const { store, clock, log } = this.#deps;
    if (!isRefused(mustGetNode(store.view, nodeId))) {
      this.#liveness.beat(nodeId, this.#periodMs(), clock.monotonic());
      addCount(this.#registering, nodeId, 1);
      await store
        .update((tx) => setRefused(tx, nodeId, description, address))
        .finally(() => addCount(this.#registering, nodeId, -1));
      log.warn('node is refused, because its version is too old', { nodeId, address });
    }
    const refusal = tooOldRefusal();
    this.#sessions.get(nodeId)?.end(refusal);
    this.#sessions.delete(nodeId);
    this.#liveness.forget(nodeId);
    this.#down.forget(nodeId);
    throw refusal;
  }

  /** Throws if the caller may be a clone. For calls that change a node and need no session. */
  refuseClone(peer: Peer): void {
    this.#clones.refuse(peer);
  }

  /** Marks the node as ready and settles its lost tasks, before it gets any assignment. */
  async #commitRegistration(claim: Claim, { peer, signal }: CallContext): Promise<void> {
    const { store, clock, raft, settleLostTasks } = this.#deps;
    const { request } = claim;
    const { nodeId } = peer;
    const address = addressOf(peer, this.#nodeId, this.#deps.advertiseAddr);
    const running = runningTasksOf(request, store.view.node.get(nodeId));
    const starting = new Set(request.startingTaskIds);
    const started = new Set(request.startedTaskIds);
    const settle = (tx: WriteTx): boolean =>
      settleLostTasks(tx, nodeId, running, starting, started);
    addCount(this.#registering, nodeId, 1);
    try {
      const isKnown = this.#handover.arrives(nodeId);
      // Without a commit, a deposed leader could give the node outdated assignments.
      if (isKnown) await raft.readIndex(signal);
      let hasMore = await store.update((tx) => {
        // Another machine may have registered since the first check.
        this.#clones.admit(mustGetNode(tx, nodeId), claim, clock.monotonic());
        const isSame = isKnown && isRegistered(tx, nodeId, request.description, address);
        if (!isSame) registerNode(tx, nodeId, request.description, address);
        this.#lineage.check(tx, nodeId, request.seenState, clock.now());
        return settle(tx);
      });
      while (hasMore) hasMore = await store.update(settle);
    } finally {
      addCount(this.#registering, nodeId, -1);
    }
  }

  #checkLeading(): void {
    if (!this.#stopped) return;
    throw new ShoalError('unavailable', 'this manager no longer leads: find the leader');
  }

  #message(session: Session): SessionMessage {
    const { store, managers } = this.#deps;
    const node = mustGetNode(store.view, session.nodeId);
    return sessionMessage(session, node, managers(), store.view.cluster.all()[0]);
  }

  /**
   * Handles a broken stream: the node gets no new tasks, but is not declared down yet. Its kernel
   * closed the connection, or ours did because the daemon hangs. In both cases the machine is up,
   * unless it has stopped acknowledging.
   */
  #disconnected(session: Session): void {
    if (this.#stopped || this.#sessions.get(session.nodeId) !== session) return;
    const { nodeId } = session;
    const isUp = this.#machines.acknowledges(session.address) !== false;
    if (isUp) this.#liveness.awaitDaemon(nodeId);
    // With a long period, our keepalive closes the connection to a dead machine before any probe.
    const isProbed =
      missesBeforeProbe * this.#liveness.periodMsOf(nodeId) < serverKeepalive.timeoutMs;
    this.#write('node disconnected', (tx) => {
      const node = tx.node.get(nodeId);
      if (node?.status?.state !== NodeStatusState.READY) return;
      if (this.#sessions.get(nodeId) !== session || this.#registering.has(nodeId)) return;
      if (isUp) setDaemonGone(tx, nodeId, daemonWaitMs(this.#liveness.size), isProbed);
      else setNodeState(tx, nodeId, NodeStatusState.DISCONNECTED, 'its machine does not answer');
    });
    session.end(new ShoalError('not_found', `session of node ${nodeId} was closed`));
  }

  #periodMs(nodes = Math.max(this.#sessions.size, this.#liveness.size)): number {
    return heartbeatPeriodMs(nodes, heartbeatSettingMs(this.#cluster?.spec));
  }

  /** Returns the caller's live session. Throws if it has none, or another id. */
  #sessionOf(sessionId: string, { peer }: CallContext): Session {
    this.#checkLeading();
    const session = this.#sessions.get(peer.nodeId);
    if (session === undefined || session.isEnded) {
      throw new ShoalError('not_found', `node ${peer.nodeId} has no session here: register first`);
    }
    if (session.id !== sessionId) {
      const message = `session of node ${peer.nodeId} is no longer valid: register again`;
      throw new ShoalError('invalid_argument', message);
    }
    return session;
  }

  async #heartbeat(request: HeartbeatRequest, context: CallContext): Promise<HeartbeatResponse> {
    if (request.isClone) {
      this.#clones.report(context.peer, this.#deps.clock.monotonic());
      return HeartbeatResponse.create();
    }
    const session = this.#sessionOf(request.sessionId, context);
    const periodMs = this.#periodMs();
    session.heartbeats++;
    this.#liveness.beat(session.nodeId, periodMs, this.#deps.clock.monotonic());
    if (request.stop !== undefined) await this.#handlePlannedStop(session, request.stop);
    const defaultPeriod = durationOfMs(heartbeatPeriodMs(this.#liveness.size));
    return HeartbeatResponse.create({ period: durationOfMs(periodMs), defaultPeriod });
  }

  /** Handles a planned stop of the daemon: its tasks wait for it, or are replaced at once. */
  async #handlePlannedStop(session: Session, { returnWithin }: PlannedStop): Promise<void> {
    const { store, clock, log } = this.#deps;
    const { nodeId } = session;
    const withinMs = Math.min(restartMsMax, msOfDuration(returnWithin ?? durationOfMs(0)));
    const nowMs = clock.monotonic();
    log.info('node stops on purpose', { nodeId, returnsWithinMs: withinMs });
    if (withinMs > 0) {
      this.#liveness.expectWithin(nodeId, withinMs, this.#periodMs(), nowMs);
      await store.update((tx) => setRestarting(tx, nodeId, withinMs, clock.now()));
      return;
    }
    await store.update((tx) => setShutDown(tx, nodeId, clock.now()));
    if (this.#sessions.get(nodeId) !== session) return;
    this.#liveness.forget(nodeId);
    this.#down.add(nodeId, nowMs);
    // Leave the streams open: ending them could overtake the response to this heartbeat.
    this.#sessions.delete(nodeId);
  }

  /**
   * Streams the messages of the node's `manager/nodes/dispatcher/assignment-set.ts`. The node reads them
   * in `agent/session/registration.ts`.
   */
  async *#assignments(
    request: AssignmentsRequest,
    context: CallContext,
  ): AsyncGenerator<AssignmentsMessage> {
    const { nodeId, assignments, assignmentsStream } = this.#sessionOf(request.sessionId, context);
    const stream = assignmentsStream.open(context.signal);
    const { store } = this.#deps;
    const marked = (message: AssignmentsMessage) => ({ ...message, state: this.#lineage.mark });
    try {
      yield marked(assignments.complete(store.view.task.where('node', nodeId), store.view));
      while (!stream.isEnded) {
        if (assignments.hasChanges) yield* assignments.incremental(store.view).map(marked);
        else await stream.wait();
      }
      stream.throwIfFailed();
    } finally {
      stream.end();
    }
  }

  async #updateTaskStatus(
    request: UpdateTaskStatusRequest,
    context: CallContext,
  ): Promise<UpdateTaskStatusResponse> {
    const { nodeId } = this.#sessionOf(request.sessionId, context);
    await this.#statuses.report(statusesOf(request, nodeId, this.#deps.store.view));
    return UpdateTaskStatusResponse.create();
  }
}
