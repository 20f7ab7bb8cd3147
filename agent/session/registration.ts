/**
 * One registration from its first message to its end: the session stream, the heartbeats and the
 * assignments stream of one connection. When one of them fails, all three end.
 */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { abortable, ignoreRejection, Wakeup, withEither } from '#lib/signal';
import type { NodeDescription, SessionMessage, SessionRequest } from '#proto/gen/swarm';
import { Heartbeats } from './heartbeats.ts';
import type { SeenState } from './seen-state.ts';
import { AssignmentSequence } from './sequence.ts';
import type { DispatcherClient, SessionListener } from './types.ts';

/** A healthy manager registers a node in milliseconds, but may first write a batch of statuses. */
const registerDeadlineMs = 5_000;
/** After this many gaps in a row, the registration ends instead of reopening the stream. */
const gapsMax = 3;

export interface RegistrationDeps {
  /** Calls `manager/nodes/dispatcher/dispatcher.ts` at the leader. */
  readonly client: DispatcherClient;
  /** Made in `agent/agent.ts`, which passes the assignments to the worker. */
  readonly listener: SessionListener;
  readonly clock: Clock;
  readonly log: Logger;
  readonly lastPeriodMs: number;
  /** Extra time for the registration in a large cluster. */
  readonly queueMs: number;
  /** The tasks whose containers run, if that is known. */
  readonly runningTasks?: (() => Promise<readonly string[] | undefined>) | undefined;
  /** The tasks whose containers may start at any moment. */
  readonly startingTasks?: (() => readonly string[]) | undefined;
  /** The tasks whose containers ran when they were last seen. */
  readonly startedTasks?: (() => readonly string[]) | undefined;
  readonly seenState?: SeenState | undefined;
  onSessionMessage(message: SessionMessage): void;
}

interface OpenSession {
  readonly first: SessionMessage;
  readonly messages: AsyncIterator<SessionMessage>;
  close(): void;
}

const replaced = new ShoalError('cancelled', 'another stream of the session has taken over');

export class Registration {
  readonly #deps: RegistrationDeps;
  readonly #describe: () => NodeDescription;
  readonly #redescribe = new Wakeup();
  /** Whether the manager has an older description of the node. */
  #isOutdated = false;
  readonly #end = new AbortController();
  readonly #heartbeats: Heartbeats;
  #sessionId: string;

  /** `sessionId` is that of an earlier registration with the same leader, or empty. */
  constructor(describe: () => NodeDescription, sessionId: string, deps: RegistrationDeps) {
    this.#describe = describe;
    this.#sessionId = sessionId;
    this.#deps = deps;
    this.#heartbeats = new Heartbeats({ ...deps, sessionId: () => this.#sessionId });
  }

  get sessionId(): string {
    return this.#sessionId;
  }

  /** Aborts when the registration ends, and with it all calls that belong to it. */
  get signal(): AbortSignal {
    return this.#end.signal;
  }

  /** Sends the node's changed description within the same session. */
  sendDescription(): void {
    this.#isOutdated = true;
    this.#redescribe.signal();
  }

  /** Tells the manager that the daemon stops on purpose; 0 means that it will not be back soon. */
  announceStop(returnWithinMs: number): Promise<void> {
    return this.#heartbeats.announceStop(returnWithinMs);
  }

  get heartbeatPeriodMs(): number {
    return this.#heartbeats.periodMs;
  }

  get crowdPeriodMs(): number | undefined {
    return this.#heartbeats.crowdPeriodMs;
  }

  /**
   * Registers, calls `onRegistered`, and serves until a failure or until `stop` aborts. Always
   * rejects, with the reason for the end.
   */
  async run(stop: AbortSignal, onRegistered: () => void): Promise<never> {
    const onStop = (): void => this.#end.abort(stop.reason);
    stop.addEventListener('abort', onStop, { once: true });
    if (stop.aborted) onStop();
    try {
      // In this order, a container that starts between the two calls is in both lists.
      const startingIds = this.#deps.startingTasks?.() ?? [];
      const runningIds = await this.#deps.runningTasks?.();
      // Without that list, the leader goes by the reports that it has, and may have missed a start.
      const startedIds = runningIds === undefined ? (this.#deps.startedTasks?.() ?? []) : [];
      const opened = await this.#openSession({
        running: runningIds && { ids: runningIds },
        startingTaskIds: startingIds,
        startedTaskIds: startedIds,
      });
      onRegistered();
      this.#deps.onSessionMessage(opened.first);
      await Promise.all([
        this.#endOnFailure(() => this.#followSession(opened)),
        this.#endOnFailure(() => this.#heartbeats.run(this.#end.signal)),
        this.#endOnFailure(() => this.#followAssignments()),
      ]);
    } catch (error) {
      this.#end.abort(error);
    } finally {
      stop.removeEventListener('abort', onStop);
    }
    throw this.#end.signal.reason;
  }

  /** Only the first reason counts; later failures follow from it. */
  async #endOnFailure(loop: () => Promise<void>): Promise<void> {
    try {
      await loop();
    } catch (error) {
      this.#end.abort(error);
    }
  }

  /** Registers the node, or sends its new description within the existing session. */
  async #openSession(
    tasks: Omit<SessionRequest, 'description' | 'sessionId' | 'seenState'> = {
      running: undefined,
      startingTaskIds: [],
      startedTaskIds: [],
    },
  ): Promise<OpenSession> {
    const { client, clock, queueMs } = this.#deps;
    const own = new AbortController();
    const late = new ShoalError(
      'deadline_exceeded',
      'the manager did not register this node in time',
    );
    const deadline = clock.schedule(registerDeadlineMs + queueMs, () => own.abort(late));
    const description = this.#describe();
    const seenState = this.#deps.seenState?.mark;
    const request = { description, sessionId: this.#sessionId, seenState, ...tasks };
    const signal = AbortSignal.any([this.#end.signal, own.signal]);
    const messages = client.session(request, { signal })[Symbol.asyncIterator]();
    try {
      const { done, value } = await messages.next();
      if (done === true) throw streamEnded('session');
      this.#sessionId = value.sessionId;
      return { first: value, messages, close: () => own.abort(replaced) };
    } finally {
      deadline.cancel();
    }
  }

  /** Reads the session stream, and replaces it by another one to send a new description. */
  async #followSession(opened: OpenSession): Promise<void> {
    let current = opened;
    let next = nextOf(current);
    while (!this.#end.signal.aborted) {
      const woken = new AbortController();
      const changed = withEither([this.#end.signal, woken.signal], (signal) =>
        this.#redescribe.wait(signal),
      ).then((): 'changed' => 'changed');
      const winner = await Promise.race([next, changed]);
      if (winner === 'changed') {
        if (this.#end.signal.aborted) return;
        this.#isOutdated = false;
        const reopened = await this.#openSession();
        current.close();
        current = reopened;
        this.#deps.onSessionMessage(reopened.first);
      } else {
        woken.abort();
        await changed;
        if (winner.done === true) throw streamEnded('session');
        this.#deps.onSessionMessage(winner.value);
        // The wait that lost the race may have consumed a signal that came with the message.
        if (this.#isOutdated) this.#redescribe.signal();
      }
      next = nextOf(current);
    }
  }

  async #followAssignments(): Promise<void> {
    for (let gaps = 0; gaps < gapsMax && !this.#end.signal.aborted; gaps++) {
      const sequence = new AssignmentSequence();
      const stream = this.#deps.client.assignments(
        { sessionId: this.#sessionId },
        { signal: this.#end.signal },
      );
      let isGap = false;
      for await (const message of stream) {
        isGap = !sequence.accept(message);
        if (isGap) break;
        this.#deps.seenState?.note(message.state);
        // A slow disk must not delay the search for the next leader.
        await abortable(this.#deps.listener.onAssignments(message), this.#end.signal);
        gaps = 0;
      }
      if (!isGap) throw streamEnded('assignments');
      this.#deps.log.warn('assignments: missed a change, requesting the complete set');
    }
    throw new ShoalError('data_loss', 'the manager keeps sending assignments out of order');
  }
}

/** Nothing awaits this promise once the stream was replaced, so it may reject unnoticed. */
function nextOf({ messages }: OpenSession): Promise<IteratorResult<SessionMessage>> {
  return ignoreRejection(messages.next());
}

function streamEnded(name: string): ShoalError {
  return new ShoalError('unavailable', `the manager ended the ${name} stream`);
}
