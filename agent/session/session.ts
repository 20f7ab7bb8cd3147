/**
 * Keeps this node registered with the leader. It tries a known manager, follows the redirect to the
 * leader, and after a failure starts again, in a small cluster almost at once.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { foreignRoot } from '#lib/rpc/caller';
import { callLeader, redirectOf } from '#lib/rpc/leader-client';
import { isProtocolRefusal } from '#lib/rpc/protocol';
import { withEither } from '#lib/signal';
import { isCloneRefusal, isSuspectRefusal } from '#model/node/clones';
import type { NodeDescription, SessionMessage, TaskStatus } from '#proto/gen/swarm';
import { createHeartbeatRequest, createUpdateTaskStatusRequest } from '#proto/gen/swarm';
import { Registration, type RegistrationDeps } from './registration.ts';
import { type ManagerAddress, Remotes } from './remotes.ts';
import type { CloneState, Connect, DispatcherClient } from './types.ts';

/** A broken stream usually means a new leader, so the first retry follows within this time. */
const retryFirstMs = 100;
/** How often each node retries while the cluster has no leader. */
const retryCapMs = 3_000;
/**
 * A leader registers about 250 nodes per second, and each attempt that times out wastes a handshake.
 * So the nodes of a large cluster spread their attempts over the time that the leader needs for all,
 * and wait up to `factor` times as long for their turn. They derive that time from the heartbeat
 * period, which grows with the cluster: none up to 250 nodes, 3 s with 1,000. A longer period that
 * the user has set adds nothing: such pauses would outlast the leader's wait.
 */
const queue = { doublesAfterFailures: 2, basePeriodMs: 1_000, factor: 5, msMax: 20_000 };
/** A manager that runs refuses an attempt sooner than this. */
const silentAfterMs = 2_000;
/** A report that takes longer is sent again, to the leader at that time. */
const reportDeadlineMs = 5_000;

/** An election or the restart of a manager takes less, and is not worth a warning. */
const lastingMs = 3_000;
/** Each reason is logged once while there is no session, up to this many: a text may vary. */
const loggedReasonsMax = 10;

export interface SessionOptions {
  readonly managers: readonly ManagerAddress[];
}

export interface SessionDeps
  extends Pick<
    RegistrationDeps,
    'listener' | 'runningTasks' | 'startingTasks' | 'startedTasks' | 'seenState'
  > {
  readonly connect: Connect;
  readonly clone?: CloneState;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export interface SessionState {
  /** The leader's address while registered. */
  readonly manager: string | undefined;
  /** What the swarm's policy allowed at the last contact; absent if no leader has said it. */
  readonly allowed?: readonly string[];
  /** Why there is no session; empty while there is one. */
  readonly reason: string;
  /** The node was removed, or it trusts another root than the managers: it must join again. */
  readonly isRefused?: boolean;
  /** This version of shoald and the managers' do not understand each other. */
  readonly isIncompatible?: boolean;
  /** The leader refuses the node's description. */
  readonly isInvalid?: boolean;
  /** There has been no session for long enough to tell the user. */
  readonly isLasting?: boolean;
}

export class Session {
  readonly #deps: SessionDeps;
  readonly #remotes: Remotes;
  readonly #backoff: Backoff;
  #stop = new AbortController();
  #description: NodeDescription | undefined;
  #loop: Promise<void> | undefined;
  #registration: Registration | undefined;
  #client: DispatcherClient | undefined;
  #lastSessionId = '';
  /** Since the last registration. */
  #failures = 0;
  /** The managers that have refused a connection since the last pause. */
  readonly #closed = new Set<string>();
  /** The manager at which the last attempt has failed; undefined after a registration. */
  #lastFailed: string | undefined;
  /** The manager of the last session, until the next attempt. */
  #formerLeader: string | undefined;
  #periodMs = queue.basePeriodMs;
  #crowdPeriodMs = queue.basePeriodMs;
  /** The leader knows that this daemon stops. Registering again would revoke that. */
  #isStopping = false;
  #wasRefused = false;
  /** When the last session ended or the search began, on the monotonic clock. */
  #lostAtMs = Number.POSITIVE_INFINITY;
  readonly #loggedReasons = new Set<string>();
  #allowed: readonly string[] | undefined;
  #state: SessionState = { manager: undefined, reason: 'not connected to a manager yet' };

  constructor(options: SessionOptions, deps: SessionDeps) {
    this.#deps = deps;
    this.#remotes = new Remotes(options.managers);
    this.#backoff = new Backoff({ firstMs: retryFirstMs, capMs: retryCapMs }, deps.random);
  }

  get state(): SessionState {
    const state: SessionState = this.#isLasting ? { ...this.#state, isLasting: true } : this.#state;
    return this.#allowed === undefined ? state : { ...state, allowed: this.#allowed };
  }

  get #isLasting(): boolean {
    return this.#deps.clock.monotonic() - this.#lostAtMs >= lastingMs;
  }

  /** For calls of managers, on the connection of the session; undefined without a session. */
  get relay(): DispatcherClient['relay'] | undefined {
    return this.#state.manager === undefined ? undefined : this.#client?.relay;
  }

  /** Whether a manager has refused this machine since its last registration. */
  get wasRefused(): boolean {
    return this.#wasRefused || this.#deps.clone?.isSet === true;
  }

  get managers(): readonly ManagerAddress[] {
    return this.#remotes.managers;
  }

  /** Adds to the managers to try. During a session it does nothing: the leader's list is newer. */
  addManagers(managers: readonly ManagerAddress[]): void {
    if (this.#state.manager !== undefined || this.#stop.signal.aborted) return;
    const known = new Set(this.managers.map(({ address }) => address));
    const all = [...this.managers, ...managers.filter(({ address }) => !known.has(address))];
    if (this.#remotes.replace(all)) this.#deps.listener.onManagers(all);
  }

  /** Starts looking for the leader, until `stop`. It can be called again after that. */
  start(description: NodeDescription): void {
    this.#stop = new AbortController();
    this.#description = description;
    this.#lostAtMs = this.#deps.clock.monotonic();
    this.#loop = this.#run();
  }

  /** Sends the node's changed description within the current session. */
  describe(description: NodeDescription): void {
    this.#description = description;
    if (!this.#isStopping) this.#registration?.sendDescription();
  }

  /** Sends task statuses within the current session. Rejects if there is none. */
  async report(
    updates: readonly { readonly taskId: string; readonly status: TaskStatus }[],
    signal: AbortSignal,
  ): Promise<void> {
    const registration = this.#registration;
    const client = this.#client;
    if (registration === undefined || client === undefined || this.#state.manager === undefined) {
      throw new ShoalError('unavailable', `no session with a manager: ${this.#state.reason}`);
    }
    const { sessionId } = registration;
    await withEither([signal, registration.signal], (either) =>
      client.updateTaskStatus(createUpdateTaskStatusRequest({ sessionId, updates }), {
        signal: either,
        deadlineMs: reportDeadlineMs,
      }),
    );
  }

  /**
   * Tells the leader that this daemon stops on purpose. The node keeps its tasks for
   * `returnWithinMs`; with 0 they move to other nodes at once. Never rejects, and does nothing
   * without a leader. After the current session no other one follows.
   */
  async announceStop(returnWithinMs: number): Promise<void> {
    if (this.#registration === undefined || this.#state.manager === undefined) return;
    this.#isStopping = true;
    try {
      await this.#registration.announceStop(returnWithinMs);
    } catch (error) {
      const reason = explain(error);
      this.#deps.log.info('the leader was not told that this daemon stops', { reason });
    }
  }

  async stop(): Promise<void> {
    this.#stop.abort(new ShoalError('cancelled', 'the agent stops'));
    await this.#loop;
    await this.#deps.seenState?.flush();
    if (this.#state.manager !== undefined) this.#disconnected('the agent has ended the session');
  }

  async #run(): Promise<void> {
    const signal = this.#stop.signal;
    while (!signal.aborted && !this.#isStopping) {
      const startMs = this.#deps.clock.monotonic();
      const first = this.#choose(startMs);
      if (first === undefined) {
        this.#disconnected('no manager is known: join the node to a cluster again');
        this.#warnIfLasting();
      } else {
        await callLeader([first], (address) => {
          // A manager chosen at random may be dead, so only the leader is worth a long wait.
          const isLeader = address !== first || this.managers.length === 1;
          return this.#serve(address, isLeader ? this.#queueMs : this.#crowdMs, signal);
        });
        // A closed port puts no load on the leader, which waits only seconds for this node.
        const hasOther = this.managers.some(({ address }) => !this.#closed.has(address));
        if (this.#closed.has(first) && hasOther) continue;
      }
      this.#closed.clear();
      if (!signal.aborted) await this.#pause(startMs, signal);
    }
  }

  /**
   * Avoids the manager that has just failed. One that is cut off or has a broken disk answers at
   * once and knows no leader, so it could get all attempts while the others count as silent.
   */
  #choose(nowMs: number): string | undefined {
    const { random } = this.#deps;
    const successor = this.#takeSuccessor();
    if (successor !== undefined) return successor;
    const except = new Set(this.#closed);
    if (this.#lastFailed !== undefined) except.add(this.#lastFailed);
    const other = this.#remotes.choose(random, nowMs, except);
    return other ?? this.#remotes.choose(random, nowMs, this.#closed);
  }

  /**
   * The first attempt after a session in a large cluster, where redirects cost many handshakes. The
   * leader lists the managers in the order in which they campaign, so the first other one likely leads.
   */
  #takeSuccessor(): string | undefined {
    const former = this.#formerLeader;
    this.#formerLeader = undefined;
    if (former === undefined || this.#crowdMs === 0) return undefined;
    return this.managers.find(({ address }) => address !== former)?.address;
  }

  /** Holds a session with the manager at `address` until it ends. Rejects only with a redirect. */
  async #serve(address: string, queueMs: number, signal: AbortSignal): Promise<void> {
    if (signal.aborted || this.#isStopping) return;
    let client: DispatcherClient;
    try {
      client = this.#deps.connect(address, queueMs);
    } catch (error) {
      return this.#afterFailure(address, error, false);
    }
    if (this.#deps.clone?.isSet === true) return this.#reportClone(client, address, signal);
    this.#client = client;
    const describe = (): NodeDescription => this.#description as NodeDescription;
    const registration = new Registration(describe, this.#lastSessionId, {
      ...this.#deps,
      client,
      lastPeriodMs: this.#periodMs,
      queueMs,
      onSessionMessage: (message) => this.#handleMessage(message),
    });
    this.#registration = registration;
    let isRegistered = false;
    const startMs = this.#deps.clock.monotonic();
    try {
      return await registration.run(signal, () => {
        isRegistered = true;
        this.#registered(address);
      });
    } catch (error) {
      // Leaders keep sessions in memory: one can be resumed only after a broken stream.
      this.#lastSessionId = isRegistered && isSessionKnown(error) ? registration.sessionId : '';
      const nowMs = this.#deps.clock.monotonic();
      const isSilent = isRegistered
        ? isShoalError(error, 'deadline_exceeded')
        : nowMs - startMs >= silentAfterMs && redirectOf(error, address) === undefined;
      // A closed port counts, too. It would be the only choice while the others are left out.
      const isClosed = isShoalError(error) && error.details.sent === 'no';
      if (isSilent || isClosed) this.#remotes.wasSilent(address, nowMs);
      if (isClosed && !isSilent && !isRegistered) this.#closed.add(address);
      return signal.aborted ? undefined : this.#afterFailure(address, error, isRegistered);
    } finally {
      this.#periodMs = registration.heartbeatPeriodMs;
      this.#crowdPeriodMs = registration.crowdPeriodMs ?? this.#crowdPeriodMs;
      this.#registration = undefined;
      this.#client = undefined;
      if (isRegistered) this.#deps.listener.onDisconnected(this.#state.reason);
      client.close();
    }
  }

  /** Keeps the condition of the cloned node alive. Rejects only with a redirect. */
  async #reportClone(
    client: DispatcherClient,
    address: string,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      const request = createHeartbeatRequest({ isClone: true });
      await client.heartbeat(request, { signal, deadlineMs: reportDeadlineMs });
    } catch (error) {
      if (redirectOf(error, address) !== undefined) throw error;
      this.#lastFailed = address;
    } finally {
      client.close();
    }
  }

  #registered(address: string): void {
    this.#deps.log.info('session with the leader', { manager: address });
    this.#remotes.succeeded(address);
    this.#lastFailed = undefined;
    this.#formerLeader = address;
    this.#backoff.reset();
    this.#failures = 0;
    this.#wasRefused = false;
    this.#lostAtMs = Number.POSITIVE_INFINITY;
    this.#loggedReasons.clear();
    this.#state = { manager: address, reason: '' };
    this.#deps.listener.onConnected();
  }

  #afterFailure(address: string, error: unknown, wasRegistered: boolean): void {
    const isDenied = isShoalError(error, 'permission_denied');
    // Another root dismisses no node: any machine that gets a manager's address can show one.
    if (isDenied || isCloneRefusal(error)) this.#deps.listener.onDismissed?.();
    const isRefused = isDenied || (isShoalError(error) && error.details.root === foreignRoot.root);
    if (isRefused || isSuspectRefusal(error)) this.#wasRefused = true;
    if (isCloneRefusal(error)) this.#deps.clone?.set(error.message);
    const isIncompatible = isProtocolRefusal(error);
    const causes = {
      isRefused,
      isIncompatible,
      isInvalid: isShoalError(error, 'invalid_argument'),
    };
    this.#disconnected(`manager ${address}: ${explain(error)}`, causes);
    if (redirectOf(error, address) !== undefined) throw error;
    this.#warnIfLasting();
    if (wasRegistered)
      this.#deps.log.info('session ended', { manager: address, err: explain(error) });
    this.#remotes.failed(address);
    if (!wasRegistered) this.#lastFailed = address;
  }

  #disconnected(
    reason: string,
    causes: Pick<SessionState, 'isRefused' | 'isIncompatible' | 'isInvalid'> = {},
  ): undefined {
    if (this.#state.reason !== reason) {
      if (causes.isIncompatible === true) this.#deps.log.error('no session', { reason });
      else this.#deps.log.debug('no session', { reason });
    }
    this.#lostAtMs = Math.min(this.#lostAtMs, this.#deps.clock.monotonic());
    this.#state = { manager: undefined, reason, ...causes };
  }

  #warnIfLasting(): void {
    const { reason, isIncompatible } = this.#state;
    const isNew = !this.#loggedReasons.has(reason) && this.#loggedReasons.size < loggedReasonsMax;
    if (!this.#isLasting || !isNew || isIncompatible === true) return;
    this.#loggedReasons.add(reason);
    this.#deps.log.warn('no session with the leader', { reason });
  }

  /** About how long a new leader needs to register all nodes; 0 in a small cluster. */
  get #crowdMs(): number {
    return Math.min(queue.msMax, Math.max(0, this.#crowdPeriodMs - queue.basePeriodMs));
  }

  get #queueMs(): number {
    return Math.min(queue.msMax, this.#crowdMs * queue.factor);
  }

  /**
   * Waits before the next attempt. The wait counts from the start of the last one, so that the node
   * meets the leader's deadline. In a large cluster, whose leader may be overloaded, the backoff
   * counts from the end.
   */
  async #pause(startMs: number, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#deps;
    const doublings = Math.max(0, ++this.#failures - queue.doublesAfterFailures);
    const spreadMs = Math.min(queue.msMax, this.#crowdMs * Math.min(queue.factor, 2 ** doublings));
    const fromMs = Math.max(startMs, this.#lostAtMs);
    const dueMs = spreadMs > 0 ? fromMs + spreadMs * random.fraction() : startMs;
    const backoffMs = this.#backoff.nextMs();
    const spentMs = this.#queueMs > 0 ? 0 : clock.monotonic() - startMs;
    const restMs = Math.max(Math.min(backoffMs, retryFirstMs), backoffMs - spentMs);
    await pause(clock, restMs + Math.max(0, dueMs - clock.monotonic()), signal);
  }

  #handleMessage(message: SessionMessage): void {
    const { listener } = this.#deps;
    const managers = message.managers.flatMap(({ peer }) =>
      peer === undefined ? [] : [{ nodeId: peer.nodeId, address: peer.addr }],
    );
    if (this.#remotes.replace(managers)) listener.onManagers(managers);
    this.#allowed = message.policy?.allowed;
    if (message.signatures) listener.onSignatureRules?.(message.signatures.rules);
    listener.onDefaultUserns?.(message.isUsernsPrivate);
    if (message.logPolicy) listener.onLogPolicy?.(message.logPolicy);
    if (message.node !== undefined) listener.onNode(message.node);
    if (message.rootCa.length > 0) listener.onRootCa(message.rootCa);
  }
}

/** Both codes mean that the manager does not know the session. */
function isSessionKnown(error: unknown): boolean {
  return !isShoalError(error, 'not_found') && !isShoalError(error, 'invalid_argument');
}
