/**
 * One direction of a connection. Messages arrive in the order of sending, each after its delay.
 * While the link is cut they wait, because TCP retransmits; a full window blocks the sender.
 */

import type { Links } from './links.ts';
import type { Scheduler } from './scheduler.ts';

/** Linux sends a packet again after this time without an acknowledgement. */
export const retransmitMs = 200;
/** Bytes in flight above which the sender has to wait. */
const windowBytes = 256 * 1024;

interface Packet {
  readonly bytes: number;
  readonly arrivesAtMs: number;
  readonly deliver: () => void;
}

export class Direction {
  readonly #from: string;
  readonly #to: string;
  readonly #scheduler: Scheduler;
  readonly #links: Links;
  readonly #retryMsMax: number;
  #retryMs = retransmitMs;
  #packets: Packet[] = [];
  #bytes = 0;
  #isDelivering = false;
  #isBroken = false;
  #waiting: (() => void)[] = [];

  /** The time between two retransmissions doubles, up to `retryMsMax`. */
  constructor(
    from: string,
    to: string,
    scheduler: Scheduler,
    links: Links,
    retryMsMax = retransmitMs,
  ) {
    this.#retryMsMax = retryMsMax;
    this.#from = from;
    this.#to = to;
    this.#scheduler = scheduler;
    this.#links = links;
  }

  /** Runs `deliver` when the message arrives; never if the connection breaks before. */
  send(bytes: number, deliver: () => void): void {
    if (this.#isBroken) return;
    const delayMs = this.#links.delayMs(this.#from, this.#to);
    this.#packets.push({ bytes, arrivesAtMs: this.#scheduler.nowMs + delayMs, deliver });
    this.#bytes += bytes;
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    this.#scheduler.after(delayMs, this.#deliverNext);
  }

  /** Whether a packet has been sent again, and lost again. */
  get isWaitingToRetry(): boolean {
    return this.#retryMs > 2 * retransmitMs;
  }

  /** Whether a message would take only the usual few milliseconds. */
  get isFast(): boolean {
    return this.#retryMs === retransmitMs && this.#links.isFast(this.#from, this.#to);
  }

  get isWritable(): boolean {
    return this.#isBroken || this.#bytes <= windowBytes;
  }

  /** Resolves when the window has space, or the connection is broken. */
  async whenWritable(): Promise<void> {
    while (!this.isWritable) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
  }

  /** Drops everything that has not arrived yet. */
  break(): void {
    this.#isBroken = true;
    this.#packets = [];
    this.#wake();
  }

  readonly #deliverNext = (): void => {
    if (this.#isBroken) return;
    if (this.#links.isCut(this.#from, this.#to)) {
      this.#scheduler.after(this.#retryMs, this.#deliverNext);
      this.#retryMs = Math.min(2 * this.#retryMs, this.#retryMsMax);
      return;
    }
    this.#retryMs = retransmitMs;
    const packet = this.#packets.shift();
    if (packet !== undefined) {
      this.#bytes -= packet.bytes;
      packet.deliver();
      this.#wake();
    }
    const next = this.#packets[0];
    this.#isDelivering = next !== undefined;
    if (next !== undefined) this.#scheduler.at(next.arrivesAtMs, this.#deliverNext);
  };

  #wake(): void {
    if (this.#waiting.length === 0) return;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
