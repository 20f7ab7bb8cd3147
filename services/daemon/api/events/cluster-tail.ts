/** The cluster's events for one client, while the node may become or cease to be a manager. */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Wakeup } from '#lib/signal';
import { cursorOf } from '#manager/state/events/cursor';
import type { EventLog } from '#manager/state/events/event-log';
import type { EventReader } from '#manager/state/events/reader';
import type { StoreEvent } from '#proto/gen/swarm';
import type { Backend } from '../backend.ts';
import { HttpError } from '../http/http-error.ts';
import { type ApiEvent, apiEventOf } from './event.ts';
import type { EventQuery } from './query.ts';

export interface ClusterTailDeps {
  readonly backend: Pick<Backend, 'events' | 'swarm'>;
  readonly clock: Clock;
  /** Signalled when there is more to read. */
  readonly wakeup: Wakeup;
}

export class ClusterTail {
  readonly #query: EventQuery;
  readonly #deps: ClusterTailDeps;
  #log: EventLog | undefined;
  #reader: EventReader | undefined;
  #stopNotices: (() => void) | undefined;
  /** Events before this time are skipped up to this version. The leader's clock may be behind. */
  #skip = { beforeMs: 0, version: 0 };
  /** The client has the events before this time. */
  #seenMs: number;
  /** Set at the first event after `until`: the cursor must not pass what the client did not get. */
  #finalCursor: string | undefined;

  constructor(query: EventQuery, deps: ClusterTailDeps) {
    this.#query = query;
    this.#deps = deps;
    this.#seenMs = deps.clock.now();
  }

  /** Undefined while this node is not a manager. */
  get cursor(): string | undefined {
    return this.#finalCursor ?? this.#reader?.cursor;
  }

  /** Throws `HttpError` 410 if events after the client's cursor are gone. */
  async open(signal: AbortSignal): Promise<void> {
    const { start, lanes, needsCluster, sinceMs = 0, untilMs } = this.#query;
    const log = this.#deps.backend.events();
    if (log === undefined) {
      // Throws the reason why this node is not a manager.
      if (needsCluster) this.#deps.backend.swarm.control();
      return;
    }
    // A follower may not have the client's last write yet. Without a leader, its own copy must do.
    if (untilMs !== undefined) await log.catchUp(signal).catch(() => signal.throwIfAborted());
    try {
      this.#reader = await log.open(start, signal, lanes);
    } catch (error) {
      throw isShoalError(error, 'out_of_range') ? new HttpError(410, error.message) : error;
    }
    this.#log = log;
    this.#skip = { beforeMs: sinceMs, version: log.version };
  }

  /** Undefined if there is nothing new. Throws a `ShoalError` instead of leaving a gap. */
  read(): ApiEvent[] | undefined {
    if (this.#finalCursor !== undefined) return undefined;
    this.#followRole();
    this.#stopNotices ??= this.#log?.notify(this.#deps.wakeup);
    const events = this.#readUntil();
    this.#seenMs = Math.max(this.#seenMs, this.#deps.clock.now(), (events.at(-1)?.timeMs ?? 0) + 1);
    if (events.length === 0) return undefined;
    const { beforeMs, version } = this.#skip;
    return events
      .filter((event) => event.timeMs >= beforeMs || event.version > version)
      .map(apiEventOf);
  }

  close(): void {
    this.#stopNotices?.();
    this.#stopNotices = undefined;
  }

  #readUntil(): readonly StoreEvent[] {
    const { untilMs = Number.POSITIVE_INFINITY } = this.#query;
    const before = this.cursor;
    const events = this.#reader?.read() ?? [];
    // Times may be out of order, so a client that asks by time alone gets the rest searched too.
    if (this.#query.start === 'oldest' && !this.#query.hasBookmarks) return events;
    const end = events.findIndex(({ timeMs }) => timeMs > untilMs);
    if (end < 0) return events;
    const last = events[end - 1];
    this.#finalCursor = last === undefined ? before : cursorOf(last);
    return events.slice(0, end);
  }

  #followRole(): void {
    const log = this.#deps.backend.events();
    if (log === this.#log) return;
    if (this.#query.needsCluster) throw new ShoalError('unavailable', 'this manager has stopped');
    this.close();
    this.#log = log;
    this.#reader = log?.reader('oldest', this.#query.lanes);
    // A new manager receives the swarm's past, which is not news.
    this.#skip = { beforeMs: this.#seenMs, version: Number.POSITIVE_INFINITY };
  }
}
