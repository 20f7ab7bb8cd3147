/**
 * Follows containerd's event stream and reopens it when it breaks. Events may be lost in between,
 * so after every opening the listener must read the state from containerd.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, pause } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ContainerDelete, TaskOOM } from '#proto/gen/containerd/lifecycle';
import type { Envelope } from '#proto/gen/containerd/types';
import { type Connection, callDeadlineMs } from './connection.ts';

/** A restarting containerd answers after about 100 ms. */
const reopenFirstMs = 50;
const reopenMsMax = 2_000;
const stableMsMin = 5_000;

export interface EventFeedListener {
  /** The stream was opened, for the first time or again. A rejection closes and reopens it. */
  onOpen(): Promise<void>;
  onDelete(containerId: string): void;
  onOom(containerId: string): void;
}

export interface EventFeedDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const topics = {
  delete: '/containers/delete',
  oom: '/tasks/oom',
};

export class EventFeed {
  readonly #deps: EventFeedDeps;
  readonly #listener: EventFeedListener;

  constructor(deps: EventFeedDeps, listener: EventFeedListener) {
    this.#deps = deps;
    this.#listener = listener;
  }

  /** Runs until the signal aborts; never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, logger } = this.#deps;
    const backoff = new Backoff({ firstMs: reopenFirstMs, capMs: reopenMsMax }, random);
    while (!signal.aborted) {
      const openedAt = clock.monotonic();
      try {
        await this.#follow(signal);
      } catch (error) {
        if (signal.aborted) return;
        logger.warn('containerd event stream broke', { reason: explain(error) });
      }
      // Keep the backoff if the stream broke soon after opening, or this would be a tight loop.
      if (clock.monotonic() - openedAt > stableMsMin) backoff.reset();
      await pause(clock, backoff.nextMs(), signal);
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { clients, namespace } = this.#deps.connection;
    const filters = Object.values(topics).map(
      (topic) => `namespace=="${namespace}",topic=="${topic}"`,
    );
    // Ends the stream if `onOpen` fails.
    const stream = new AbortController();
    const either = AbortSignal.any([signal, stream.signal]);
    const reading = this.#read(clients.events.subscribe({ filters }, { signal: either }));
    try {
      const opening = async (): Promise<void> => {
        // The stream is silent until the first event, so check the connection with another call.
        await clients.version.version({}, { deadlineMs: callDeadlineMs, signal });
        await this.#listener.onOpen();
      };
      await Promise.all([reading, opening()]);
    } finally {
      stream.abort();
    }
  }

  async #read(events: AsyncIterable<Envelope>): Promise<void> {
    for await (const { topic, event } of events) {
      if (event !== undefined) this.#dispatch(topic, event.value);
    }
  }

  #dispatch(topic: string, event: Uint8Array): void {
    switch (topic) {
      case topics.delete:
        this.#listener.onDelete(ContainerDelete.decode(event).id);
        break;
      case topics.oom:
        this.#listener.onOom(TaskOOM.decode(event).containerId);
        break;
    }
  }
}
