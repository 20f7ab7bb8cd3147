/**
 * Probes the node's network until every probe has answered. A probe that timed out has found
 * nothing: an overloaded machine must not lose features for as long as its daemon runs.
 */
import { type Clock, pause } from '#lib/clock';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { NamespaceOptions } from '../names.ts';
import { BootCache } from './boot-cache.ts';
import {
  mayHideFeature,
  type ProbeDeps,
  type ProbeReport,
  probeNetwork,
  stampOf,
} from './probe.ts';

/** Attempts before the networks start with what is known. */
export const attemptsMax = 3;
/**
 * The start waits this long for a feature that the networks could not take up later. A lack of
 * memory fails all attempts within milliseconds, and may end a moment afterwards.
 */
export const patienceMs = 10_000;
const retryMs = 1_000;
/** Time between the further attempts. */
export const repeatPeriodMs = 60_000;

export interface NodeProbeDeps extends ProbeDeps {
  readonly clock: Clock;
  readonly log: Logger;
}

export class NodeProbe {
  readonly #options: NamespaceOptions & { readonly execRoot: string };
  readonly #deps: NodeProbeDeps;
  #repeats: ReconcileLoop | undefined;
  readonly #stop = new AbortController();
  /** For `docker info`: what is missing or could not be checked yet, and firewalls. */
  warnings: readonly string[] = [];

  constructor(options: NamespaceOptions & { readonly execRoot: string }, deps: NodeProbeDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Resolves to the features that the networks can use. Skips probes that passed since the boot. */
  async start(): Promise<ProbeReport> {
    const { clock } = this.#deps;
    const { signal } = this.#stop;
    const endMs = clock.monotonic() + patienceMs;
    const stamp = await stampOf(this.#deps);
    const cache = await BootCache.open(this.#deps.disk, this.#options.execRoot, stamp);
    let report = await this.#attempt(cache);
    for (let attempt = 1; attempt < attemptsMax && report.unanswered.length > 0; attempt++) {
      report = await this.#attempt(cache);
    }
    while (mayHideFeature(report) && clock.monotonic() < endMs) {
      await pause(clock, retryMs, signal);
      if (signal.aborted) break;
      report = await this.#attempt(cache);
    }
    if (report.unanswered.length > 0 && !signal.aborted) this.#repeat(cache, report);
    return report;
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#repeats?.stop();
  }

  async #attempt(cache: BootCache): Promise<ProbeReport> {
    const report = await probeNetwork(this.#options, this.#deps, cache.passed);
    await cache.save();
    this.warnings = report.warnings;
    const { unanswered: features } = report;
    if (features.length > 0) {
      this.#deps.log.warn('checks of the kernel timed out and are repeated', { features });
    }
    return report;
  }

  #repeat(cache: BootCache, inUse: ProbeReport): void {
    const { clock } = this.#deps;
    let isDone = false;
    const round = async (): Promise<number> => {
      if (!isDone) {
        const report = await this.#attempt(cache);
        this.warnings = [...report.warnings, ...describeUnused(inUse, report)];
        isDone = report.unanswered.length === 0;
      }
      return clock.now() + repeatPeriodMs;
    };
    this.#repeats = new ReconcileLoop({ ...this.#deps, round });
    this.#repeats.start();
  }
}

/** The features that were found after the networks had started without them. */
function describeUnused(inUse: ProbeReport, found: ProbeReport): string[] {
  const features = [
    ...(found.hasIpv6 && !inUse.hasIpv6 ? ['IPv6'] : []),
    ...(found.wireguard.kind !== 'none' && inUse.wireguard.kind === 'none' ? ['WireGuard'] : []),
  ];
  return features.map(
    (feature) =>
      `The check of ${feature} passed only after shoald had started: restart it to use ${feature}`,
  );
}
