/**
 * Represents an nftables table as data: chains of rules, and maps and sets with elements. Rules are
 * written as the kernel prints them, so that the desired and the observed table can be compared.
 */
import { must } from '#lib/assert';
import type { Balancer, Datum, Element, Operation, TableChange } from '../kernel/operations.ts';
import { entriesWhere } from './state.ts';

/** Prefix of the chains that map elements jump to. */
export const targetPrefix = 'svc_';

export interface NftMap {
  readonly kind: 'map' | 'set';
  /** For example `ipv4_addr : verdict`. */
  readonly type: string;
  /** From key to value; the values of a set are empty. */
  readonly elements: ReadonlyMap<string, string>;
}

/** A chain that map elements jump to. */
export interface Target {
  readonly rules: readonly string[];
  /** What the rules do. Absent in a table that was read from the kernel. */
  readonly balancer?: Balancer;
}

export interface NftTable {
  /** `inet`, `ip`, `ip6` or `netdev`. */
  readonly family: string;
  readonly name: string;
  readonly maps: ReadonlyMap<string, NftMap>;
  /** They are added and removed one by one. */
  readonly targets: ReadonlyMap<string, Target>;
  /** Chains with a hook, which is their first line. A change of one replaces the whole table. */
  readonly hooks: ReadonlyMap<string, readonly string[]>;
}

export type Chains = Record<string, readonly string[]>;
export type Maps = Record<string, NftMap>;

/** Returns a table without targets. */
export function nftTable(family: string, name: string, chains: Chains, maps: Maps = {}): NftTable {
  const hooks = new Map(Object.entries(chains));
  return { family, name, maps: new Map(Object.entries(maps)), targets: new Map(), hooks };
}

/** Replaces the whole table in one transaction. */
export function renderTable(table: NftTable): string {
  const tableId = `${table.family} ${table.name}`;
  return [
    `table ${tableId}`,
    `delete table ${tableId}`,
    `table ${tableId} {`,
    ...[...table.maps].map(([name, { kind, type }]) => `  ${kind} ${name} { type ${type}; }`),
    ...[...chainsOf(table)].flatMap(([name, lines]) => [
      `  chain ${name} {`,
      ...lines.map((line) => `    ${line}`),
      '  }',
    ]),
    '}',
    ...[...table.maps].flatMap(([name, { elements }]) => {
      const list = [...elements].map(([key, value]) => (value === '' ? key : `${key} : ${value}`));
      return list.length === 0 ? [] : [`add element ${tableId} ${name} { ${list.join(', ')} }`];
    }),
    '',
  ].join('\n');
}

function chainsOf({ targets, hooks }: NftTable): Map<string, readonly string[]> {
  return new Map([...[...targets].map(([name, { rules }]) => [name, rules] as const), ...hooks]);
}

/**
 * Plans the change from each table of `from` to that of `to`. Chains of backends are replaced one
 * by one, so that other services keep their turn. A changed hook replaces the whole table.
 */
export function planTables(
  from: readonly (NftTable | undefined)[],
  to: readonly NftTable[],
): Operation[] {
  let text = '';
  let changes: readonly TableChange[] = [];
  for (const [index, table] of to.entries()) {
    const old = from[index];
    if (old === undefined || !hasSameStructure(old, table)) text += renderTable(table);
    else changes = changes.concat(changesOf(old, table));
  }
  const operations: Operation[] = text === '' ? [] : [{ kind: 'write-tables', text }];
  if (changes.length > 0) operations.push({ kind: 'change-tables', changes });
  return operations;
}

function changesOf(from: NftTable, to: NftTable): TableChange[] {
  const table = { family: to.family, name: to.name };
  const changed = entriesWhere(
    to.targets,
    (name, { rules }) => !isSameList(from.targets.get(name)?.rules, rules),
  );
  const gone = [...from.targets.keys()].filter((name) => !to.targets.has(name));
  return [
    ...changed.map(([chain, target]): TableChange => {
      const balancer = must(target.balancer, 'a desired target has a balancer');
      return { kind: 'set-balancer', table, chain, balancer };
    }),
    ...[...to.maps].flatMap(([set, { type, elements }]) => {
      const before = from.maps.get(set)?.elements ?? new Map<string, string>();
      const old = entriesWhere(before, (key, value) => elements.get(key) !== value);
      const added = entriesWhere(elements, (key, value) => before.get(key) !== value);
      const both = [
        { kind: 'delete-elements', elements: old.map(([key]) => elementOf(type, key, '')) },
        { kind: 'add-elements', elements: added.map((entry) => elementOf(type, ...entry)) },
      ] as const;
      return both.flatMap((each) => (each.elements.length === 0 ? [] : { ...each, table, set }));
    }),
    ...gone.map((chain): TableChange => ({ kind: 'delete-chain', table, chain })),
  ];
}

/** Describes what is missing, extra or wrong in `from`, compared with `to`. */
export function describeChange(from: NftTable | undefined, to: NftTable): string[] {
  const tableId = `${to.family} ${to.name}`;
  if (from === undefined) return [`missing nft table ${tableId}`];
  const found: string[] = [];
  const [before, after] = [chainsOf(from), chainsOf(to)];
  for (const [name, rules] of after) {
    if (!before.has(name)) found.push(`missing nft chain ${tableId} ${name}`);
    else if (!isSameList(before.get(name), rules)) found.push(`wrong nft chain ${tableId} ${name}`);
  }
  for (const name of before.keys()) {
    if (!after.has(name)) found.push(`extra nft chain ${tableId} ${name}`);
  }
  for (const name of new Set([...from.maps.keys(), ...to.maps.keys()])) {
    const has = from.maps.get(name)?.elements ?? new Map<string, string>();
    const wants = to.maps.get(name)?.elements ?? new Map<string, string>();
    if (!from.maps.has(name)) found.push(`missing nft map ${tableId} ${name}`);
    for (const [key, value] of wants) {
      if (has.get(key) === value) continue;
      found.push(`${has.has(key) ? 'wrong' : 'missing'} nft element ${tableId} ${name} ${key}`);
    }
    for (const key of has.keys()) {
      if (!wants.has(key)) found.push(`extra nft element ${tableId} ${name} ${key}`);
    }
  }
  return found;
}

/** Parses the output of `nft list table`; undefined when it is empty. */
export function parseTable(text: string): NftTable | undefined {
  const head = /^table (\S+) (\S+) \{/.exec(text);
  if (head === null) return undefined;
  const maps = new Map<string, NftMap>();
  const targets = new Map<string, Target>();
  const hooks = new Map<string, readonly string[]>();
  for (const [, kind = '', name = '', body = ''] of text.matchAll(
    /\n\t(map|set|chain) (\S+) \{\n([\s\S]*?)\n\t\}/g,
  )) {
    if (kind === 'chain') {
      const lines = body.split('\n').map((line) => line.trim());
      if (name.startsWith(targetPrefix)) targets.set(name, { rules: lines });
      else hooks.set(name, lines);
    } else {
      const type = /type (.*)/.exec(body)?.[1] ?? '';
      const list = /elements = \{([\s\S]*)\}/.exec(body)?.[1] ?? '';
      maps.set(name, { kind: kind === 'map' ? 'map' : 'set', type, elements: parseElements(list) });
    }
  }
  return { family: head[1] ?? '', name: head[2] ?? '', maps, targets, hooks };
}

function parseElements(list: string): Map<string, string> {
  const entries = list
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
  return new Map(
    entries.map((entry) => {
      // IPv6 addresses contain colons, too, but without spaces around them.
      const [key = '', value = ''] = entry.split(' : ');
      return [key, value];
    }),
  );
}

/** The elements with their fields; none if there is no such map. */
export function elementsOf(map: NftMap | undefined): Element[] {
  return map === undefined ? [] : [...map.elements].map((entry) => elementOf(map.type, ...entry));
}

/** Elements are kept as `nft` lists them. The type of their set says what their fields are. */
function elementOf(type: string, key: string, value: string): Element {
  const [keyType = '', valueType = ''] = type.split(' : ');
  if (value === '') return { key: dataOf(keyType, key) };
  const isJump = valueType === 'verdict';
  return {
    key: dataOf(keyType, key),
    value: isJump ? { goto: value.slice('goto '.length) } : dataOf(valueType, value),
  };
}

const datumTypes = new Map<string, Datum['type']>([
  ['ipv4_addr', 'address'],
  ['ipv6_addr', 'address'],
  ['ether_addr', 'hardware'],
  ['inet_proto', 'protocol'],
  ['inet_service', 'port'],
  ['mark', 'mark'],
]);

function dataOf(types: string, text: string): Datum[] {
  const values = text.split(' . ');
  return types.split(' . ').map((name, index) => {
    const type = must(datumTypes.get(name), `sets of ${name} are known`);
    const value = values[index] ?? '';
    return type === 'port' || type === 'mark' ? { type, value: Number(value) } : { type, value };
  });
}

/** Whether one table becomes the other without being replaced. */
export function hasSameStructure(from: NftTable, to: NftTable): boolean {
  return (
    from.hooks.size === to.hooks.size &&
    [...to.hooks].every(([name, lines]) => isSameList(from.hooks.get(name), lines)) &&
    from.maps.size === to.maps.size &&
    [...to.maps].every(([name, { type }]) => from.maps.get(name)?.type === type)
  );
}

export function isSameList<T>(one: readonly T[] | undefined, other: readonly T[]): boolean {
  return (
    one === other || (one?.length === other.length && one.every((line, at) => line === other[at]))
  );
}
