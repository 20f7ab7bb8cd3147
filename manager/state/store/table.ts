/**
 * A table as an immutable value: objects by id, and indexes that map keys to ids. A change returns
 * a new table. Tables do not know the type of their objects; `TableReader` restores it for callers.
 */
import { OrderedMap, type Owner } from './ordered-map.ts';
import { schema } from './schema.ts';
import type { Indexes, Objects, TableName, TableView } from './types.ts';

export type StoredObject = Objects[TableName];

export interface Table {
  readonly objects: OrderedMap<StoredObject>;
  /** In the order of `schema`. Keys are made by `indexEntryKey`, values are ids. */
  readonly indexes: readonly OrderedMap<string>[];
}

interface ErasedIndex {
  readonly name: string;
  readonly keysOf: (object: StoredObject) => readonly string[];
}

function eraseIndexes(table: TableName): readonly ErasedIndex[] {
  const indexes: object = schema[table].indexes;
  return Object.entries(indexes).map(([name, keysOf]) => ({ name, keysOf }));
}

/** The indexes of each table, without the type of its objects. */
const erased = Object.fromEntries(
  (Object.keys(schema) as TableName[]).map((table) => [table, eraseIndexes(table)]),
) as Readonly<Record<TableName, readonly ErasedIndex[]>>;

export function emptyTable(name: TableName): Table {
  return { objects: OrderedMap.empty(), indexes: erased[name].map(() => OrderedMap.empty()) };
}

/**
 * Entries with the same key are adjacent and sorted by id. The length prefix keeps a key apart from
 * longer keys that start with it, whatever characters they contain.
 */
function indexEntryKey(key: string, id: string): string {
  return `${key.length}:${key}/${id}`;
}

const noKeys: readonly string[] = [];

function updateKeys(
  index: OrderedMap<string>,
  id: string,
  from: readonly string[],
  to: readonly string[],
  owner: Owner,
): OrderedMap<string> {
  if (from.length === 1 && to.length === 1 && from[0] === to[0]) return index;
  let result = index;
  for (const key of from) {
    if (!to.includes(key)) result = result.without(indexEntryKey(key, id), owner);
  }
  for (const key of to) {
    if (!from.includes(key)) result = result.with(indexEntryKey(key, id), id, owner);
  }
  return result;
}

function updateIndexes(
  name: TableName,
  table: Table,
  previous: StoredObject | undefined,
  next: StoredObject | undefined,
  owner: Owner,
): readonly OrderedMap<string>[] {
  const id = (next ?? previous)?.id ?? '';
  return table.indexes.map((index, position) => {
    const keysOf = erased[name][position]?.keysOf;
    if (keysOf === undefined) return index;
    const from = previous === undefined ? noKeys : keysOf(previous);
    const to = next === undefined ? noKeys : keysOf(next);
    return updateKeys(index, id, from, to, owner);
  });
}

/** Returns the table with the object created or replaced. */
export function withObject(
  name: TableName,
  table: Table,
  object: StoredObject,
  owner: Owner,
): Table {
  const previous = table.objects.get(object.id);
  return {
    objects: table.objects.with(object.id, object, owner),
    indexes: updateIndexes(name, table, previous, object, owner),
  };
}

/** Returns the table without the object, or the same table if it has no such object. */
export function withoutObject(name: TableName, table: Table, id: string, owner: Owner): Table {
  const previous = table.objects.get(id);
  if (previous === undefined) return table;
  return {
    objects: table.objects.without(id, owner),
    indexes: updateIndexes(name, table, previous, undefined, owner),
  };
}

/** The ids under `key`, sorted. */
function idsWhere(name: TableName, table: Table, index: string, key: string): readonly string[] {
  const position = erased[name].findIndex((entry) => entry.name === index);
  return table.indexes[position]?.valuesWithPrefix(indexEntryKey(key, '')) ?? [];
}

/** The id of another object with the same name, if the table requires unique names. */
export function holderOfName(
  name: TableName,
  table: Table,
  object: StoredObject,
): string | undefined {
  if (!schema[name].uniqueName) return undefined;
  const keysOf = erased[name].find((entry) => entry.name === 'name')?.keysOf;
  const key = keysOf?.(object)[0];
  if (key === undefined) return undefined;
  return idsWhere(name, table, 'name', key).find((id) => id !== object.id);
}

/** Calls `tables` on each access, so it always reads the present table. */
export class TableReader<T extends TableName> implements TableView<T> {
  readonly #name: T;
  readonly #tables: () => Readonly<Record<TableName, Table>>;

  constructor(name: T, tables: () => Readonly<Record<TableName, Table>>) {
    this.#name = name;
    this.#tables = tables;
  }

  get tables(): Readonly<Record<TableName, Table>> {
    return this.#tables();
  }

  #current(): Table {
    return this.#tables()[this.#name];
  }

  get size(): number {
    return this.#current().objects.size;
  }

  get(id: string): Objects[T] | undefined {
    return this.#current().objects.get(id) as Objects[T] | undefined;
  }

  all(): readonly Objects[T][] {
    return this.#current().objects.values() as Objects[T][];
  }

  where(index: Indexes[T], key: string): readonly Objects[T][] {
    const table = this.#current();
    const wanted = index === 'name' ? key.toLowerCase() : key;
    const ids = idsWhere(this.#name, table, index, wanted);
    return ids.map((id) => table.objects.get(id) as Objects[T]);
  }

  withIdPrefix(prefix: string): readonly Objects[T][] {
    return this.#current().objects.valuesWithPrefix(prefix) as Objects[T][];
  }
}
