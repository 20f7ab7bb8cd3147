/**
 * Network tables as immutable values that are cheap to change and to compare. A change copies an
 * array of rows, which is a single block of memory, and otherwise costs work for the changed rows
 * only: arrays that derive from one another share an index and a log of their changes. The order
 * of rows has no meaning.
 */
import type {
  NetworkTable,
  TableChange,
  TableEndpoint,
  TableNode,
  TableService,
} from '#proto/gen/shoal';
import { deepEqual } from '../base/equal.ts';

export interface RowChange<T> {
  readonly key: string;
  /** Undefined if the row is new. */
  readonly before: T | undefined;
  /** Undefined if the row is gone. */
  readonly now: T | undefined;
}

/** Each key occurs at most once, and only if its rows differ. */
export interface TableDiff {
  /** Whether anything but the version and the rows differs. */
  readonly hasNewHead: boolean;
  readonly nodes: readonly RowChange<TableNode>[];
  readonly endpoints: readonly RowChange<TableEndpoint>[];
  readonly services: readonly RowChange<TableService>[];
}

type KeyOf<T> = (row: T) => string;

export const nodeKey = ({ nodeId }: TableNode): string => nodeId;
export const endpointKey = ({ taskId }: TableEndpoint): string => taskId;
export const serviceKey = ({ serviceId }: TableService): string => serviceId;

export function findNode(table: NetworkTable, nodeId: string): TableNode | undefined {
  return findRow(table.nodes, nodeId, nodeKey);
}

export function findEndpoint(table: NetworkTable, taskId: string): TableEndpoint | undefined {
  return findRow(table.endpoints, taskId, endpointKey);
}

export function findService(table: NetworkTable, serviceId: string): TableService | undefined {
  return findRow(table.services, serviceId, serviceKey);
}

/** Removes rows first, then sets rows. Rows and arrays that do not change keep their identity. */
export function changeTable(table: NetworkTable, change: Partial<TableChange>): NetworkTable {
  const { setNodes = [], setEndpoints = [], setServices = [] } = change;
  const { removedNodes = [], removedEndpoints = [], removedServices = [] } = change;
  return {
    ...table,
    version: change.toVersion ?? table.version,
    nodes: changeRows(table.nodes, setNodes, removedNodes, nodeKey),
    endpoints: changeRows(table.endpoints, setEndpoints, removedEndpoints, endpointKey),
    services: changeRows(table.services, setServices, removedServices, serviceKey),
  };
}

/**
 * Compares any two tables; a missing one has no rows. If `now` derives from `before` through
 * `changeTable`, this costs work for the changed rows only.
 */
export function diffTables(
  before: NetworkTable | undefined,
  now: NetworkTable | undefined,
): TableDiff {
  return {
    hasNewHead: !deepEqual(before && headOfTable(before), now && headOfTable(now)),
    nodes: diffRows(before?.nodes ?? [], now?.nodes ?? [], nodeKey),
    endpoints: diffRows(before?.endpoints ?? [], now?.endpoints ?? [], endpointKey),
    services: diffRows(before?.services ?? [], now?.services ?? [], serviceKey),
  };
}

/** The table without its version and its rows. */
export function headOfTable(table: NetworkTable): NetworkTable {
  return { ...table, version: 0, nodes: [], endpoints: [], services: [] };
}

export function rowsOfTable({ endpoints, nodes, services }: NetworkTable): number {
  return endpoints.length + nodes.length + services.length;
}

export function rowsOfChange(change: TableChange): number {
  const { setNodes, setEndpoints, setServices } = change;
  const removed =
    change.removedNodes.length + change.removedEndpoints.length + change.removedServices.length;
  return setNodes.length + setEndpoints.length + setServices.length + removed;
}

/** The arrays that derive from one another. */
interface Lineage<T> {
  newest: readonly T[];
  /** Positions in `newest`, by key. */
  readonly index: Map<string, number>;
  readonly log: RowChange<T>[];
  /** How many changes the log has dropped from its start. */
  dropped: number;
}

interface Place<T> {
  readonly lineage: Lineage<T>;
  /** How many changes lead to the array. */
  readonly changes: number;
}

/** A log keeps this many changes, or as many as there are rows: then comparing all is as cheap. */
const loggedMin = 64;

const places = new WeakMap<readonly unknown[], Place<unknown>>();

/** Undefined unless the log has all changes since the array. */
function placeOf<T>(rows: readonly T[]): Place<T> | undefined {
  const place = places.get(rows) as Place<T> | undefined;
  return place !== undefined && place.changes >= place.lineage.dropped ? place : undefined;
}

function beginLineage<T>(rows: readonly T[], keyOf: KeyOf<T>): Place<T> {
  const index = new Map(rows.map((row, at) => [keyOf(row), at]));
  const place = { lineage: { newest: rows, index, log: [], dropped: 0 }, changes: 0 };
  // Messages may share one empty array.
  if (rows.length > 0) places.set(rows, place);
  return place;
}

function findRow<T>(rows: readonly T[], key: string, keyOf: KeyOf<T>): T | undefined {
  const { lineage, changes } = placeOf(rows) ?? beginLineage(rows, keyOf);
  const { log, dropped, index, newest } = lineage;
  for (let at = changes - dropped; at < log.length; at++) {
    if (log[at]?.key === key) return log[at]?.before;
  }
  const at = index.get(key);
  return at === undefined ? undefined : newest[at];
}

export function changeRows<T>(
  before: readonly T[],
  set: readonly T[],
  removed: readonly string[],
  keyOf: KeyOf<T>,
): readonly T[] {
  if (set.length === 0 && removed.length === 0) return before;
  const known = placeOf(before)?.lineage;
  const lineage = known?.newest === before ? known : beginLineage(before, keyOf).lineage;
  const { index, log } = lineage;
  const logged = log.length;
  const rows = before.slice();
  for (const key of removed) {
    const at = index.get(key);
    if (at === undefined) continue;
    log.push({ key, before: rows[at], now: undefined });
    index.delete(key);
    const last = rows.pop();
    // The last row fills the gap, unless it was the removed one.
    if (last === undefined || at === rows.length) continue;
    rows[at] = last;
    index.set(keyOf(last), at);
  }
  for (const row of set) {
    const key = keyOf(row);
    const at = index.get(key) ?? rows.length;
    if (deepEqual(rows[at], row)) continue;
    log.push({ key, before: rows[at], now: row });
    index.set(key, at);
    rows[at] = row;
  }
  if (log.length === logged) return before;
  lineage.newest = rows;
  places.set(rows, { lineage, changes: lineage.dropped + log.length });
  const kept = Math.max(loggedMin, rows.length);
  if (log.length > 2 * kept) lineage.dropped += log.splice(0, log.length - kept).length;
  return rows;
}

function diffRows<T>(before: readonly T[], now: readonly T[], keyOf: KeyOf<T>): RowChange<T>[] {
  if (before === now) return [];
  const net = new Map<string, RowChange<T>>();
  for (const step of stepsBetween(before, now, keyOf)) {
    const first = net.get(step.key);
    net.set(step.key, first === undefined ? step : { ...step, before: first.before });
  }
  return [...net.values()].filter((change) => !deepEqual(change.before, change.now));
}

/** Without a log, the steps remove all rows and add all rows. */
function stepsBetween<T>(before: readonly T[], now: readonly T[], keyOf: KeyOf<T>): RowChange<T>[] {
  const from = placeOf(before);
  const to = placeOf(now);
  if (from !== undefined && from.lineage === to?.lineage && from.changes <= to.changes) {
    const { log, dropped } = from.lineage;
    return log.slice(from.changes - dropped, to.changes - dropped);
  }
  return [
    ...before.map((row) => ({ key: keyOf(row), before: row, now: undefined })),
    ...now.map((row) => ({ key: keyOf(row), before: undefined, now: row })),
  ];
}
