/** Indexes the rows of a table by something other than their key, and follows their changes. */

import { diffTables, endpointKey, type RowChange } from '#model/network/table-rows';
import type { NetworkTable, TableEndpoint } from '#proto/gen/shoal';

export type Replacement<T> = Pick<RowChange<T>, 'before' | 'now'>;

export class Groups<T extends object> {
  readonly #keyOf: (row: T) => string;
  readonly #groupsOf: (row: T) => readonly string[];
  /** Most groups have one row, for which a map would take several times the memory. */
  readonly #groups = new Map<string, T | Map<string, T>>();

  /** A row belongs to any number of groups. */
  constructor(keyOf: (row: T) => string, groupsOf: (row: T) => readonly string[]) {
    this.#keyOf = keyOf;
    this.#groupsOf = groupsOf;
  }

  /** The names of the groups that have rows. */
  names(): Iterable<string> {
    return this.#groups.keys();
  }

  /** In no particular order. */
  rows(name: string): T[] {
    const group = this.#groups.get(name);
    if (group === undefined) return [];
    return group instanceof Map ? [...group.values()] : [group];
  }

  /** Returns the names of the groups that got their first row, and of those that lost their last. */
  apply(changes: readonly Replacement<T>[]): { added: string[]; removed: string[] } {
    const emptied = new Set<string>();
    const added: string[] = [];
    for (const row of changes.flatMap(({ before }) => before ?? [])) {
      for (const name of this.#groupsOf(row)) if (this.#delete(name, row)) emptied.add(name);
    }
    for (const row of changes.flatMap(({ now }) => now ?? [])) {
      for (const name of this.#groupsOf(row))
        if (this.#add(name, row) && !emptied.delete(name)) added.push(name);
    }
    return { added, removed: [...emptied] };
  }

  /** Returns whether the group is new. */
  #add(name: string, row: T): boolean {
    const group = this.#groups.get(name);
    if (group instanceof Map) group.set(this.#keyOf(row), row);
    else if (group === undefined) this.#groups.set(name, row);
    else this.#groups.set(name, new Map([group, row].map((each) => [this.#keyOf(each), each])));
    return group === undefined;
  }

  /** Returns whether the group is gone. */
  #delete(name: string, row: T): boolean {
    const group = this.#groups.get(name);
    if (group instanceof Map) {
      group.delete(this.#keyOf(row));
      if (group.size > 0) return false;
    }
    return this.#groups.delete(name);
  }
}

/** Groups of the endpoints of one network. */
export class EndpointGroups extends Groups<TableEndpoint> {
  #table: NetworkTable | undefined;

  constructor(groupsOf: (row: TableEndpoint) => readonly string[]) {
    super(endpointKey, groupsOf);
  }

  /** Applies the changes since the table of the last call. */
  follow(table: NetworkTable | undefined): { added: string[]; removed: string[] } {
    const before = this.#table;
    this.#table = table;
    const isSame = table?.endpoints === before?.endpoints;
    return this.apply(isSame ? [] : diffTables(before, table).endpoints);
  }
}

/** The rows of the changes, before and after them. */
export function bothSides<T>(changes: readonly Replacement<T>[]): T[] {
  return changes.flatMap(({ before, now }) => [before, now]).filter((row) => row !== undefined);
}
