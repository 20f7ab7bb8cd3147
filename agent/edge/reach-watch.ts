/**
 * Finds out that this node reaches no ready task, so that balancers should prefer other nodes.
 * Silent tunnels only raise the suspicion, because a firewall may drop nothing but their probes.
 * Connections to the tasks decide.
 */
import type { Clock } from '#lib/clock';
import type { EdgeProxy, ProbeTarget } from '#machine/edge/types';
import type { EdgePlan } from './plan.ts';

/**
 * If the only node with tasks dies, all others lose them at once. In this time the leader withdraws
 * those tasks, so that the balancer is not left without any node.
 */
const patienceMs = 15_000;

export interface ReachWatchDeps {
  readonly clock: Clock;
  readonly proxy: Pick<EdgeProxy, 'probe'>;
  /** Called when a probe has changed `isCutOff`. */
  onChange(): void;
}

interface Suspicion {
  /** Its beginning or the last connection, on the monotonic clock. */
  sinceMs: number;
  /** Chooses the next task, so one that answers is asked again. */
  failures: number;
  isProbing: boolean;
  isConfirmed: boolean;
}

export class ReachWatch {
  readonly #deps: ReachWatchDeps;
  #suspicion: Suspicion | undefined;
  #targets: readonly ProbeTarget[] = [];

  constructor(deps: ReachWatchDeps) {
    this.#deps = deps;
  }

  get isCutOff(): boolean {
    return this.#suspicion?.isConfirmed === true;
  }

  /** Call this with the plan that the proxy gets. */
  follow({ seemsCutOff, routes }: EdgePlan): void {
    if (!seemsCutOff) {
      this.#suspicion = undefined;
      return;
    }
    const sinceMs = this.#deps.clock.monotonic();
    this.#suspicion ??= { sinceMs, failures: 0, isProbing: false, isConfirmed: false };
    this.#targets = routes.flatMap(({ host, isH2c, options: { isTls = false } = {}, backends }) =>
      backends
        .filter(({ weight }) => weight > 0)
        .map((backend) => ({ ...backend, host, isH2c, isTls, isPlain: true })),
    );
  }

  /** Probes one task, if there is a suspicion. Never rejects. */
  async look(): Promise<void> {
    const suspicion = this.#suspicion;
    if (suspicion === undefined || suspicion.isProbing) return;
    const { clock, proxy } = this.#deps;
    const target = this.#targets[suspicion.failures % this.#targets.length];
    const startMs = clock.monotonic();
    suspicion.isProbing = true;
    const isReached = target !== undefined && (await proxy.probe(target)) !== 'unreachable';
    suspicion.isProbing = false;
    if (isReached) suspicion.sinceMs = startMs;
    else suspicion.failures += 1;
    const isConfirmed = startMs - suspicion.sinceMs >= patienceMs;
    if (isConfirmed === suspicion.isConfirmed) return;
    suspicion.isConfirmed = isConfirmed;
    this.#deps.onChange();
  }
}
