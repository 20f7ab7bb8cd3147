/** Measures how many requests per second the routes of a service get. */

import { msPerSecond } from '#lib/time-units';
import type { TrafficSource } from '#manager/model/traffic';
import { growthOf, readingOf, type TrafficReading } from '#manager/model/traffic-growth';
import { endedOf, sumOf } from '#model/edge/traffic-counts';

/**
 * Nodes report every 2 s, so a window can have one report too many or too few. In one of this length
 * that stays within the tolerance of the damping.
 */
export const windowMs = 20_000;
/** Timers are late by different amounts. */
const slackMs = 1_000;

interface Count {
  readonly atMs: number;
  /** Since the first measurement. */
  readonly requests: number;
}

export class RequestMeter {
  readonly #serviceId: string;
  readonly #traffic: TrafficSource;
  #reading: TrafficReading = new Map();
  /** Oldest first. Only the first is older than the window. */
  readonly #counts: Count[] = [];

  constructor(serviceId: string, traffic: TrafficSource) {
    this.#serviceId = serviceId;
    this.#traffic = traffic;
  }

  /**
   * Counts requests as they arrive, because an overloaded service answers few. Includes those that
   * found no task. Undefined if this leader has not counted for long enough. `nowMs` is monotonic.
   */
  perSecond(nowMs: number): number | undefined {
    const counts = this.#counts;
    const reading = readingOf(this.#traffic.totalsOf(this.#serviceId));
    const growth = sumOf(growthOf(this.#reading, reading));
    const arrived = endedOf(growth) + growth.waiting - sumOf([...this.#reading.values()]).waiting;
    const requests = (counts.at(-1)?.requests ?? 0) + Math.max(0, arrived);
    this.#reading = reading;
    counts.push({ atMs: nowMs, requests });
    const isOld = (count: Count | undefined): count is Count =>
      count !== undefined && nowMs - count.atMs >= windowMs - slackMs;
    while (isOld(counts[1])) counts.shift();
    const [first] = counts;
    if (isOld(first)) return ((requests - first.requests) * msPerSecond) / (nowMs - first.atMs);
    const { periodMs, totals } = this.#traffic.recentOf(this.#serviceId);
    return periodMs < windowMs ? undefined : (endedOf(sumOf(totals)) * msPerSecond) / periodMs;
  }
}
