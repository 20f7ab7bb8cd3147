/** Makes the updates for one directory: it remembers what it has sent and sends the difference. */
import { isDeepStrictEqual } from 'node:util';
import type { NetworkTable } from '#proto/gen/shoal';
import type { DnsClient, TablesView } from '../types.ts';
import type { NodeClients } from './clients.ts';
import { type DirectoryUpdate, networkIdsOf, patchOf } from './directory.ts';

export class DirectoryUpdates {
  #node: NodeClients | undefined;
  #networkIds: ReadonlySet<string> = new Set();
  #tables: ReadonlyMap<string, NetworkTable> = new Map();

  /** Clients are compared only if `node` is another object than in the last call. */
  next(node: NodeClients, swarmTables: TablesView): DirectoryUpdate {
    const clients = node === this.#node ? { clients: [] } : this.#clientChanges(node);
    const before = this.#tables;
    const tables = [...this.#networkIds].flatMap(
      (id) => node.localTables.get(id) ?? swarmTables.table(id) ?? [],
    );
    this.#tables = new Map(tables.map((table) => [table.networkId, table]));
    return {
      ...clients,
      tables: tables
        .filter((table) => table !== before.get(table.networkId))
        .map((table) => patchOf(before.get(table.networkId), table)),
    };
  }

  #clientChanges(node: NodeClients): Omit<DirectoryUpdate, 'tables'> {
    const before = this.#node?.clients;
    const isChanged = ([address, client]: [string, DnsClient]): boolean =>
      !isDeepStrictEqual(client, before?.get(address));
    this.#node = node;
    this.#networkIds = networkIdsOf(node.clients.values());
    return { addresses: node.addresses, clients: [...node.clients].filter(isChanged) };
  }
}
