/**
 * Compares a part with the observed state of its namespace, and orders the steps between them. The
 * work depends on the size of the part, not on that of the namespace. Pure.
 */
import type { NamespaceName, NetworkStep } from '../types.ts';
import type { Part, Removal } from './desired.ts';
import { difference, type StateDifference } from './difference.ts';
import { describeChange, hasSameStructure, type NftTable, renderChange } from './nft-table.ts';
import { emptyState, type SandboxState } from './state.ts';

export interface ObservedPart extends SandboxState {
  /** In the order of the part's tables; undefined for a missing one. */
  readonly tables?: readonly (NftTable | undefined)[];
}

export interface PartPlan {
  readonly steps: readonly NetworkStep[];
  readonly newLinks: readonly string[];
  /** Whether links stay that the part does not list. */
  readonly keepsLinks: boolean;
  readonly replacesTables: boolean;
}

export function planPart(part: Part, observed: ObservedPart): PartPlan {
  const { namespace, tables = [], before = [], after = [] } = part;
  const change = differenceOf(part, observed);
  const from = tables.map((_, index) => remainingTable(observed.tables?.[index], change));
  const rules = tables.map((table, index) => renderChange(from[index], table)).join('');
  const steps = stepsOf(change, namespace, rules);
  return {
    steps: steps.some(({ kind }) => kind !== 'nft') ? [...before, ...steps, ...after] : steps,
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
    ...(part.tables ?? []).flatMap((table, at) => describeChange(observed.tables?.[at], table)),
  ];
}

/** With `mayHaveName`, a name that has no namespace behind it is deleted first. */
export function planCreation({ namespace, creation }: Part, mayHaveName: boolean): NetworkStep[] {
  const pid = creation?.pid;
  const line = pid === undefined ? `netns add ${namespace}` : `netns attach ${namespace} ${pid}`;
  return [
    ...(mayHaveName ? [onNode(`netns delete ${namespace}`)] : []),
    onNode(line),
    ...(creation?.steps ?? []),
  ];
}

/** Links go before their namespace, because the kernel destroys a namespace only later. */
export function planRemoval(removal: Removal, observed: SandboxState | undefined): NetworkStep[] {
  const { namespace, removesLink, removesRules, removesTables = [], removesNamespace } = removal;
  const last = removesNamespace ? [onNode(`netns delete ${namespace}`)] : [];
  if (observed === undefined) return last;
  const own = {
    ...emptyState,
    links: new Map([...observed.links].filter(([name, link]) => removesLink(name, link))),
    ...(removesRules && { rules: observed.rules, rules6: observed.rules6 }),
  };
  // `table` creates a missing table first, so the text can be run repeatedly.
  const text = removesTables
    .map(({ family, name }) => `table ${family} ${name}\ndelete table ${family} ${name}\n`)
    .join('');
  const steps: NetworkStep[] = [
    ...stepsOf(difference(own, emptyState, namespace ?? ''), namespace, ''),
    { kind: 'nft', namespace, text },
    ...last,
  ];
  return steps.filter(hasContent);
}

function onNode(line: string): NetworkStep {
  return { kind: 'ip', namespace: undefined, lines: [line] };
}

function differenceOf(part: Part, observed: SandboxState): StateDifference {
  const { namespace = '', ownsAll, ownsAddress, keepLink } = part;
  const desired = { ...emptyState, ...part };
  const own = ownsAll ? observed : ownEntries(desired, observed);
  const change = difference(own, desired, namespace, keepLink);
  if (ownsAddress === undefined) return change;
  const extra = [...observed.addresses].filter(
    (text) => ownsAddress(text) && !desired.addresses.has(text),
  );
  // Old addresses go last: a link that loses its only address loses its routes.
  const deletions = extra.map((text) => text.replace(/(\S+) (\S+)/, 'address delete $2 dev $1'));
  return {
    ...change,
    remove: [...change.remove, ...deletions],
    descriptions: [...change.descriptions, ...extra.map((text) => `extra address ${text}`)],
  };
}

function ownEntries(desired: Part & SandboxState, observed: SandboxState): SandboxState {
  const { ownsRoute } = desired;
  const ownRoutes = ownsRoute ? [...observed.routes].filter(([, hop]) => ownsRoute(hop)) : [];
  return {
    links: sharedKeys(observed.links, desired.links),
    addresses: shared(observed.addresses, desired.addresses),
    routes: new Map([...sharedKeys(observed.routes, desired.routes), ...ownRoutes]),
    neighbours: sharedKeys(observed.neighbours, desired.neighbours),
    tunnels: shared(observed.tunnels, desired.tunnels),
    rules: shared(observed.rules, desired.rules),
    rules6: shared(observed.rules6, desired.rules6),
  };
}

function shared(observed: ReadonlySet<string>, desired: ReadonlySet<string>): Set<string> {
  return new Set([...desired].filter((text) => observed.has(text)));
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

/** New routes are added before the nftables `rules` that use them, and old ones removed after. */
function stepsOf(change: StateDifference, namespace: NamespaceName, rules: string): NetworkStep[] {
  const filters = change.newTunnelLinks.map((name) => [`net.ipv4.conf.${name}.rp_filter`, '0']);
  const steps: NetworkStep[] = [
    { kind: 'ip', namespace, lines: change.deleteReplaced },
    { kind: 'ip', namespace: undefined, lines: change.createFromNode },
    { kind: 'sysctl', namespace, settings: change.sysctls },
    { kind: 'ip', namespace, lines: change.add },
    { kind: 'ip', namespace, lines: change.addRules6, family: 6 },
    { kind: 'bridge', namespace, lines: change.addTunnels },
    { kind: 'sysctl', namespace, settings: Object.fromEntries(filters) },
    { kind: 'nft', namespace, text: rules },
    { kind: 'ip', namespace, lines: change.remove },
    { kind: 'ip', namespace, lines: change.removeRules6, family: 6 },
    { kind: 'bridge', namespace, lines: change.removeTunnels },
  ];
  return steps.filter(hasContent);
}

function hasContent(step: NetworkStep): boolean {
  switch (step.kind) {
    case 'ip':
    case 'bridge':
      return step.lines.length > 0;
    case 'nft':
      return step.text !== '';
    case 'sysctl':
      return Object.keys(step.settings).length > 0;
    case 'delete-flows':
      return step.addresses.length > 0;
    case 'forward-ipv6':
      return true;
  }
}
