/**
 * Tasks of this node that the managers' tables show as healthy although they are not: their
 * containers started again after a reboot. This node does not wait for the managers to correct the
 * tables, because they may be unreachable.
 */

import { changeTable, diffTables, headOfTable } from '#model/network/table-rows';
import { EndpointState, type NetworkTable, type TableEndpoint } from '#proto/gen/shoal';

export class UnhealthyTasks {
  readonly #ids = new Set<string>();
  /** The last table of each network, as the managers sent it and as it was corrected. */
  readonly #corrected = new Map<string, { sent: NetworkTable; shown: NetworkTable }>();

  get ids(): readonly string[] {
    return [...this.#ids];
  }

  /** Returns whether this changes anything. */
  set(taskId: string, isHealthy: boolean): boolean {
    const isListed = this.#ids.has(taskId);
    if (isListed === !isHealthy) return false;
    if (isHealthy) this.#ids.delete(taskId);
    else this.#ids.add(taskId);
    this.#corrected.clear();
    return true;
  }

  /** Returns the table in which these tasks get no new connections. */
  correct(table: NetworkTable): NetworkTable {
    if (this.#ids.size === 0) return table;
    const last = this.#corrected.get(table.networkId);
    if (last?.sent === table) return last.shown;
    // The result derives from the previous one, so that comparing the two stays cheap.
    const changes = diffTables(last?.sent, table).endpoints;
    const setEndpoints = changes.flatMap(({ now }) => (now === undefined ? [] : this.#shown(now)));
    const removedEndpoints = changes.filter(({ now }) => now === undefined).map(({ key }) => key);
    const before = last?.shown ?? headOfTable(table);
    const { endpoints } = changeTable(before, { setEndpoints, removedEndpoints });
    const shown = { ...table, endpoints };
    this.#corrected.set(table.networkId, { sent: table, shown });
    return shown;
  }

  #shown(endpoint: TableEndpoint): TableEndpoint {
    const { ENDPOINT_READY, ENDPOINT_STANDBY, ENDPOINT_STARTING } = EndpointState;
    const isHealthy = endpoint.state === ENDPOINT_READY || endpoint.state === ENDPOINT_STANDBY;
    const isWrong = isHealthy && this.#ids.has(endpoint.taskId);
    return isWrong ? { ...endpoint, state: ENDPOINT_STARTING } : endpoint;
  }
}
