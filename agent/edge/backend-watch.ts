/**
 * Finds the tasks that take requests and do not serve them. Traffic only raises a suspicion, because
 * long polls look the same; a probe decides. A task that serves its clients is never probed.
 */

import type { Clock } from '#lib/clock';
import type {
  BackendTraffic,
  EdgeProxy,
  EdgeRoute,
  ProbeResult,
  ProbeTarget,
} from '#machine/edge/types';
import { isFallback } from '#model/edge/fallback';
import { sumOf, type TrafficCounts } from '#model/edge/traffic-counts';
import { routeKey } from '#model/settings/types/route';
import { type BackendFault, BackendFaultKind } from '#proto/gen/shoal';

const { SILENT, TLS } = BackendFaultKind;

/** One look may meet a request that has just arrived. */
const unansweredLooksMin = 2;
/** A task is probed at most this often, unless it is silent. */
export const probePauseMs = 10_000;
const probesMax = 32;

interface Backend {
  readonly taskId: string;
  readonly target: Omit<ProbeTarget, 'isPlain'>;
  /** Whether it has answered in plain HTTP. */
  isPlain: boolean;
  /** The looks since its last good answer that found a request without an answer. */
  unansweredLooks: number;
  hasRefused: boolean;
  fault: BackendFaultKind | undefined;
  /** On the monotonic clock. Infinite during a probe. */
  probeAtMs: number;
}

export interface BackendWatchDeps {
  readonly clock: Clock;
  readonly proxy: Pick<EdgeProxy, 'probe'>;
  /** Called when `faults` has changed. */
  onChange(): void;
}

export class BackendWatch {
  readonly #deps: BackendWatchDeps;
  /** By task and port. */
  #backends = new Map<string, Backend>();
  /** By task and route. Routes with the same port share their backends. */
  #byRoute = new Map<string, Backend>();
  #probes = 0;

  constructor(deps: BackendWatchDeps) {
    this.#deps = deps;
  }

  get faults(): BackendFault[] {
    return [...this.#backends.values()].flatMap(({ taskId, target: { port }, fault: kind }) =>
      kind === undefined ? [] : { taskId, port, kind },
    );
  }

  /** Call this with the routes that the proxy gets. */
  follow(routes: readonly EdgeRoute[]): void {
    const before = this.#backends;
    [this.#backends, this.#byRoute] = [new Map(), new Map()];
    // The fallback expects the PROXY protocol, and watches its own sites.
    for (const route of routes.filter((one) => !isFallback(one))) {
      const { host, isH2c, options: { isTls = false } = {} } = route;
      for (const { taskId, address, port, source } of route.backends) {
        const key = `${taskId} ${address} ${port} ${source} ${isH2c} ${isTls}`;
        const backend = this.#backends.get(key) ??
          before.get(key) ?? {
            ...{ taskId, target: { host, isH2c, isTls, address, port, source }, fault: undefined },
            ...{ isPlain: false, unansweredLooks: 0, hasRefused: false, probeAtMs: 0 },
          };
        this.#backends.set(key, backend);
        this.#byRoute.set(`${taskId} ${routeKey(route)}`, backend);
      }
    }
  }

  /** Takes the traffic since the last look, and starts the probes that are due. */
  look(traffic: readonly BackendTraffic[]): void {
    const counts = new Map<Backend, TrafficCounts>();
    for (const entry of traffic) {
      const backend = this.#byRoute.get(`${entry.taskId} ${entry.route}`);
      const other = backend && counts.get(backend);
      if (backend !== undefined) counts.set(backend, other ? sumOf([other, entry]) : entry);
    }
    for (const [backend, sum] of counts) this.#count(backend, sum);
    const nowMs = this.#deps.clock.monotonic();
    const due = [...this.#backends.values()].filter((it) => nowMs >= it.probeAtMs && isSuspect(it));
    due.sort((a, b) => a.probeAtMs - b.probeAtMs);
    for (const backend of due.slice(0, probesMax - this.#probes)) void this.#probe(backend);
  }

  #count(backend: Backend, counts: TrafficCounts): void {
    const { requests, errors, clientErrors, abandoned, waiting } = counts;
    backend.hasRefused ||= requests > 0;
    if (requests > errors + clientErrors) {
      backend.isPlain = true;
      backend.unansweredLooks = 0;
      this.#setFault(backend, undefined);
    } else if (abandoned + waiting > 0) backend.unansweredLooks += 1;
  }

  async #probe(backend: Backend): Promise<void> {
    const { clock, proxy } = this.#deps;
    backend.probeAtMs = Number.POSITIVE_INFINITY;
    this.#probes += 1;
    const result = await proxy.probe({ ...backend.target, isPlain: backend.isPlain });
    this.#probes -= 1;
    // A task that has served a client meanwhile is only busy.
    const fault = isSuspect(backend) ? faultAfter(result, backend.fault) : undefined;
    backend.probeAtMs = clock.monotonic() + (fault === SILENT ? 0 : probePauseMs);
    backend.isPlain ||= result === 'answers';
    backend.unansweredLooks = 0;
    backend.hasRefused = false;
    this.#setFault(backend, fault);
  }

  #setFault(backend: Backend, fault: BackendFaultKind | undefined): void {
    if (fault === backend.fault) return;
    backend.fault = fault;
    this.#deps.onChange();
  }
}

function isSuspect({ fault, unansweredLooks, hasRefused, isPlain }: Backend): boolean {
  return fault !== undefined || unansweredLooks >= unansweredLooksMin || (hasRefused && !isPlain);
}

/** A stopped program becomes unreachable when its queue of connections is full. */
function faultAfter(
  result: ProbeResult,
  before: BackendFaultKind | undefined,
): BackendFaultKind | undefined {
  return { answers: undefined, silent: SILENT, tls: TLS, unreachable: before }[result];
}
