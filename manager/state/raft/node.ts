/**
 * `RaftNode` implements the `Raft` interface of types.ts: it starts and stops a member and reports
 * its status. The driver around the pure core does the work.
 */

import { assert, must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { probes } from '#lib/metrics/probes';
import { abortable, ignoreRejection } from '#lib/signal';
import type { HandoverCause } from './consensus/types.ts';
import { Driver } from './driver/driver.ts';
import { MemberChanges } from './driver/member-changes.ts';
import { recoverNode, walDirectory } from './driver/recovery.ts';
import { tickMsDefault } from './driver/settings.ts';
import { statusBeforeStart, statusOf } from './driver/status.ts';
import { listMembers } from './membership.ts';
import type { PeerHandlers } from './transport/transport.ts';
import type {
  JoinedMember,
  Leadership,
  Position,
  Raft,
  RaftCondition,
  RaftDeps,
  RaftOptions,
  RaftStatus,
  StartMode,
} from './types.ts';
import { DivergedLogError, LostEntriesError } from './wal/failure.ts';
import { setMark } from './wal/marks.ts';

/**
 * How often finished WAL segments are read again, to detect damage while the other members still
 * have good copies.
 */
const scrubPeriodMs = 3_600_000;
/** Stalls of the event loop are logged at most this often. */
const lateLogPeriodMs = 10_000;

/** Election timeouts after which a requested transfer of leadership fails. */
const transferTries = 2;

/** Parts that exist only while the node runs. */
interface Running {
  readonly driver: Driver;
  readonly changes: MemberChanges;
}

/** A requested transfer of leadership that has not finished. */
interface Transfer {
  readonly transferee: number;
  readonly cause: HandoverCause | undefined;
  ticks: number;
  readonly done: PromiseWithResolvers<void>;
}

export class RaftNode implements Raft {
  readonly #options: RaftOptions;
  readonly #deps: RaftDeps;
  #running: Running | undefined;
  #condition: RaftCondition = 'new';
  #failure: Error | undefined;
  #leaderChangedMs: number;
  #knownLeader = 0;
  #ticks = 0;
  #lastLateLogMs = Number.NEGATIVE_INFINITY;
  #halting: Promise<void> | undefined;
  /** Ticks left in which a leader whose disk failed may transfer its leadership. */
  #handoverTicks = 0;
  readonly #listeners = new Set<(leadership: Leadership) => void>();
  readonly #memberListeners = new Set<() => void>();
  readonly #transfers = new Set<Transfer>();
  readonly #stopped = new AbortController();

  constructor(options: RaftOptions, deps: RaftDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#leaderChangedMs = deps.clock.monotonic();
  }

  /**
   * Recovers the state on disk and starts the node. Rejects with `not_found` (restart without
   * data), `failed_precondition` (the directory belongs to another node, or is already in use when
   * a new member starts), or one of the errors in `wal/failure.ts`. A node that failed
   * to start cannot be started again.
   */
  async start(start: StartMode): Promise<void> {
    assert(this.#condition === 'new', 'a raft node can be started only once');
    this.#condition = 'running';
    try {
      const recovered = await recoverNode(this.#options, this.#deps, start);
      if (this.#halting !== undefined) {
        await recovered.wal.close();
        throw this.#notRunningError();
      }
      const driver = new Driver(this.#options, this.#deps, recovered, {
        notLeaderError: () => this.#notLeaderError(),
        onFailure: (error) => this.#fail(error),
        onRemoved: () => this.#removed(),
        onTick: () => this.#onTick(),
        onLate: (lateMs) => this.#onLate(lateMs),
        onRoleChange: () => this.#onRoleChange(),
        onLeadership: (leadership) => this.#notify(leadership),
        onMembers: () => {
          for (const listener of this.#memberListeners) listener();
        },
      });
      this.#running = { driver, changes: this.#memberChanges(driver) };
      driver.wake();
    } catch (error) {
      if (this.#halting !== undefined) throw error;
      this.#condition = 'failed';
      this.#failure = error instanceof Error ? error : new Error(String(error));
      throw error;
    }
  }

  /** The handlers of `shoal.v1.RaftPeer`. They refuse calls while the node does not run. */
  readonly handlers: PeerHandlers = delegate(() => {
    const transport = this.#running?.driver.transport;
    if (transport === undefined || this.#halting !== undefined) throw this.#notRunningError();
    return transport.handlers;
  });

  /**
   * Stops the node. Proposals that are already in the log reject with `unknown`. A leader should
   * transfer its leadership first.
   */
  async stop(): Promise<void> {
    if (this.#condition === 'running' || this.#condition === 'new') this.#condition = 'stopped';
    await this.#halt();
  }

  propose(data: Uint8Array): Promise<Position> {
    const driver = this.#leadingDriver();
    if (driver === undefined) return Promise.reject(this.#notLeaderError());
    const position = driver.proposals.propose(data);
    const endTiming = probes.raftProposal.start(this.#deps.clock);
    if (endTiming !== undefined) {
      position.then(
        () => endTiming({ result: 'committed' }),
        () => endTiming({ result: 'failed' }),
      );
    }
    driver.wake();
    return position;
  }

  readIndex(signal: AbortSignal): Promise<void> {
    const driver = this.#runningDriver();
    if (driver === undefined) return Promise.reject(this.#notRunningError());
    const read = driver.reads.read(signal);
    driver.wake();
    return read;
  }

  status(): RaftStatus {
    const failure = this.#failure?.message;
    if (this.#running === undefined) return statusBeforeStart(this.#condition, failure);
    const info = { condition: this.#condition, failure, leaderChangedMs: this.#leaderChangedMs };
    return statusOf(this.#running.driver, info);
  }

  onLeadership(listener: (leadership: Leadership) => void): () => void {
    this.#listeners.add(listener);
    const { isLeader, term } = this.status();
    listener({ isLeader, term });
    return () => this.#listeners.delete(listener);
  }

  onMembers(listener: () => void): () => void {
    this.#memberListeners.add(listener);
    return () => this.#memberListeners.delete(listener);
  }

  async addMember(member: {
    readonly nodeId: string;
    readonly address: string;
  }): Promise<JoinedMember> {
    const { changes, driver } = this.#mustLead();
    const raftId = await changes.add(member.nodeId, member.address);
    const members = listMembers(driver.membership, driver.core.configuration);
    return { raftId, members, removed: driver.membership.removed };
  }

  async removeMember(raftId: number): Promise<void> {
    await this.#mustLead().changes.remove(raftId);
  }

  async transferLeadership(to?: number, cause?: HandoverCause): Promise<void> {
    await this.#transfer(this.#mustLead().driver, to, cause);
  }

  rewriteDisk(): Promise<void> {
    const driver = this.#runningDriver();
    if (driver === undefined) return Promise.reject(this.#notRunningError());
    return abortable(driver.rewriteDisk(), this.#stopped.signal);
  }

  #mustRun(): Running {
    return must(this.#running, 'a driver calls back only after the start');
  }

  #runningDriver(): Driver | undefined {
    return this.#condition === 'running' ? this.#running?.driver : undefined;
  }

  #leadingDriver(): Driver | undefined {
    const driver = this.#runningDriver();
    return driver?.leadership.isAnnounced === true ? driver : undefined;
  }

  #mustLead(): Running {
    if (this.#running === undefined || this.#leadingDriver() === undefined)
      throw this.#notLeaderError();
    return this.#running;
  }

  #memberChanges(driver: Driver): MemberChanges {
    return new MemberChanges({
      core: driver.core,
      random: this.#deps.random,
      membership: () => driver.membership,
      isLeader: () => this.#leadingDriver() !== undefined,
      isReachable: (raftId) => driver.transport.isReachable(raftId),
      // The leader's own address may have changed as well.
      claimedAddress: (raftId) =>
        raftId === driver.raftId ? this.#options.address : driver.transport.claimedAddress(raftId),
      propose: (change) => {
        const position = driver.proposals.proposeChange(change);
        driver.wake();
        return position;
      },
      notLeaderError: () => this.#notLeaderError(),
      transfer: (to) => this.#transfer(driver, to),
    });
  }

  async #transfer(driver: Driver, to: number | undefined, cause?: HandoverCause): Promise<void> {
    const transferee = to ?? driver.bestTransferee();
    if (transferee === driver.raftId) return;
    if (transferee === undefined || !driver.core.configuration.voters.includes(transferee)) {
      throw new ShoalError(
        'failed_precondition',
        transferee === undefined
          ? 'leadership cannot be handed over: no other voting manager can be reached'
          : `leadership cannot be handed over to raft member ${transferee}: it is not a voter`,
      );
    }
    const transfer = {
      transferee,
      cause,
      ticks: transferTries * driver.handoverTicks,
      done: Promise.withResolvers<void>(),
    };
    this.#transfers.add(transfer);
    driver.core.transferTo(transferee, cause);
    driver.wake();
    try {
      await abortable(transfer.done.promise, this.#stopped.signal);
    } finally {
      this.#transfers.delete(transfer);
    }
  }

  #onRoleChange(): void {
    const { leader, role } = this.#mustRun().driver.core;
    if (leader !== this.#knownLeader) {
      this.#knownLeader = leader;
      this.#leaderChangedMs = this.#deps.clock.monotonic();
    }
    if (role !== 'leader') for (const { done } of this.#transfers) done.resolve();
    if (role !== 'leader' && this.#handoverTicks > 0) this.#endHandover();
  }

  #onTick(): void {
    const running = this.#mustRun();
    this.#ticks++;
    for (const transfer of this.#transfers) this.#tickTransfer(transfer, running.driver);
    if (this.#handoverTicks > 0 && --this.#handoverTicks === 0) this.#endHandover();
    if (this.#condition !== 'running') return;
    running.changes.reconcile((error) => {
      this.#deps.log.info('raft membership change failed', { reason: String(error) });
    });
    const scrubTicks = Math.ceil(scrubPeriodMs / (this.#options.tickMs ?? tickMsDefault));
    if (this.#ticks % scrubTicks === 0) this.#scrub(running);
  }

  #tickTransfer(transfer: Transfer, driver: Driver): void {
    if (--transfer.ticks <= 0) {
      const message = 'the other manager did not take over the leadership in time';
      transfer.done.reject(new ShoalError('deadline_exceeded', message));
      return;
    }
    // The core aborts a transfer after one election timeout. Try again: the transferee may only
    // have been busy.
    if (driver.core.successor === 0) driver.core.transferTo(transfer.transferee, transfer.cause);
  }

  #scrub(running: Running): void {
    running.driver.scrub().catch((error: unknown) => {
      this.#deps.log.error('raft log segment is damaged; a new snapshot will replace it', {
        reason: String(error),
      });
      // One new snapshot is not enough: two snapshots are kept, and the log back to the older one,
      // so the damaged segment would stay. The promise never rejects, and stays pending if the node
      // stops.
      ignoreRejection(running.driver.rewriteDisk());
    });
  }

  #onLate(lateMs: number): void {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - this.#lastLateLogMs < lateLogPeriodMs) return;
    this.#lastLateLogMs = nowMs;
    this.#deps.log.warn('event loop was stalled', { lateMs: Math.round(lateMs) });
  }

  #notify(leadership: Leadership): void {
    for (const listener of this.#listeners) listener(leadership);
  }

  /**
   * The disk or the state machine failed: stop for good. A leader first tries to transfer its
   * leadership, which needs no disk.
   */
  #fail(error: unknown): void {
    if (this.#condition !== 'running') return;
    this.#condition = 'failed';
    this.#failure = error instanceof Error ? error : new Error(String(error));
    this.#deps.log.error('raft member failed', { reason: this.#failure.message });
    const { driver } = this.#mustRun();
    const isHandingOver = driver.degrade();
    driver.reads.rejectAll(this.#notRunningError());
    if (isHandingOver) this.#handoverTicks = driver.handoverTicks;
    else this.#endHandover();
  }

  #endHandover(): void {
    this.#handoverTicks = 0;
    const error = this.#failure;
    this.#halt().then(
      () => error !== undefined && this.#deps.onFatal(error),
      (cause: unknown) => this.#deps.onFatal(error ?? (cause as Error)),
    );
  }

  #removed(): void {
    if (this.#condition !== 'running') return;
    this.#condition = 'removed';
    this.#deps.log.warn('this manager was removed from the raft group');
    this.#halt().then(this.#deps.onRemoved, (error: unknown) => {
      this.#deps.log.error('raft member did not stop cleanly', { reason: String(error) });
      this.#deps.onRemoved();
    });
  }

  #halt(): Promise<void> {
    this.#halting ??= this.#haltOnce();
    return this.#halting;
  }

  async #haltOnce(): Promise<void> {
    const running = this.#running;
    this.#stopped.abort(this.#notRunningError());
    if (running === undefined) return;
    running.driver.leadership.lose();
    running.driver.reads.rejectAll(this.#notRunningError());
    await Promise.all([running.driver.halt(), this.#markFailure()]);
  }

  async #markFailure(): Promise<void> {
    const { disk } = this.#deps;
    const directory = walDirectory(this.#options.directory);
    if (this.#failure instanceof LostEntriesError) await setMark(disk, directory, 'lost-entries');
    if (this.#failure instanceof DivergedLogError) await setMark(disk, directory, 'diverged');
  }

  #notRunningError(): ShoalError {
    const why: Record<RaftCondition, string> = {
      new: 'it is starting',
      running: 'it is starting',
      stopped: 'it is stopping',
      removed: 'it was removed from the cluster',
      failed: this.#failure?.message ?? 'it failed',
    };
    return new ShoalError(
      'unavailable',
      `this manager takes no part in the cluster: ${why[this.#condition]}`,
      { details: this.#condition === 'failed' ? { memberFailure: why.failed } : {} },
    );
  }

  #notLeaderError(): ShoalError {
    if (this.#condition !== 'running') return this.#notRunningError();
    const { leader, role } = this.status();
    if (leader === undefined) {
      const message =
        'the managers have no leader at present: too few of them may be online; try again';
      return new ShoalError('unavailable', message);
    }
    if (role === 'leader') {
      return new ShoalError(
        'unavailable',
        'this manager is taking over or handing over the leadership; try again',
      );
    }
    return new ShoalError(
      'unavailable',
      `this manager does not lead; ask the leader, node ${leader.nodeId} at ${leader.address}`,
      { details: { leader: leader.address } },
    );
  }
}

/** Handlers that forward each call to those of the running node. */
function delegate(handlers: () => PeerHandlers): PeerHandlers {
  return {
    exchange: async function* (batches, context) {
      yield* handlers().exchange(batches, context);
    },
    snapshotProgress: async (header, context) => handlers().snapshotProgress(header, context),
    installSnapshot: async (parts, context) => handlers().installSnapshot(parts, context),
    members: async (request, context) => handlers().members(request, context),
  };
}
