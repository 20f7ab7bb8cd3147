/**
 * Represents an nftables table as data: chains of rules, and maps and sets with elements. Rules are
 * written as the kernel prints them, so that the desired and the observed table can be compared.
 */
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

export interface NftTable {
  /** `inet`, `ip`, `ip6` or `netdev`. */
  readonly family: string;
  readonly name: string;
  readonly maps: ReadonlyMap<string, NftMap>;
  /** Chains that map elements jump to. They are added and removed one by one. */
  readonly targets: ReadonlyMap<string, readonly string[]>;
  /** Chains with a hook, which is their first line. A change of one replaces the whole table. */
  readonly hooks: ReadonlyMap<string, readonly string[]>;
}

/** Replaces the whole table in one transaction. */
export function renderTable(table: NftTable): string {
  const tableId = `${table.family} ${table.name}`;
  return [
    `table ${tableId}`,
    `delete table ${tableId}`,
    `table ${tableId} {`,
    ...[...table.maps].map(([name, { kind, type }]) => `  ${kind} ${name} { type ${type}; }`),
    ...[...table.targets, ...table.hooks].flatMap(([name, lines]) => [
      `  chain ${name} {`,
      ...lines.map((line) => `    ${line}`),
      '  }',
    ]),
    '}',
    ...[...table.maps].flatMap(([name, { elements }]) =>
      elementLines('add', tableId, name, [...elements]),
    ),
    '',
  ].join('\n');
}

/**
 * Renders the change from one table to another as one transaction; empty when they are equal.
 * Chains of backends are replaced one by one, so that other services keep their turn. A changed
 * hook replaces the whole table.
 */
export function renderChange(from: NftTable | undefined, to: NftTable): string {
  if (from === undefined || !hasSameStructure(from, to)) return renderTable(to);
  const tableId = `${to.family} ${to.name}`;
  const changed = entriesWhere(
    to.targets,
    (name, lines) => !isSameList(from.targets.get(name), lines),
  );
  const gone = [...from.targets.keys()].filter((name) => !to.targets.has(name));
  const lines = [
    ...changed.flatMap(([name, rules]) => [
      `add chain ${tableId} ${name}`,
      `flush chain ${tableId} ${name}`,
      ...rules.map((rule) => `add rule ${tableId} ${name} ${rule}`),
    ]),
    ...[...to.maps].flatMap(([name, map]) =>
      elementChanges(tableId, name, from.maps.get(name), map),
    ),
    ...gone.map((name) => `delete chain ${tableId} ${name}`),
  ];
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}

/** Describes what is missing, extra or wrong in `from`, compared with `to`. */
export function describeChange(from: NftTable | undefined, to: NftTable): string[] {
  const tableId = `${to.family} ${to.name}`;
  if (from === undefined) return [`missing nft table ${tableId}`];
  const found: string[] = [];
  const chains = (table: NftTable) => new Map([...table.targets, ...table.hooks]);
  const [before, after] = [chains(from), chains(to)];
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
export function parseTable(text: string, targetPrefix: string): NftTable | undefined {
  const head = /^table (\S+) (\S+) \{/.exec(text);
  if (head === null) return undefined;
  const maps = new Map<string, NftMap>();
  const targets = new Map<string, readonly string[]>();
  const hooks = new Map<string, readonly string[]>();
  for (const [, kind = '', name = '', body = ''] of text.matchAll(
    /\n\t(map|set|chain) (\S+) \{\n([\s\S]*?)\n\t\}/g,
  )) {
    if (kind === 'chain') {
      const lines = body.split('\n').map((line) => line.trim());
      (name.startsWith(targetPrefix) ? targets : hooks).set(name, lines);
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

function elementChanges(
  tableId: string,
  name: string,
  from: NftMap | undefined,
  to: NftMap,
): string[] {
  const before = from?.elements ?? new Map<string, string>();
  const old = entriesWhere(before, (key, value) => to.elements.get(key) !== value);
  const added = entriesWhere(to.elements, (key, value) => before.get(key) !== value);
  return [
    ...elementLines(
      'delete',
      tableId,
      name,
      old.map(([key]) => [key, '']),
    ),
    ...elementLines('add', tableId, name, added),
  ];
}

function elementLines(
  verb: 'add' | 'delete',
  tableId: string,
  name: string,
  elements: readonly (readonly [string, string])[],
): string[] {
  if (elements.length === 0) return [];
  const list = elements.map(([key, value]) => (value === '' ? key : `${key} : ${value}`));
  return [`${verb} element ${tableId} ${name} { ${list.join(', ')} }`];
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
