/**
 * Probes the node's network until every probe has answered. A probe that timed out has found
 * nothing: an overloaded machine must not lose features for as long as its daemon runs.
 */
import { type Clock, pause } from '#lib/clock';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { unchecked } from '#model/node/conditions';
import { isKernelCode, kernelFeatures } from '#model/reasons/kernel-features';
import type { Lack, LackCode } from '#model/reasons/lacks';
import type { NodeFinding } from '#proto/gen/swarm';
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
 * The start waits this long for a feature that the networks can take up later only by a restart.
 * A lack of memory fails all attempts within milliseconds, and may end a moment afterwards.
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
  warnings: readonly Lack[] = [];
  /** Set once a later attempt has found a feature that the result of `start` lacks. */
  improved: ProbeReport | undefined;

  constructor(options: NamespaceOptions & { readonly execRoot: string }, deps: NodeProbeDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Resolves to the features that the networks can use. Skips probes that passed since the boot.
   * With `known`, which is `improved` of an earlier probe, it resolves to that and does not wait.
   */
  async start(known?: ProbeReport): Promise<ProbeReport> {
    const endMs = this.#deps.clock.monotonic() + patienceMs;
    const stamp = await stampOf(this.#deps);
    const cache = await BootCache.open(this.#deps.disk, this.#options.execRoot, stamp);
    const report = known ?? (await this.#attemptUntil(endMs, cache));
    this.warnings = report.warnings;
    if (!isFinal(report) && !this.#stop.signal.aborted) this.#repeat(cache, report);
    return report;
  }

  /** What a probe that has timed out may have missed. */
  get unchecked(): readonly NodeFinding[] {
    if (!this.warnings.some(({ code }) => code === 'probe-timeout')) return [];
    const ofKernel = Object.keys(kernelFeatures).filter(isKernelCode);
    const codes: LackCode[] = [...ofKernel, 'no-namespaces', 'firewall-drops', 'firewall-unread'];
    return codes.map((code) => unchecked(code));
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#repeats?.stop();
  }

  async #attemptUntil(endMs: number, cache: BootCache): Promise<ProbeReport> {
    const { clock } = this.#deps;
    const { signal } = this.#stop;
    let report = await this.#attempt(cache);
    for (let attempt = 1; attempt < attemptsMax && report.unanswered.length > 0; attempt++) {
      report = await this.#attempt(cache);
    }
    while (mayHideFeature(report) && clock.monotonic() < endMs) {
      await pause(clock, retryMs, signal);
      if (signal.aborted) break;
      report = await this.#attempt(cache);
    }
    return report;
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
        this.improved = improve(this.improved ?? inUse, report) ?? this.improved;
        isDone = isFinal(report);
      }
      return clock.now() + repeatPeriodMs;
    };
    this.#repeats = new ReconcileLoop({ ...this.#deps, round });
    this.#repeats.start();
  }
}

/**
 * Whether the probes need not be repeated. A firewall may stop dropping packets: the operator
 * corrects it, or a Docker Engine was writing its rules at that moment.
 */
function isFinal({ unanswered, warnings }: ProbeReport): boolean {
  return unanswered.length === 0 && !warnings.some(({ code }) => code === 'firewall-drops');
}

/**
 * `found` with the features of `known` added; undefined if `found` has none that `known` lacks.
 * Features are only added, so a check that answers only now and then causes one restart at most.
 */
function improve(known: ProbeReport, found: ProbeReport): ProbeReport | undefined {
  const isBetter =
    (found.hasIpv6 && !known.hasIpv6) ||
    (found.hasEgressHook && !known.hasEgressHook) ||
    (found.wireguard.kind !== 'none' && known.wireguard.kind === 'none');
  if (!isBetter) return undefined;
  return {
    ...found,
    hasIpv6: found.hasIpv6 || known.hasIpv6,
    hasEgressHook: found.hasEgressHook || known.hasEgressHook,
    wireguard: known.wireguard.kind === 'none' ? found.wireguard : known.wireguard,
  };
}
