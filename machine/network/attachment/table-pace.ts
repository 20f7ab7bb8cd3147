/**
 * Decides when changed tables are written to the kernel. Each write takes processor time on every
 * node of the network, so in a burst many changes share one. Two changes do not wait: a service or a
 * route gets its first ready task, which users expect to answer, or a task begins to drain, which its
 * node stops only after all nodes have applied that.
 */
import type { Clock } from '#lib/clock';
import { Pacer } from '#lib/pacer';
import { servedServices } from '#model/network/served-services';
import { EndpointState, type NetworkTable, type TableEndpoint } from '#proto/gen/shoal';
import { EndpointGroups } from '../rows/groups.ts';

/** Some changes are written at once. In a long burst, writes take a twentieth of the time. */
const pace = { share: 0.05, burstMs: 100, pauseMsMax: 500 };

function urgentIdsOf(endpoint: TableEndpoint): string[] {
  const isDraining = endpoint.state === EndpointState.ENDPOINT_DRAINING;
  return isDraining ? [endpoint.taskId] : [...servedServices([endpoint])];
}

export class TablePace {
  readonly #pacer: Pacer;
  /** By network id: the ids of draining tasks and of services that can be reached. */
  readonly #known = new Map<string, EndpointGroups>();

  constructor(clock: Clock) {
    this.#pacer = new Pacer(pace, clock);
  }

  /** Call for each changed network; `table` is undefined if it is gone. */
  changed(networkId: string, table: NetworkTable | undefined): void {
    if (table === undefined) {
      this.#known.delete(networkId);
      return;
    }
    const known = this.#known.get(networkId) ?? new EndpointGroups(urgentIdsOf);
    this.#known.set(networkId, known);
    if (known.follow(table).added.length > 0) this.#pacer.hurry();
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
