/**
 * Translates stored times to the wall clock as it is now. A stored time comes from the clock of its
 * writer, which may have been wrong, and this manager's clock may be set at any moment.
 *
 * The timeline fixes each time on the monotonic clock when it first sees it, and takes a time in the
 * future as that moment. So a delay ends after its length, whatever the wall clock does meanwhile.
 */
import { WallClock } from '#lib/wall-clock';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import type { Timestamp } from '#proto/gen/google';

/** Call `now` first: translated times can be compared with its latest result. */
export class Timeline extends WallClock {
  /** Monotonic times. Stored objects are immutable, and their next version shares their times. */
  readonly #seen = new WeakMap<Timestamp, number>();
  /** The last time that the clock was set: what it would have shown then, and by how much. */
  #step = { fromMs: Number.NEGATIVE_INFINITY, sizeMs: 0 };

  override now(): number {
    const { offsetMs } = this;
    const nowMs = super.now();
    const sizeMs = this.offsetMs - offsetMs;
    if (sizeMs !== 0) this.#step = { fromMs: nowMs - sizeMs, sizeMs };
    return nowMs;
  }

  /** Fixes a time that was not seen before. It happened at `atMs`, or now if that is earlier. */
  note(time: Timestamp | undefined, atMs = msOfTimestamp(time)): void {
    if (time === undefined || this.#seen.has(time)) return;
    const nowMs = this.now();
    // The clock may have been set forward between a transaction and its commit.
    const { fromMs, sizeMs } = this.#step;
    const skippedMs = atMs <= fromMs ? Math.max(0, sizeMs) : 0;
    const pastMs = Math.min(atMs + skippedMs, nowMs);
    this.#seen.set(time, pastMs - this.offsetMs);
  }

  /** When it happened, on the present wall clock. An absent time is 0. */
  msOf(time: Timestamp | undefined): number {
    if (time === undefined) return 0;
    this.note(time);
    return (this.#seen.get(time) ?? 0) + this.offsetMs;
  }

  /** Like `msOf`. Returns the same object if the time is right. */
  translate(time: Timestamp | undefined): Timestamp | undefined {
    const ms = this.msOf(time);
    return Math.abs(ms - msOfTimestamp(time)) < 1 ? time : timestampOfMs(ms);
  }

  /** The present moment, as a time for `msOf`. */
  mark(): Timestamp {
    const time = timestampOfMs(this.now());
    this.note(time);
    return time;
  }
}
