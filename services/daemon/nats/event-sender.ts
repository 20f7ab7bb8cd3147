/**
 * Copies the cluster's events to a stream, on the leader. The managers' backlog is the buffer and the
 * stream is the checkpoint: a sender continues after the cursor of the last message, and appends only
 * if that is still the last. So a deposed leader that goes on sending can neither repeat nor reorder.
 */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { cursorOf, isBefore, parseCursor } from '#manager/state/events/cursor';
import type { EventLog } from '#manager/state/events/event-log';
import { auditLanes, type LaneName } from '#manager/state/events/lanes';
import type { StoreEvent } from '#proto/gen/swarm';
import { type ApiEvent, apiEventOf, stamp } from '#services/daemon/api/events/event';
import type { Message } from './broker.ts';
import { decodeEvent, encodeEvent, timeMsOf } from './event-message.ts';
import type { Attempt } from './link.ts';

export interface EventSenderOptions {
  readonly kind: 'events' | 'audit';
  /** The age limit of the stream; zero for none. Older events have been there, and have expired. */
  readonly ageMsMax: number;
}

export interface EventSenderDeps {
  readonly clock: Clock;
  readonly events: Pick<EventLog, 'open' | 'follow'>;
  onGap(): void;
}

const lanes: Readonly<Record<EventSenderOptions['kind'], readonly LaneName[]>> = {
  events: ['tasks', 'system', 'changes'],
  audit: auditLanes,
};
/** Sent without waiting for each answer. Encoding them takes a few milliseconds. */
const windowMessagesMax = 64;

type Checkpoint = ApiEvent & { readonly cursor: string };

interface Start {
  readonly cursor: string;
  isNew(event: StoreEvent): boolean;
}

function checkpointOf(message: Message): Checkpoint | undefined {
  const event = decodeEvent(message);
  return event?.cursor === message.id ? { ...event, cursor: message.id } : undefined;
}

/** Has the cursor and the time of the event before it, and thus is a checkpoint for the same place. */
function gapAfter(last: Checkpoint, reason: string): Message {
  const { cursor } = last;
  const details = { type: 'archive', action: 'gap', id: cursor, attributes: { reason } };
  return encodeEvent({ ...stamp({ ...details, scope: 'swarm' }, timeMsOf(last)), cursor }, cursor);
}

export class EventSender {
  readonly #options: EventSenderOptions;
  readonly #deps: EventSenderDeps;
  /** The last message of the stream. */
  #sequence = 0;

  constructor(options: EventSenderOptions, deps: EventSenderDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Resolves on abort. */
  async send(attempt: Attempt): Promise<void> {
    const { kind } = this.#options;
    // First, so that a message that arrives before the checkpoint is read fails the next append.
    this.#sequence = await attempt.broker.head(kind);
    const { cursor, isNew } = await this.#start(attempt);
    const unsent = await this.#deps.events.open(cursor, attempt.signal, lanes[kind]);
    if (unsent.read().length === 0) attempt.onProgress();
    for await (const batch of this.#deps.events.follow(cursor, attempt.signal, lanes[kind])) {
      const events = batch.filter(isNew);
      while (events.length > 0) {
        const window = events.splice(0, windowMessagesMax);
        const messages = window.map((event) => encodeEvent(apiEventOf(event), cursorOf(event)));
        await this.#append(attempt, messages);
      }
    }
  }

  async #checkpoint({ broker, signal }: Attempt): Promise<Checkpoint | undefined> {
    const { kind } = this.#options;
    const last = await broker.last(kind, '>');
    let found = last && checkpointOf(last);
    if (last === undefined || found !== undefined) return found;
    // Another program has published the last message.
    for await (const page of broker.read(kind, '>', { sequence: 1 }, signal)) {
      for (const message of page) found = checkpointOf(message) ?? found;
    }
    signal.throwIfAborted();
    return found;
  }

  async #start(attempt: Attempt): Promise<Start> {
    const { kind, ageMsMax } = this.#options;
    const last = await this.#checkpoint(attempt);
    if (last === undefined) {
      const sinceMs = ageMsMax === 0 ? 0 : this.#deps.clock.now() - ageMsMax;
      return { cursor: 'oldest', isNew: ({ timeMs }) => timeMs >= sinceMs };
    }
    try {
      await this.#deps.events.open(last.cursor, attempt.signal, lanes[kind]);
      return { cursor: last.cursor, isNew: () => true };
    } catch (error) {
      if (!isShoalError(error, 'out_of_range')) throw error;
      return this.#startAfterGap(attempt, last, error.details.foreign === 'true');
    }
  }

  /** Marks the gap, and goes on with the events that the backlog still has. */
  async #startAfterGap(attempt: Attempt, last: Checkpoint, isRestored: boolean): Promise<Start> {
    if (last.Type !== 'archive') {
      const reason = isRestored
        ? 'the swarm was restored to an earlier state'
        : 'the managers dropped events before NATS had them';
      await this.#append(attempt, [gapAfter(last, reason)]);
      if (!isRestored) this.#deps.onGap();
    }
    // A restored swarm uses versions again.
    if (isRestored) return { cursor: 'oldest', isNew: ({ timeMs }) => timeMs > timeMsOf(last) };
    const position = parseCursor(last.cursor);
    return { cursor: 'oldest', isNew: (event) => isBefore(position, event) };
  }

  async #append({ broker, onProgress }: Attempt, messages: readonly Message[]): Promise<void> {
    if (!(await broker.append(this.#options.kind, messages, this.#sequence))) {
      throw new ShoalError('unavailable', 'another manager or program has written to it');
    }
    this.#sequence += messages.length;
    onProgress();
  }
}
