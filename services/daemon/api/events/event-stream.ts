/** One answer of `/events`: merges the events of the cluster and of nodes into lines of JSON. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock, Timer } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Wakeup } from '#lib/signal';
import type { UserSpec } from '#proto/gen/swarm';
import { eventFor } from '../access/confine/events.ts';
import { eventQueueItemsMax, roleCheckPeriodMs } from '../limits.ts';
import { ClusterTail, type ClusterTailDeps } from './cluster-tail.ts';
import type { ApiEvent } from './event.ts';
import { type EventQuery, select } from './query.ts';

export interface EventStreamDeps extends Pick<ClusterTailDeps, 'backend'> {
  readonly clock: Clock;
  readonly log: Logger;
  readonly user?: UserSpec;
}

function byTime(a: ApiEvent, b: ApiEvent): number {
  return a.timeNano - b.timeNano;
}

export class EventStream {
  readonly cluster: ClusterTail;
  readonly #query: EventQuery;
  readonly #deps: EventStreamDeps;
  readonly #wakeup = new Wakeup();
  /** Events of nodes that the client does not have yet. */
  readonly #local: ApiEvent[] = [];
  #localMax = eventQueueItemsMax;
  #hasOverflowed = false;
  #timer: Timer | undefined;
  #isBookmarkDue = false;
  #bookmarked: string | undefined;

  constructor(query: EventQuery, deps: EventStreamDeps) {
    this.#query = query;
    this.#deps = deps;
    this.cluster = new ClusterTail(query, { ...deps, wakeup: this.#wakeup });
  }

  /** Adds past events of a node, which do not count as the client's delay. */
  replay(events: readonly ApiEvent[]): void {
    this.#localMax += events.length;
    for (const event of events) this.offer(event);
  }

  /** Adds an event of a node. */
  offer(event: ApiEvent): void {
    const shown = this.#select(event);
    if (shown !== undefined) this.announce(shown);
  }

  /** Adds an event whatever the filters say: the client must learn that a node is silent. */
  announce(event: ApiEvent): void {
    if (this.#local.length < this.#localMax) this.#local.push(event);
    else this.#hasOverflowed = true;
    this.#wakeup.signal();
  }

  /** Ends at `until`, when the signal aborts, or when it would have to leave events out. */
  async *chunks(signal: AbortSignal): AsyncGenerator<string> {
    this.#local.sort(byTime);
    this.#bookmarked = this.cluster.cursor;
    this.#tick();
    try {
      while (!signal.aborted) {
        const text = this.#nextLines();
        if (text === undefined && this.#leftMs() <= 0) {
          if (this.#query.hasBookmarks) yield this.#bookmark('end');
          return;
        }
        if (text === undefined) await this.#wakeup.wait(signal);
        else if (text !== '') yield text;
        // Lets the commits of this turn gather, and other work run during a long replay.
        await nextTurn();
      }
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.warn('event client dropped', { reason: error.message });
    } finally {
      this.#timer?.cancel();
      this.cluster.close();
    }
  }

  #select(event: ApiEvent): ApiEvent | undefined {
    const allowed = eventFor(this.#deps.user, event);
    return allowed && select(allowed, this.#query);
  }

  #leftMs(): number {
    return (this.#query.untilMs ?? Number.POSITIVE_INFINITY) - this.#deps.clock.now();
  }

  #tick(): void {
    if (this.#leftMs() <= 0) return;
    this.#timer = this.#deps.clock.schedule(Math.min(roleCheckPeriodMs, this.#leftMs()), () => {
      this.#isBookmarkDue = this.#query.hasBookmarks;
      this.#wakeup.signal();
      this.#tick();
    });
  }

  /** Undefined if there is nothing new; empty if the client wants none of it. */
  #nextLines(): string | undefined {
    if (this.#hasOverflowed) {
      const message = `it is more than ${eventQueueItemsMax} events behind`;
      throw new ShoalError('resource_exhausted', message);
    }
    if (this.#isBookmarkDue && this.cluster.cursor !== this.#bookmarked)
      return this.#bookmark('progress');
    this.#isBookmarkDue = false;
    const events = this.cluster.read();
    if (events === undefined)
      return this.#local.length === 0 ? undefined : this.#localLines(Number.POSITIVE_INFINITY);
    let text = '';
    for (const event of events) {
      const shown = this.#select(event);
      text += this.#localLines(event.timeNano);
      if (shown !== undefined) text += this.#query.format.event(shown);
    }
    return text;
  }

  /** Takes the events of nodes that come before a time. */
  #localLines(timeNano: number): string {
    const end = this.#local.findIndex(
      (event, at) => event.timeNano >= timeNano || at === eventQueueItemsMax,
    );
    return this.#local
      .splice(0, end < 0 ? this.#local.length : end)
      .map(this.#query.format.event)
      .join('');
  }

  /** Keeps the cursor of a client fresh whose filters match few events. */
  #bookmark(Action: 'progress' | 'end'): string {
    this.#bookmarked = this.cluster.cursor;
    return this.#query.format.record({ Type: 'bookmark', Action, cursor: this.#bookmarked });
  }
}
