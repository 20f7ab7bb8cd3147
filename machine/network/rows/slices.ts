/**
 * Cuts the rows that a change touches out of a table, before and after the change. The desired
 * states of the two slices differ exactly as those of the two whole tables do, because a slice has
 * all rows that have a say in an entry of the kernel that may change.
 */

import {
  diffTables,
  endpointKey,
  findNode,
  findService,
  type RowChange,
  serviceKey,
  type TableDiff,
} from '#model/network/table-rows';
import type { NetworkTable, TableEndpoint, TableNode, TableService } from '#proto/gen/shoal';
import { isServing } from './backends.ts';
import { bothSides, Groups } from './groups.ts';

interface Inputs {
  readonly table: NetworkTable;
  readonly silentNodes: ReadonlySet<string>;
}

export interface Slice extends Inputs {
  /** All endpoints of the slice's services. Only their balancers depend on them. */
  readonly members: readonly TableEndpoint[];
}

export interface Slices {
  readonly before: Slice;
  readonly now: Slice;
  /** The addresses whose entries may differ. */
  readonly addresses: ReadonlySet<string>;
}

/** What only one service at a time can have in the kernel. */
function claimsOf({ virtualIps, ports }: TableService): string[] {
  return [...virtualIps, ...ports.map(({ protocol, published }) => `${protocol} ${published}`)];
}

export class TableSlicer {
  readonly #nodeId: string;
  readonly #byAddress = new Groups(endpointKey, ({ addresses }) => addresses);
  readonly #byService = new Groups(endpointKey, ({ serviceId }) => [serviceId]);
  readonly #byNode = new Groups(endpointKey, ({ nodeId }) => [nodeId]);
  readonly #byClaim = new Groups(serviceKey, claimsOf);
  #last: Inputs | undefined;

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /**
   * The slices of the change since the last call; undefined if it may concern every entry.
   * `ownAddresses` are those of this node's containers that came or went.
   */
  next(now: Inputs, ownAddresses: readonly string[] = []): Slices | undefined {
    const before = this.#last;
    this.#last = now;
    const diff = diffTables(before?.table, now.table);
    for (const index of [this.#byAddress, this.#byService, this.#byNode])
      index.apply(diff.endpoints);
    this.#byClaim.apply(diff.services);
    if (before === undefined || diff.hasNewHead) return undefined;
    if (diff.nodes.some(({ key }) => key === this.#nodeId)) return undefined;
    const changedNodes = [
      ...diff.nodes.map(({ key }) => key),
      ...inOnlyOne(before.silentNodes, now.silentNodes),
    ];
    const touched = [
      ...bothSides(diff.endpoints),
      ...changedNodes.flatMap((id) => this.#byNode.rows(id)),
    ];
    const addresses = new Set([...ownAddresses, ...touched.flatMap((row) => row.addresses)]);
    const endpoints = rowsIn(this.#byAddress, addresses);
    const services = this.#touchedServices(now.table, diff, touched);
    const serviceIds = new Set([...services, ...bothSides(diff.services)].map(serviceKey));
    const members = [...serviceIds].flatMap((id) => this.#byService.rows(id));
    const earlier = {
      endpoints: undone(endpoints, diff.endpoints, endpointKey),
      services: undone(services, diff.services, serviceKey),
    };
    const nodes =
      diff.nodes.length > 0
        ? undefined
        : this.#hostsOf([...endpoints, ...earlier.endpoints], now.table);
    return {
      before: {
        table: { ...before.table, ...earlier, nodes: nodes ?? before.table.nodes },
        silentNodes: before.silentNodes,
        members: undone(members, diff.endpoints, endpointKey),
      },
      now: {
        table: { ...now.table, endpoints, services, nodes: nodes ?? now.table.nodes },
        silentNodes: now.silentNodes,
        members,
      },
      addresses,
    };
  }

  /** Those that have changed or whose backends have, and those with the same claims. */
  #touchedServices(
    table: NetworkTable,
    diff: TableDiff,
    endpoints: readonly TableEndpoint[],
  ): TableService[] {
    const ids = new Set(endpoints.filter(isServing).map(({ serviceId }) => serviceId));
    const touched = [...ids].flatMap((id) => findService(table, id) ?? []);
    return rowsIn(this.#byClaim, [...touched, ...bothSides(diff.services)].flatMap(claimsOf));
  }

  /** The rows of this node and of the endpoints' nodes. */
  #hostsOf(endpoints: readonly TableEndpoint[], table: NetworkTable): TableNode[] {
    const ids = new Set([this.#nodeId, ...endpoints.map(({ nodeId }) => nodeId)]);
    return [...ids].flatMap((id) => findNode(table, id) ?? []);
  }
}

/** The rows of these groups, each once. */
export function rowsIn<T extends object>(groups: Groups<T>, names: Iterable<string>): T[] {
  return [...new Set([...new Set(names)].flatMap((name) => groups.rows(name)))];
}

/** The rows as they were before the changes, with all rows that these have replaced or removed. */
export function undone<T>(
  rows: readonly T[],
  changes: readonly RowChange<T>[],
  keyOf: (row: T) => string,
): T[] {
  const changed = new Set(changes.map(({ key }) => key));
  const kept = rows.filter((row) => !changed.has(keyOf(row)));
  return kept.concat(changes.flatMap(({ before }) => before ?? []));
}

export function inOnlyOne(one: ReadonlySet<string>, other: ReadonlySet<string>): string[] {
  return one === other ? [] : [...one, ...other].filter((id) => one.has(id) !== other.has(id));
}
