/**
 * Compares a part with the observed state of its namespace, and orders the steps between them. The
 * work depends on the size of the part, not on that of the namespace. Pure.
 */
import { must } from '#lib/assert';
import type { Operation } from '../kernel/operations.ts';
import type { NamespaceName, NetworkStep } from '../types.ts';
import type { Part, Removal } from './desired.ts';
import { difference, forEach, type StateDifference } from './difference.ts';
import { describeChange, hasSameStructure, type NftTable, planTables } from './nft-table.ts';
import { emptyState, entriesWhere, type SandboxState } from './state.ts';
import { describeSysctl, isForwarding, restoreSysctl, type WrongSysctl } from './sysctls.ts';

export interface ObservedPart extends SandboxState {
  /** In the order of the part's tables; undefined for a missing one. */
  readonly tables?: readonly (NftTable | undefined)[];
  readonly wrongSysctls?: readonly WrongSysctl[];
}

export interface PartPlan {
  readonly steps: readonly NetworkStep[];
  readonly newLinks: readonly string[];
  /** Whether links stay that the part does not list. */
  readonly keepsLinks: boolean;
  readonly replacesTables: boolean;
}

export function planPart(part: Part, observed: ObservedPart): PartPlan {
  const { namespace, tables = [], after = [] } = part;
  const change = differenceOf(part, observed);
  const from = tables.map((_, index) => remainingTable(observed.tables?.[index], change));
  const steps = stepsOf(change, namespace, planTables(from, tables));
  const { deleteReplaced, createFromNode, add, remove } = change;
  const isForTablesOnly = [deleteReplaced, createFromNode, add, remove].every(isEmpty);
  const restore = (isLate: boolean): NetworkStep[] => {
    const wrong = observed.wrongSysctls?.filter((each) => isForwarding(each) === isLate) ?? [];
    return isEmpty(wrong) ? [] : [{ namespace, operations: wrong.map(restoreSysctl) }];
  };
  return {
    steps: [...restore(false), ...steps, ...(isForTablesOnly ? [] : after), ...restore(true)],
    newLinks: change.newLinks,
    keepsLinks: change.keptLinks.size > 0,
    replacesTables: tables.some((table, index) => {
      const old = from[index];
      return old === undefined || !hasSameStructure(old, table);
    }),
  };
}

/** Describes what is missing, extra or wrong; empty when nothing is. */
export function describePart(part: Part, observed: ObservedPart): string[] {
  return [
    ...differenceOf(part, observed).descriptions,
    ...(observed.wrongSysctls ?? []).map(describeSysctl),
    ...(part.tables ?? []).flatMap((table, at) => describeChange(observed.tables?.[at], table)),
  ];
}

/** With `mayHaveName`, a name that has no namespace behind it is deleted first. */
export function planCreation({ namespace, creation }: Part, mayHaveName: boolean): NetworkStep[] {
  const name = must(namespace, "the node's namespace exists");
  const { pid, firstId } = creation ?? {};
  const operations: Operation[] = [
    { kind: 'add-namespace', name, pid, ...(firstId && { firstId }) },
  ];
  if (mayHaveName) operations.unshift({ kind: 'delete-namespace', name });
  return [{ namespace: undefined, operations }, ...(creation?.steps ?? [])];
}

/** Links go before their namespace, because the kernel destroys a namespace only later. */
export function planRemoval(removal: Removal, observed: SandboxState | undefined): NetworkStep[] {
  const { namespace, removesLink, removesRules, removesTables = [], removesNamespace } = removal;
  const last: NetworkStep[] =
    removesNamespace && namespace !== undefined
      ? [{ namespace: undefined, operations: [{ kind: 'delete-namespace', name: namespace }] }]
      : [];
  if (observed === undefined) return last;
  const own = {
    ...emptyState,
    links: new Map([...observed.links].filter(([name, link]) => removesLink(name, link))),
    ...(removesRules && { rules: observed.rules }),
  };
  const steps = stepsOf(difference(own, emptyState, namespace ?? ''), namespace, []);
  const changes = removesTables.map((table) => ({ kind: 'delete-table', table }) as const);
  if (changes.length > 0)
    steps.push({ namespace, operations: [{ kind: 'change-tables', changes }] });
  return [...steps, ...last];
}

function differenceOf(part: Part, observed: SandboxState): StateDifference {
  const { namespace = '', ownsAll, ownsAddress, keepLink } = part;
  const desired = { ...emptyState, ...part };
  const own = ownsAll ? observed : ownEntries(desired, observed);
  const change = difference(own, desired, namespace, keepLink);
  if (ownsAddress === undefined) return change;
  const extra = entriesWhere(
    observed.addresses,
    (key, address) => ownsAddress(address) && !desired.addresses.has(key),
  );
  return {
    ...change,
    // Old addresses go last: a link that loses its only address loses its routes.
    remove: [...change.remove, ...forEach('delete-address', extra)],
    descriptions: [...change.descriptions, ...extra.map(([key]) => `extra address ${key}`)],
  };
}

function ownEntries(desired: Part & SandboxState, observed: SandboxState): SandboxState {
  const { ownsRoute } = desired;
  const ownRoutes = ownsRoute ? [...observed.routes].filter(([, route]) => ownsRoute(route)) : [];
  return {
    links: sharedKeys(observed.links, desired.links),
    addresses: sharedKeys(observed.addresses, desired.addresses),
    routes: new Map([...sharedKeys(observed.routes, desired.routes), ...ownRoutes]),
    neighbours: sharedKeys(observed.neighbours, desired.neighbours),
    tunnels: sharedKeys(observed.tunnels, desired.tunnels),
    rules: desired.ownsRules ? observed.rules : sharedKeys(observed.rules, desired.rules),
  };
}

function sharedKeys<V>(
  observed: ReadonlyMap<string, V>,
  desired: ReadonlyMap<string, V>,
): Map<string, V> {
  const result = new Map<string, V>();
  for (const key of desired.keys()) {
    const value = observed.get(key);
    if (value !== undefined) result.set(key, value);
  }
  return result;
}

/** The table after links were replaced: the kernel deletes a netdev chain with its device. */
function remainingTable(
  table: NftTable | undefined,
  { deleteReplaced }: StateDifference,
): NftTable | undefined {
  return table?.family === 'netdev' && deleteReplaced.length > 0 ? undefined : table;
}

/** New routes are added before the nftables `tables` that use them, and old ones removed after. */
function stepsOf(
  change: StateDifference,
  namespace: NamespaceName,
  tables: readonly Operation[],
): NetworkStep[] {
  const filters = change.newTunnelLinks.map((name) => [`net.ipv4.conf.${name}.rp_filter`, '0']);
  const inSandbox = [
    ...setSysctls(change.sysctls),
    ...change.add,
    ...setSysctls(Object.fromEntries(filters)),
    ...tables,
  ];
  return [
    { namespace, operations: change.deleteReplaced },
    { namespace: undefined, operations: change.createFromNode },
    { namespace, operations: inSandbox },
    { namespace, operations: change.remove },
  ].filter(({ operations }) => !isEmpty(operations));
}

/** No operation if there are no settings. */
export function setSysctls(settings: Readonly<Record<string, string>>): Operation[] {
  return isEmpty(Object.keys(settings)) ? [] : [{ kind: 'set-sysctls', settings }];
}

function isEmpty(list: readonly unknown[]): boolean {
  return list.length === 0;
}
