/**
 * The tables of all networks. Commits and reports only mark rows as stale; `refresh` then updates
 * the tables once for all of them.
 */

import { SetMap } from '#lib/collections';
import type { Change, Commit, ReadTx, Store } from '#manager/state/store/types';
import { usersOf } from '#manager/tasks/orchestrator/holds/holds';
import { deepEqual } from '#model/base/equal';
import { hostCertificates, routeAuthorities } from '#model/edge/certificates';
import { edgeSettingsOf } from '#model/edge/edge-settings';
import { floatingPolicyOf } from '#model/edge/floating';
import { optionsOf } from '#model/edge/options';
import { hasRoutes, holdsRoutes, routingOf } from '#model/edge/routes';
import { servicesThatWait } from '#model/edge/waits';
import { attachmentsOf } from '#model/network/network';
import { publicTrafficOf } from '#model/network/public-traffic';
import { nodeKey } from '#model/network/table-rows';
import { isDown } from '#model/node/basics';
import { isAvoided } from '#model/node/fitness';
import type { Cluster, Network, Node, Service } from '#proto/gen/swarm';
import { isDraining } from './change-log.ts';
import { followsTables, hasGateway6, hasTable, isGateway, networksOfTask } from './entries.ts';
import { retiredMatesOf } from './lost-tasks.ts';
import type { NodeReports } from './node-reports.ts';
import { possibleRows, StaleRows, Table } from './table.ts';
import { UnreadyTasks } from './unready-tasks.ts';

/** More versions than a leader will ever create. */
const versionsPerEpoch = 2 ** 32;

/** An endpoint began to drain, or no longer does. */
export interface DrainChange {
  readonly taskId: string;
  readonly nodeId: string;
  readonly networkId: string;
  /** The first version in which the endpoint drains; undefined if it no longer does. */
  readonly version: number | undefined;
}

export interface RefreshResult {
  /** Networks with a new version and removed networks, with the nodes that have to be told. */
  readonly changed: ReadonlyMap<string, readonly string[]>;
  readonly drains: readonly DrainChange[];
  /** Nodes that have a new endpoint. */
  readonly hosts: ReadonlySet<string>;
}

export class Tables {
  readonly #store: Pick<Store, 'view'>;
  readonly #reports: NodeReports;
  readonly #tables = new Map<string, Table>();
  /** The ids of the tables in which a node has a row, by node id. */
  readonly #networksByNode = new SetMap<string, string>();
  readonly #gatewayTables = new Set<string>();
  readonly #unready = new UnreadyTasks();
  #stale = new Map<string, StaleRows>();
  /** Each commit and each report asks for it. */
  #gateway: Network | undefined;
  #version: number;
  /** The services that lack a route because another one has it, or because it waits. */
  #outranked: readonly string[] = [];
  /** The databases that hold routes, and whose tasks or spec have changed. */
  readonly #staleDatabases = new Set<string>();
  #areUsersStale = false;
  #areRoutesStale = false;

  /** `epoch` increases with every new leader, so that versions do too. */
  constructor(store: Pick<Store, 'view'>, reports: NodeReports, epoch: number) {
    this.#store = store;
    this.#reports = reports;
    this.#version = epoch * versionsPerEpoch;
  }

  get #view(): ReadTx {
    return this.#store.view;
  }

  /** Whether `refresh` has anything to do. */
  get isStale(): boolean {
    return (
      this.#stale.size + this.#staleDatabases.size > 0 ||
      this.#areRoutesStale ||
      this.#areUsersStale
    );
  }

  get(networkId: string): Table | undefined {
    return this.#tables.get(networkId);
  }

  /** Undefined until the gateway network has its table. */
  get gatewayTableId(): string | undefined {
    const [id] = this.#gatewayTables;
    return id;
  }

  all(): IterableIterator<[string, Table]> {
    return this.#tables.entries();
  }

  /** The networks whose tables a node needs: those with endpoints on it, and the gateway's. */
  ofNode(nodeId: string): string[] {
    const hosted = this.#networksByNode.get(nodeId);
    return [...new Set([...this.#gatewayTables, ...hosted])];
  }

  markAllStale(): void {
    for (const task of this.#view.task.all()) this.#unready.note(task);
    this.#areRoutesStale = true;
    this.markDatabases(this.#view.service.all().flatMap((one) => (holdsRoutes(one) ? one.id : [])));
    for (const network of this.#view.network.all()) {
      if (hasTable(network)) this.#stale.set(network.id, possibleRows(this.#view, network));
    }
  }

  follow(commit: Commit): void {
    const gatewayId = this.#gatewayId();
    for (const change of commit.changes) this.#markChange(change, gatewayId);
  }

  /** A node has reported something new about itself. */
  markNode(nodeId: string): void {
    for (const id of this.ofNode(nodeId)) this.#staleOf(id).nodes.add(nodeId);
  }

  /** The addresses of these tasks on the gateway network have changed. */
  markGatewayTasks(taskIds: readonly string[]): void {
    const gatewayId = this.#gatewayId();
    if (gatewayId === undefined || taskIds.length === 0) return;
    for (const id of taskIds) this.#staleOf(gatewayId).tasks.add(id);
  }

  /** The rows of these tasks may have changed, for example their health. */
  markTasks(taskIds: readonly string[]): void {
    const gatewayId = this.#gatewayId();
    for (const id of taskIds) {
      const task = this.#view.task.get(id);
      if (task === undefined) continue;
      for (const networkId of networksOfTask(task, gatewayId)) {
        this.#staleOf(networkId).tasks.add(id);
      }
    }
  }

  /** The stops of these databases have reached another phase. */
  markDatabases(serviceIds: readonly string[]): void {
    for (const id of serviceIds) this.#staleDatabases.add(id);
  }

  /** Updates all stale rows. */
  refresh(): RefreshResult {
    if (this.#areRoutesStale) this.#markOutranked();
    if (this.#areUsersStale) this.#markUsers();
    if (this.#staleDatabases.size > 0) this.#markHolds();
    this.markTasks(this.#unready.takeStale(this.#view));
    const stale = this.#stale;
    this.#stale = new Map();
    const changed = new Map<string, string[]>();
    const drains: DrainChange[] = [];
    const hosts = new Set<string>();
    for (const [id, rows] of stale) {
      const nodes = this.#refreshTable(id, rows, drains, hosts);
      if (nodes !== undefined) changed.set(id, nodes);
    }
    return { changed, drains, hosts };
  }

  /** Returns the nodes that have to be told, or undefined if nothing changed. */
  #refreshTable(
    id: string,
    rows: StaleRows,
    drains: DrainChange[],
    hosts: Set<string>,
  ): string[] | undefined {
    const network = this.#view.network.get(id);
    const before = this.#tables.get(id);
    if (network === undefined || !hasTable(network)) {
      if (before === undefined) return undefined;
      this.#tables.delete(id);
      this.#gatewayTables.delete(id);
      this.#indexNodes(id, [], before.nodes.keys());
      for (const { taskId, nodeId } of before.endpoints.values()) {
        drains.push({ taskId, nodeId, networkId: id, version: undefined });
      }
      return [...before.nodes.keys()];
    }
    const nextVersion = (): number => ++this.#version;
    const table = before ?? new Table(this.#view, network, nextVersion());
    this.#tables.set(id, table);
    const was = new Map([...rows.tasks].map((taskId) => [taskId, table.endpoints.get(taskId)]));
    const change = table.refresh(this.#view, network, rows, this.#reports, nextVersion);
    if (change === undefined && before !== undefined) return undefined;
    if (table.isGateway) this.#gatewayTables.add(id);
    else this.#gatewayTables.delete(id);
    this.#indexNodes(id, change?.setNodes.map(nodeKey) ?? [], change?.removedNodes ?? []);
    for (const [taskId, old] of was) {
      const now = table.endpoints.get(taskId);
      const nodeId = (now ?? old)?.nodeId ?? '';
      if (old === undefined && now !== undefined) hosts.add(nodeId);
      const hasBegun =
        now !== undefined && isDraining(now) && !(old !== undefined && isDraining(old));
      if (hasBegun) drains.push({ taskId, nodeId, networkId: id, version: table.version });
      const isOver = old !== undefined && (now === undefined || !isDraining(now));
      if (isOver) drains.push({ taskId, nodeId, networkId: id, version: undefined });
    }
    return [...table.nodes.keys(), ...(change?.removedNodes ?? [])];
  }

  #indexNodes(networkId: string, set: Iterable<string>, removed: Iterable<string>): void {
    for (const id of set) this.#networksByNode.add(id, networkId);
    for (const id of removed) this.#networksByNode.delete(id, networkId);
  }

  #markChange(change: Change, gatewayId: string | undefined): void {
    switch (change.table) {
      case 'task':
        this.#unready.note(change.object);
        for (const task of [change.object, change.previous]) {
          if (task === undefined) continue;
          for (const id of networksOfTask(task, gatewayId)) this.#staleOf(id).tasks.add(task.id);
        }
        this.markTasks(retiredMatesOf(this.#view, change.object).map(({ id }) => id));
        this.#markStops(this.#view.service.get(change.object.serviceId), gatewayId);
        return;
      case 'service':
        this.#markService(change.object, gatewayId);
        if (change.previous !== undefined) this.#markService(change.previous, gatewayId);
        return;
      case 'node':
        this.#markNodeChange(change.object, change.previous, gatewayId);
        return;
      case 'cluster':
        this.#markEdgeNodes(change.object, change.previous, gatewayId);
        if (publicTrafficOf(change.object) === publicTrafficOf(change.previous)) return;
        for (const { id } of this.#view.node.all()) this.markNode(id);
        return;
      case 'secret':
        this.#areUsersStale = true;
        return;
      case 'resource':
        this.#areRoutesStale ||= change.object.kind === hostCertificates.kind;
        this.#areUsersStale ||= change.object.kind === routeAuthorities.kind;
        return;
      case 'network': {
        const { id } = change.object;
        const isNew = change.kind === 'create' || !this.#tables.has(id);
        if (isNew && hasTable(change.object)) {
          this.#stale.set(id, possibleRows(this.#view, change.object));
        } else {
          this.#staleOf(id);
        }
        return;
      }
      default:
        return;
    }
  }

  #markService(service: Service, gatewayId: string | undefined): void {
    const { id, spec, endpoint } = service;
    const isPublic = hasRoutes(spec) || (endpoint?.ports.length ?? 0) > 0;
    const networks = new Set([
      ...attachmentsOf(spec?.task, spec).map(({ target }) => target),
      ...(endpoint?.virtualIps ?? []).map(({ networkId }) => networkId),
      ...(gatewayId !== undefined && isPublic ? [gatewayId] : []),
    ]);
    for (const [networkId, table] of this.#tables) {
      if (table.services.has(id)) networks.add(networkId);
    }
    for (const networkId of networks) this.#staleOf(networkId).services.add(id);
    if (hasRoutes(spec)) this.#areRoutesStale = true;
    this.#markStops(service, gatewayId);
    // The rows of such tasks have their revision, their side of a release, or their role.
    if (hasRoutes(spec) || service.release !== undefined || service.primary !== undefined) {
      this.markTasks(this.#view.task.where('service', id).map((task) => task.id));
    }
  }

  /** A hold also depends on tasks that have no row. */
  #markStops(service: Service | undefined, gatewayId: string | undefined): void {
    if (service === undefined || gatewayId === undefined) return;
    if (hasRoutes(service.spec)) this.#staleOf(gatewayId).services.add(service.id);
    if (holdsRoutes(service)) this.#staleDatabases.add(service.id);
  }

  /** Marks the users of the stale databases, and the services that may have been their users. */
  #markHolds(): void {
    const view = this.#view;
    const gatewayId = this.#gatewayId() ?? '';
    const rows = [...(this.#tables.get(gatewayId)?.services.values() ?? [])];
    const users = rows.filter(({ hold }) => hold !== undefined).map(({ serviceId }) => serviceId);
    for (const id of this.#staleDatabases) {
      this.#reports.databaseStops.follow(view, id);
      this.markTasks(view.task.where('service', id).map((task) => task.id));
      const database = view.service.get(id);
      if (database && holdsRoutes(database))
        users.push(...usersOf(view, database).map((user) => user.id));
    }
    this.#staleDatabases.clear();
    for (const id of users) this.#staleOf(gatewayId).services.add(id);
  }

  /** A service may gain or lose a route through the change of another one. */
  #markOutranked(): void {
    const before = this.#outranked;
    const waiting = servicesThatWait(this.#view).map(({ id }) => id);
    this.#outranked = [...routingOf(this.#view).rivals.keys(), ...waiting];
    this.#areRoutesStale = false;
    const gatewayId = this.#gatewayId();
    if (gatewayId === undefined) return;
    for (const id of [...before, ...this.#outranked]) this.#staleOf(gatewayId).services.add(id);
  }

  /** The digests of passwords depend on a secret, and on the swarm's authority for routes. */
  #markUsers(): void {
    this.#areUsersStale = false;
    const gatewayId = this.#gatewayId();
    if (gatewayId === undefined) return;
    for (const { id, spec } of this.#view.service.all()) {
      if (optionsOf(spec)?.usersSecret !== undefined) this.#staleOf(gatewayId).services.add(id);
    }
  }

  #markEdgeNodes(now: Cluster, before: Cluster | undefined, gatewayId: string | undefined): void {
    if (gatewayId === undefined) return;
    const isSame =
      deepEqual(edgeSettingsOf(now).constraints, edgeSettingsOf(before).constraints) &&
      deepEqual(floatingPolicyOf(now), floatingPolicyOf(before));
    if (isSame) return;
    for (const { id } of this.#view.node.all()) this.#staleOf(gatewayId).nodes.add(id);
  }

  #markNodeChange(node: Node, previous: Node | undefined, gatewayId: string | undefined): void {
    this.markNode(node.id);
    if (gatewayId !== undefined) this.#staleOf(gatewayId).nodes.add(node.id);
    const isSame =
      previous !== undefined &&
      isDown(previous) === isDown(node) &&
      isAvoided(previous) === isAvoided(node) &&
      followsTables(previous) === followsTables(node) &&
      previous.number === node.number &&
      // The hostnames of containers may contain the hostname of their node.
      previous.description?.hostname === node.description?.hostname &&
      hasGateway6(previous.description) === hasGateway6(node.description) &&
      this.#view.node.get(node.id) !== undefined;
    if (isSame) return;
    for (const task of this.#view.task.where('node', node.id)) {
      for (const id of networksOfTask(task, gatewayId)) {
        const stale = this.#staleOf(id);
        stale.tasks.add(task.id);
        // A node without a number is in no table, even if tasks run on it.
        stale.nodes.add(node.id);
      }
    }
  }

  #gatewayId(): string | undefined {
    const { network } = this.#view;
    const known = this.#gateway && network.get(this.#gateway.id);
    if (known === undefined || !isGateway(known)) this.#gateway = network.all().find(isGateway);
    return this.#gateway?.id;
  }

  #staleOf(networkId: string): StaleRows {
    return this.#stale.getOrInsertComputed(networkId, () => new StaleRows());
  }
}
