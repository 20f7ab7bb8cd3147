/**
 * Tasks of this node that the managers' tables show as healthy although they are not: their
 * containers started again after a reboot. This node does not wait for the managers to correct the
 * tables, because they may be unreachable.
 */
import type { NetworkTable } from '#proto/gen/shoal';
import { EndpointState } from '#proto/gen/shoal';

export class UnhealthyTasks {
  readonly #ids = new Set<string>();
  #corrected = new WeakMap<NetworkTable, NetworkTable>();

  get ids(): readonly string[] {
    return [...this.#ids];
  }

  /** Returns whether this changes anything. */
  set(taskId: string, isHealthy: boolean): boolean {
    const isListed = this.#ids.has(taskId);
    if (isListed === !isHealthy) return false;
    if (isHealthy) this.#ids.delete(taskId);
    else this.#ids.add(taskId);
    this.#corrected = new WeakMap();
    return true;
  }

  /** Returns the table in which these tasks get no new connections. */
  correct(table: NetworkTable): NetworkTable {
    if (this.#ids.size === 0) return table;
    const known = this.#corrected.get(table);
    if (known !== undefined) return known;
    const { ENDPOINT_READY, ENDPOINT_STANDBY, ENDPOINT_STARTING } = EndpointState;
    const endpoints = table.endpoints.map((endpoint) =>
      (endpoint.state === ENDPOINT_READY || endpoint.state === ENDPOINT_STANDBY) &&
      this.#ids.has(endpoint.taskId)
        ? { ...endpoint, state: ENDPOINT_STARTING }
        : endpoint,
    );
    const corrected = { ...table, endpoints };
    this.#corrected.set(table, corrected);
    return corrected;
  }
}
