/**
 * Checks the health of running standalone containers. The result is only displayed: an unhealthy
 * container is not restarted.
 */
import { AssertionError } from '#lib/assert';
import { type Clock, sleep } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import type { HealthReport } from '../../runtime/health-report.ts';
import type { ContainerInfo, Runtime } from '../../runtime/types.ts';
import type { VolumeGate } from '../../volumes/gate.ts';
import { afterReport, type HealthCheck, healthChange, healthCheckOf } from '../health.ts';
import { type ProberDeps, probeUntilChange } from '../prober.ts';

const probesMax = 4;
const retryMs = 1_000;

export interface HealthWatchDeps {
  readonly runtime: Pick<Runtime, 'containers' | 'emit'>;
  readonly volumes: { readonly gate: Pick<VolumeGate, 'probe'> };
  readonly clock: Clock;
  readonly log: Logger;
}

interface Watched {
  readonly abort: AbortController;
  report: HealthReport;
}

export class HealthWatch {
  readonly #deps: HealthWatchDeps;
  readonly #watched = new Map<string, Watched>();
  readonly #probes: Limiter;

  constructor(deps: HealthWatchDeps) {
    this.#deps = deps;
    this.#probes = new Limiter(probesMax, deps.clock);
  }

  report(id: string): HealthReport | undefined {
    return this.#watched.get(id)?.report;
  }

  /** Does nothing if the container is already watched or has no health check. */
  begin({ id, request }: Pick<ContainerInfo, 'id' | 'request'>): void {
    const check = healthCheckOf(request.healthcheck);
    if (check === undefined || this.#watched.has(id)) return;
    const report: HealthReport = { status: 'starting', failures: 0, probes: [] };
    const watched = { abort: new AbortController(), report };
    this.#watched.set(id, watched);
    this.#run(id, check, watched).catch((error: unknown) => {
      if (watched.abort.signal.aborted) return;
      if (error instanceof AssertionError) throw error;
      // The runtime was away, the disk was full or the container is gone. The next `begin` starts
      // again.
      this.#deps.log.debug('health checks stopped', { id, err: explain(error) });
      if (this.#watched.get(id) === watched) this.#watched.delete(id);
    });
  }

  end(id: string): void {
    this.#watched.get(id)?.abort.abort();
    this.#watched.delete(id);
  }

  stop(): void {
    for (const id of [...this.#watched.keys()]) this.end(id);
  }

  async #run(id: string, check: HealthCheck, watched: Watched): Promise<void> {
    const { signal } = watched.abort;
    let isStarting = true;
    for (;;) {
      try {
        const outcome = await probeUntilChange(
          check,
          isStarting,
          this.#proberDeps(id, watched),
          signal,
        );
        isStarting = outcome.kind === 'unhealthy';
      } catch (error) {
        // The container is paused or the runtime is away: the report stays until the next check.
        if (!isShoalError(error, 'unavailable')) throw error;
        await sleep(this.#deps.clock, retryMs, signal);
      }
    }
  }

  #proberDeps(id: string, watched: Watched): ProberDeps {
    const { clock, runtime, volumes } = this.#deps;
    return {
      clock,
      limiter: this.#probes,
      exec: (command, timeoutMs) => runtime.containers.exec(id, command, timeoutMs),
      connect: (port, signal) => runtime.containers.connect(id, port, signal),
      outsideFreezes: (probe, signal) => volumes.gate.probe(id, probe, signal),
      onProbe: (state, probe) => {
        // An unhealthy container stays unhealthy until a check succeeds.
        const isStill = state.status === 'starting' && watched.report.status === 'unhealthy';
        const shown = isStill ? { ...state, status: 'unhealthy' as const } : state;
        const before = watched.report;
        watched.report = afterReport(before, shown, probe);
        const status = healthChange(before, watched.report);
        if (status !== undefined) runtime.emit({ kind: 'health', id, status });
      },
    };
  }
}
