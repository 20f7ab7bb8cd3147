/**
 * The places where the daemon measures how long an operation takes. As with a diagnostics channel
 * of Node.js, a probe does nothing without a subscriber, and the measured code does not depend on
 * one. `services/daemon/metrics` subscribes.
 */
import type { Clock } from '../clock.ts';

/** The values must come from a small, fixed set: each combination becomes a time series. */
type Labels<L extends string> = Readonly<Record<L, string>>;
type Subscriber<L extends string> = (durationMs: number, labels: Labels<L>) => void;
export type EndTiming<L extends string> = (labels: Labels<L>) => void;

export class Probe<L extends string = never> {
  readonly labelNames: readonly L[];
  readonly #subscribers = new Set<Subscriber<L>>();

  constructor(...labelNames: readonly L[]) {
    this.labelNames = labelNames;
  }

  /** Returns the function that ends the measurement, or undefined without a subscriber. */
  start(clock: Pick<Clock, 'monotonic'>): EndTiming<L> | undefined {
    if (this.#subscribers.size === 0) return undefined;
    const startMs = clock.monotonic();
    return (labels) => {
      const durationMs = clock.monotonic() - startMs;
      for (const subscriber of this.#subscribers) subscriber(durationMs, labels);
    };
  }

  /** Returns a function that unsubscribes. */
  subscribe(subscriber: Subscriber<L>): () => void {
    this.#subscribers.add(subscriber);
    return () => this.#subscribers.delete(subscriber);
  }
}

export const probes = {
  apiRequest: new Probe('method', 'route', 'code'),
  rpcCall: new Probe('method', 'code'),
  raftProposal: new Probe('result'),
  walWrite: new Probe(),
  schedulerRound: new Probe(),
} as const;
