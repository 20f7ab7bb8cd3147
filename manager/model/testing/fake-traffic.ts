/** A `TrafficSource` whose counts a test adds. */
import type { Clock } from '#lib/clock';
import { followedBy, noCounts } from '#model/edge/traffic-counts';
import type { TrafficSource, TrafficTotal } from '../traffic.ts';
import { readingOf } from '../traffic-growth.ts';

const recentMs = 60_000;
const nothing = { route: 'shop.test', revision: 1, isCanary: false, ...noCounts };

interface Report {
  readonly serviceId: string;
  readonly atMs: number;
  readonly counts: TrafficTotal;
}

export class FakeTraffic implements TrafficSource {
  silent: readonly string[] = [];
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #reports: Report[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startMs = clock.monotonic();
  }

  add(serviceId: string, counts: Partial<TrafficTotal>): void {
    this.#reports.push({
      serviceId,
      atMs: this.#clock.monotonic(),
      counts: { ...nothing, ...counts },
    });
  }

  totalsOf(serviceId: string): TrafficTotal[] {
    return this.#since(serviceId, this.#startMs);
  }

  recentOf(serviceId: string): ReturnType<TrafficSource['recentOf']> {
    const nowMs = this.#clock.monotonic();
    const periodMs = Math.min(recentMs, nowMs - this.#startMs);
    return { periodMs, totals: this.#since(serviceId, nowMs - periodMs) };
  }

  silentNodes(): readonly string[] {
    return this.silent;
  }

  #since(id: string, fromMs: number): TrafficTotal[] {
    const totals = new Map<string, TrafficTotal>();
    for (const { serviceId, atMs, counts } of this.#reports) {
      if (serviceId !== id || atMs < fromMs) continue;
      const [key = ''] = readingOf([counts]).keys();
      totals.set(key, { ...counts, ...followedBy(totals.get(key) ?? noCounts, counts) });
    }
    return [...totals.values()];
  }
}
