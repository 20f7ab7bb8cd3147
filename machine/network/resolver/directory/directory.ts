/**
 * Holds all that the resolver knows: the containers by address, and the tables of their networks.
 * The agent sends it updates, which are plain data because they may go to another process. Pure.
 */
import type { NetworkTable, TableEndpoint, TableService } from '#proto/gen/shoal';
import type { Replacement } from '../../rows/groups.ts';
import { passOnNames } from '../network-names.ts';
import type { DnsClient, TablesView } from '../types.ts';

/** The rows that differ from those of the previous table, by position. */
interface RowPatch<T> {
  readonly length: number;
  readonly rows: readonly (readonly [position: number, row: T])[];
}

interface TablePatch {
  /** The table without rows. */
  readonly head: NetworkTable;
  readonly endpoints: RowPatch<TableEndpoint>;
  readonly services: RowPatch<TableService>;
}

export interface DirectoryUpdate {
  /** The addresses of all containers, if they have changed. Other clients are forgotten. */
  readonly addresses?: readonly string[];
  readonly clients: readonly (readonly [address: string, client: DnsClient])[];
  readonly tables: readonly TablePatch[];
}

/** A change of a table leaves its other rows in their places, so a patch is as small as the change. */
export function patchOf(before: NetworkTable | undefined, now: NetworkTable): TablePatch {
  return {
    head: { ...now, nodes: [], endpoints: [], services: [] },
    endpoints: rowPatchOf(before?.endpoints ?? [], now.endpoints),
    services: rowPatchOf(before?.services ?? [], now.services),
  };
}

function rowPatchOf<T>(before: readonly T[], now: readonly T[]): RowPatch<T> {
  const rows: [number, T][] = [];
  if (now === before) return { length: now.length, rows };
  for (let position = 0; position < now.length; position++) {
    const row = now[position] as T;
    if (row !== before[position]) rows.push([position, row]);
  }
  return { length: now.length, rows };
}

function patched<T>(before: readonly T[] | undefined, { length, rows }: RowPatch<T>): T[] {
  const now = before?.slice(0, length) ?? [];
  for (const [position, row] of rows) now[position] = row;
  return now;
}

function replacementsOf<T>(before: readonly T[], { length, rows }: RowPatch<T>): Replacement<T>[] {
  return [
    ...rows.map(([position, now]) => ({ before: before[position], now })),
    ...before.slice(length).map((row) => ({ before: row, now: undefined })),
  ];
}

export class Directory implements TablesView {
  readonly #clients = new Map<string, DnsClient>();
  readonly #tables = new Map<string, NetworkTable>();

  client(address: string): DnsClient | undefined {
    return this.#clients.get(address);
  }

  table(networkId: string): NetworkTable | undefined {
    return this.#tables.get(networkId);
  }

  /** Keeps the clients and tables that the update omits: a restarted agent learns them one by one. */
  apply({ addresses, clients, tables }: DirectoryUpdate): void {
    for (const [address, client] of clients) this.#clients.set(address, client);
    for (const { head, endpoints, services } of tables) {
      const before = this.#tables.get(head.networkId);
      const now = {
        ...head,
        endpoints: patched(before?.endpoints, endpoints),
        services: patched(before?.services, services),
      };
      this.#tables.set(head.networkId, now);
      if (before === undefined) continue;
      passOnNames(before, now, {
        endpoints: replacementsOf(before.endpoints, endpoints),
        services: replacementsOf(before.services, services),
      });
    }
    if (addresses === undefined) return;
    retain(this.#clients, new Set(addresses));
    retain(this.#tables, networkIdsOf(this.#clients.values()));
  }

  /** The update that makes an empty directory equal to this one. */
  snapshot(): DirectoryUpdate {
    return {
      clients: [...this.#clients],
      tables: [...this.#tables.values()].map((table) => patchOf(undefined, table)),
    };
  }
}

export function networkIdsOf(clients: Iterable<DnsClient>): Set<string> {
  return new Set([...clients].flatMap(({ networkIds }) => networkIds));
}

function retain(entries: Map<string, unknown>, keys: ReadonlySet<string>): void {
  for (const key of entries.keys()) if (!keys.has(key)) entries.delete(key);
}
