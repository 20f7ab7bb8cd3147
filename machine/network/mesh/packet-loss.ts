/**
 * Finds the paths that lose packets, by the gaps in the answers to the tunnel's probes. An outage of
 * any length is a single gap. It needs no probes and no timer of its own.
 */
import type { Clock } from '#lib/clock';

export const lossWindowMs = 60_000;
/** With a probe each second, a loss of 20% causes so many in half a minute, and one of 1% hardly ever. */
const gapsMin = 5;

interface Gaps {
  /** On the monotonic clock, within one window. */
  readonly timesMs: readonly number[];
  /** Stays set until a whole window has had no gap. */
  readonly isLossy: boolean;
}

export class PacketLoss {
  readonly #clock: Clock;
  readonly #startedMs: number;
  /** By node id. */
  readonly #gaps = new Map<string, Gaps>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedMs = clock.monotonic();
  }

  /** False while this daemon is too new to have noticed a loss. */
  get hasMeasured(): boolean {
    return this.#clock.monotonic() - this.#startedMs >= lossWindowMs;
  }

  /** Call this when a node answers after probes that were lost. */
  noteGap(nodeId: string): void {
    const timesMs = [...this.#recentOf(nodeId), this.#clock.monotonic()];
    const isLossy = this.isLossy(nodeId) || timesMs.length >= gapsMin;
    this.#gaps.set(nodeId, { timesMs, isLossy });
  }

  forget(nodeId: string): void {
    this.#gaps.delete(nodeId);
  }

  isLossy(nodeId: string): boolean {
    return this.#gaps.get(nodeId)?.isLossy === true && this.#recentOf(nodeId).length > 0;
  }

  #recentOf(nodeId: string): number[] {
    const fromMs = this.#clock.monotonic() - lossWindowMs;
    return this.#gaps.get(nodeId)?.timesMs.filter((atMs) => atMs > fromMs) ?? [];
  }
}
