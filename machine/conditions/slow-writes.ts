/** Decides from the watch's own writes whether a disk is slow. Pure. */

/** A busy disk takes this long now and then, but not again and again. */
const slowMs = 1_000;
/** A longer write is a stall, which has its own condition, or the whole machine has stood still. */
const countedMsMax = 10_000;
/** A disk that is slow for three quarters of the time has this excess after a minute. */
const slowForMs = 30_000;
/** The pause between writes while a disk is suspected. Rare writes would miss stalls that come in bursts. */
export const suspectPeriodMs = 250;

export class SlowWrites {
  /** The time of slow writes, less that of quick ones. */
  #excessMs = 0;
  #isSlow = false;

  /** Lasts until quick writes have made up for the slow ones. */
  get isSlow(): boolean {
    return this.#isSlow;
  }

  get isSuspected(): boolean {
    return this.#excessMs > 0;
  }

  note(durationMs: number): void {
    const addedMs =
      durationMs < slowMs ? -(durationMs + suspectPeriodMs) : Math.min(durationMs, countedMsMax);
    this.#excessMs = Math.max(0, Math.min(slowForMs, this.#excessMs + addedMs));
    this.#isSlow = this.#isSlow ? this.isSuspected : this.#excessMs === slowForMs;
  }
}
