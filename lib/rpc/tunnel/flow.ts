/**
 * The flow control at each end of a tunnel. A sender waits while the receiver has a number of
 * messages that it has not taken. The memory for a call is therefore limited, although both ends
 * read the stream all the time, so that they notice at once when the call ends.
 */
import { ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { Wakeup } from '#lib/signal';
import { type Frame, frameOf } from './frame.ts';

/** Part of the protocol: both ends must have the same limit. */
export const aheadMax = 16;
/** One frame reports several taken messages; the sender still never waits for a fast receiver. */
const reportTaken = aheadMax / 2;

interface Outgoing {
  readonly frame: Frame;
  readonly onSent: () => void;
}

export class Flow {
  readonly #deliver: (frame: Frame) => void;
  readonly #wakeup = new Wakeup();
  readonly #outgoing: Outgoing[] = [];
  /** Frames for the flow control itself, which never wait for the receiver. */
  readonly #urgent: Frame[] = [];
  readonly #incoming: Frame[] = [];
  #isReading = false;
  /** Messages that the other end has memory for. */
  #credit = aheadMax;
  #taken = 0;
  #isSending = true;
  #received = 0;

  /** `deliver` gets one frame for each `startRead`. */
  constructor(deliver: (frame: Frame) => void) {
    this.#deliver = deliver;
  }

  /** The number of frames that have arrived. */
  get received(): number {
    return this.#received;
  }

  /** Makes the other end send a frame at once. */
  ping(): void {
    this.#postUrgent(frameOf({ ping: true }));
  }

  /** Queues a frame; `onSent` is called once the stream accepts another one. */
  post(frame: Frame, onSent: () => void = () => undefined): void {
    if (frame.message !== undefined) countSpentBuffer(frame.message);
    this.#outgoing.push({ frame, onSent });
    if (this.#isSending) this.#wakeup.signal();
    else this.#discard();
  }

  /** Asks for the next frame. */
  startRead(): void {
    this.#isReading = true;
    this.#hand();
  }

  /** Call for each frame from the stream. Throws if the other end ignores the limit. */
  receive(frame: Frame): void {
    this.#received++;
    if (frame.message !== undefined) countSpentBuffer(frame.message);
    if (frame.ping) this.#postUrgent(frameOf({}));
    if (frame.taken > 0) {
      this.#credit = Math.min(aheadMax, this.#credit + frame.taken);
      this.#wakeup.signal();
    }
    if (frame.message === undefined && !frame.end && frame.status === undefined) return;
    // One more for the end.
    if (this.#incoming.length > aheadMax) {
      throw new ShoalError('resource_exhausted', `more than ${aheadMax} messages were not taken`);
    }
    this.#incoming.push(frame);
    this.#hand();
  }

  /** The frames to send, in order. Ends after `stopSending`, or when `signal` aborts. */
  async *frames(signal: AbortSignal): AsyncGenerator<Frame> {
    while (this.#isSending && !signal.aborted) {
      const urgent = this.#urgent.shift();
      const next = urgent === undefined ? this.#nextToSend() : undefined;
      if (urgent !== undefined) {
        yield urgent;
      } else if (next !== undefined) {
        yield next.frame;
        next.onSent();
      } else {
        await this.#wakeup.wait(signal);
      }
    }
  }

  /** The other end takes no more frames: drops those that wait and later ones. */
  stopSending(): void {
    this.#isSending = false;
    this.#discard();
    this.#wakeup.signal();
  }

  #postUrgent(frame: Frame): void {
    this.#urgent.push(frame);
    this.#wakeup.signal();
  }

  #discard(): void {
    for (const { onSent } of this.#outgoing.splice(0)) onSent();
  }

  #nextToSend(): Outgoing | undefined {
    if (this.#outgoing[0]?.frame.message !== undefined) {
      if (this.#credit === 0) return undefined;
      this.#credit--;
    }
    return this.#outgoing.shift();
  }

  #hand(): void {
    if (!this.#isReading) return;
    const frame = this.#incoming.shift();
    if (frame === undefined) return;
    this.#isReading = false;
    if (frame.message !== undefined && ++this.#taken === reportTaken) {
      this.#postUrgent(frameOf({ taken: this.#taken }));
      this.#taken = 0;
    }
    this.#deliver(frame);
  }
}
