/**
 * Decides when changed tables are written to the kernel. Each write takes processor time on every
 * node of the network, so in a burst many changes share one. Two changes do not wait: a service or a
 * route gets its first ready task, which users expect to answer, or a task begins to drain, which its
 * node stops only after all nodes have applied that.
 */
import type { Clock } from '#lib/clock';
import { Pacer } from '#lib/pacer';
import { EndpointState, type NetworkTable } from '#proto/gen/shoal';
import { servedServices } from '#proto/model/mesh/served-services';

/**
 * On a quiet machine, a write takes 10 to 20 ms: some changes are written at once, then three per
 * second.
 */
const pace = { share: 0.05, burstMs: 100, pauseMsMax: 500 };

export class TablePace {
  readonly #pacer: Pacer;
  /** By network id: the ids of draining tasks and of services that can be reached. */
  readonly #known = new Map<string, ReadonlySet<string>>();

  constructor(clock: Clock) {
    this.#pacer = new Pacer(pace, clock);
  }

  /** Call for each changed network; `table` is undefined if it is gone. */
  changed(networkId: string, table: NetworkTable | undefined): void {
    const before = this.#known.get(networkId);
    const endpoints = table?.endpoints ?? [];
    const draining = endpoints.filter(({ state }) => state === EndpointState.ENDPOINT_DRAINING);
    const now = new Set([...servedServices(endpoints), ...draining.map(({ taskId }) => taskId)]);
    if (now.size === 0) this.#known.delete(networkId);
    else this.#known.set(networkId, now);
    if ([...now].some((id) => before?.has(id) !== true)) this.#pacer.hurry();
  }

  /** Call when a change must not wait. */
  hurry(): void {
    this.#pacer.hurry();
  }

  /** Runs `write` when its time has come. */
  async run(write: () => Promise<void>, signal: AbortSignal): Promise<void> {
    await this.#pacer.turn(signal);
    await this.#pacer.run(write);
  }
}
