/**
 * The table of one network: its rows, its version, and the latest changes for the nodes' streams.
 * It is updated row by row, with the same result as building it from scratch.
 */

import { addCount } from '#lib/collections';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { servedServices } from '#model/network/served-services';
import type { TableRow } from '#model/network/table-digests';
import {
  NetworkTable,
  TableChange,
  type TableEndpoint,
  type TableNode,
  type TablePatch,
  type TableService,
} from '#proto/gen/shoal';
import type { Network } from '#proto/gen/swarm';
import { Buckets } from './buckets.ts';
import { ChangeLog } from './change-log.ts';
import { endpointOf, isGateway, isOnGateway, nodeOf, serviceOf } from './entries.ts';
import { type Head, headOf, Tunnels } from './head.ts';
import type { NodeReports } from './node-reports.ts';

/** The ids of rows that may have changed. */
export class StaleRows {
  readonly tasks = new Set<string>();
  readonly services = new Set<string>();
  readonly nodes = new Set<string>();
}

/** The ids of all objects that may have a row in the network's table. */
export function possibleRows(view: ReadTx, network: Network): StaleRows {
  const stale = new StaleRows();
  if (!isGateway(network)) {
    for (const { id } of view.task.where('network', network.id)) stale.tasks.add(id);
    for (const service of view.service.all()) stale.services.add(service.id);
    return stale;
  }
  for (const { id } of view.node.all()) stale.nodes.add(id);
  for (const { id } of view.service.all()) stale.services.add(id);
  // Tasks of a removed service still run for a while, so they cannot be found through services.
  for (const task of view.task.all()) {
    if (isOnGateway(task)) stale.tasks.add(task.id);
  }
  return stale;
}

type RowChanges = Omit<TableChange, 'networkId' | 'fromVersion' | 'toVersion'>;

export class Table {
  readonly nodes = new Map<string, TableNode>();
  readonly endpoints = new Map<string, TableEndpoint>();
  readonly services = new Map<string, TableService>();
  readonly #perNode = new Map<string, number>();
  readonly #perService = new Map<string, number>();
  /** The number of ready endpoints of each service and route. */
  readonly #served = new Map<string, number>();
  readonly #tunnels = new Tunnels();
  /** Built when the first node sends digests. */
  #buckets: Buckets | undefined;
  /** Whether the newest version lets a service be reached that could not be before. */
  servesMore = false;
  /** Whether the newest version makes requests wait, or lets them go on. */
  changesHolds = false;
  /** Whether the newest version has only set rows of nodes, as when they join or reconnect. */
  hasOnlyJoins = false;
  #network: Network;
  #head: Head;
  #version: number;
  #changes = new ChangeLog();
  #message: NetworkTable | undefined;

  /** Creates an empty table. */
  constructor(view: ReadTx, network: Network, version: number) {
    this.#network = network;
    this.#version = version;
    this.#head = headOf(view, network, this.#tunnels);
  }

  get version(): number {
    return this.#version;
  }

  get isGateway(): boolean {
    return this.#head.gateway;
  }

  get name(): string {
    return this.#head.name;
  }

  get #rowCount(): number {
    return this.endpoints.size + this.nodes.size + this.services.size;
  }

  hasTasksOf(serviceId: string): boolean {
    return (this.#perService.get(serviceId) ?? 0) > 0;
  }

  /** Whether the nodes that have this table probe that node; see `ProbeTargets`. */
  isProbed(nodeId: string): boolean {
    return !this.#head.lan && (this.#perNode.get(nodeId) ?? 0) > 0;
  }

  /** The whole table as a message. The object is shared by all streams. */
  toMessage(): NetworkTable {
    this.#message ??= NetworkTable.create({
      ...this.#head,
      version: this.#version,
      nodes: [...this.nodes.values()],
      endpoints: [...this.endpoints.values()],
      services: [...this.services.values()],
    });
    return this.#message;
  }

  /** What a node lacks whose table has these digests; undefined if it needs the whole table. */
  patchFor(digests: Uint8Array): TablePatch | undefined {
    this.#buckets ??= new Buckets([
      ...this.nodes.values(),
      ...this.endpoints.values(),
      ...this.services.values(),
    ]);
    const head = NetworkTable.create({ ...this.#head, version: this.#version });
    return this.#buckets.patchFor(digests, head);
  }

  /** The changes since a version, or undefined if that version is unknown or too old. */
  changesSince(version: number): readonly TableChange[] | undefined {
    if (version === this.#version) return [];
    return this.#changes.since(version, this.#rowCount);
  }

  /** Updates the stale rows. If anything changed, returns the step to the table's new version. */
  refresh(
    view: ReadTx,
    network: Network,
    stale: StaleRows,
    reports: NodeReports,
    nextVersion: () => number,
  ): TableChange | undefined {
    this.#network = network;
    const step = this.#refreshRows(view, stale, reports);
    const head = headOf(view, network, this.#tunnels);
    const hasNewHead = !deepEqual(head, this.#head);
    const changedRows = Object.values(step).flat().length;
    if (!hasNewHead && changedRows === 0) return undefined;
    this.hasOnlyJoins = !hasNewHead && changedRows === step.setNodes.length;
    const fromVersion = this.#version;
    this.#version = nextVersion();
    this.#message = undefined;
    const networkId = network.id;
    const change = TableChange.create({
      networkId,
      fromVersion,
      toVersion: this.#version,
      ...step,
    });
    // Changes only contain rows, so after a change of the head all nodes get the whole table.
    if (hasNewHead) this.#changes = new ChangeLog();
    else this.#changes.add(change, this.#rowCount);
    this.#head = head;
    return change;
  }

  /** Updates endpoints first, because the rows of nodes and services depend on them. */
  #refreshRows(view: ReadTx, stale: StaleRows, reports: NodeReports): RowChanges {
    const network = this.#network;
    const nodes = new Set(stale.nodes);
    const services = new Set(stale.services);
    const setEndpoints: TableEndpoint[] = [];
    const removedEndpoints: string[] = [];
    const served = new Map<string, number>();
    for (const id of stale.tasks) {
      const before = this.endpoints.get(id);
      const now = endpointOf(view, network, id, reports);
      if (!this.#replace(this.endpoints, id, now, setEndpoints, removedEndpoints)) continue;
      this.#count(before, -1, served);
      this.#count(now, 1, served);
      for (const row of [before, now]) {
        if (row === undefined) continue;
        nodes.add(row.nodeId);
        services.add(row.serviceId);
      }
    }
    this.servesMore = [...served].some(([key, by]) => by > 0 && !this.#served.has(key));
    for (const [key, by] of served) addCount(this.#served, key, by);
    const setNodes: TableNode[] = [];
    const removedNodes: string[] = [];
    for (const id of nodes) {
      const hosts = (this.#perNode.get(id) ?? 0) > 0;
      const now = nodeOf(view, network, id, hosts, reports);
      this.#replace(this.nodes, id, now, setNodes, removedNodes);
      this.#tunnels.update(id, now, reports);
    }
    const setServices: TableService[] = [];
    const removedServices: string[] = [];
    this.changesHolds = false;
    for (const id of services) {
      const now = serviceOf(view, network, id, this.hasTasksOf(id), reports);
      this.changesHolds ||= now?.hold?.taskId !== this.services.get(id)?.hold?.taskId;
      this.#replace(this.services, id, now, setServices, removedServices);
    }
    return {
      setNodes,
      removedNodes,
      setEndpoints,
      removedEndpoints,
      setServices,
      removedServices,
    };
  }

  /** Sets or removes a row, and adds it to `set` or `removed`. Returns false if nothing changed. */
  #replace<T extends TableRow>(
    rows: Map<string, T>,
    id: string,
    now: T | undefined,
    set: T[],
    removed: string[],
  ): boolean {
    const before = rows.get(id);
    if (deepEqual(before, now)) return false;
    if (before !== undefined) this.#buckets?.toggle(before);
    if (now === undefined) {
      rows.delete(id);
      removed.push(id);
    } else {
      this.#buckets?.toggle(now);
      rows.set(id, now);
      set.push(now);
    }
    return true;
  }

  /** Adds to `served` how the number of ready endpoints changes. */
  #count(endpoint: TableEndpoint | undefined, by: number, served: Map<string, number>): void {
    if (endpoint === undefined) return;
    addCount(this.#perNode, endpoint.nodeId, by);
    addCount(this.#perService, endpoint.serviceId, by);
    for (const key of servedServices([endpoint])) served.set(key, (served.get(key) ?? 0) + by);
  }
}
