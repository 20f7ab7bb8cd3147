/**
 * Encodes each table and each change once, however many nodes get it. In protobuf, the
 * concatenation of messages is their merge, so a message can be put together from such parts.
 */

import { headOfTable, rowsOfTable } from '#model/network/table-rows';
import { NetworkTable, NetworkTablesService, TablesMessage } from '#proto/gen/shoal';
import { tableRowsPerMessageMax } from './limits.ts';

/** The tag of `TablesMessage.tables`. */
const tablesTag = 0x0a;

const encoded = new WeakMap<object, Uint8Array>();

function once(part: object, encodePart: () => Uint8Array): Uint8Array {
  let bytes = encoded.get(part);
  if (bytes === undefined) {
    // Copy the bytes, because they may be a slice that keeps a large buffer alive.
    bytes = new Uint8Array(encodePart());
    encoded.set(part, bytes);
  }
  return bytes;
}

function messageWith(fields: Partial<TablesMessage>): Uint8Array {
  return TablesMessage.encode(TablesMessage.create(fields));
}

function tableWith(fields: Partial<NetworkTable>): Uint8Array {
  return NetworkTable.encode(NetworkTable.create(fields));
}

/** While a large network fills, each version goes whole to some node. Its rows are encoded once. */
function tableParts(table: NetworkTable): Uint8Array[] {
  if (rowsOfTable(table) <= tableRowsPerMessageMax) {
    return [once(table, () => messageWith({ tables: [table] }))];
  }
  const parts = [
    once(table, () => tableWith({ ...headOfTable(table), version: table.version })),
    ...table.nodes.map((row) => once(row, () => tableWith({ nodes: [row] }))),
    ...table.endpoints.map((row) => once(row, () => tableWith({ endpoints: [row] }))),
    ...table.services.map((row) => once(row, () => tableWith({ services: [row] }))),
  ];
  const prefix = [tablesTag];
  let length = parts.reduce((sum, part) => sum + part.length, 0);
  for (; length > 0x7f; length >>>= 7) prefix.push((length & 0x7f) | 0x80);
  parts.unshift(Uint8Array.of(...prefix, length));
  return parts;
}

function encodeParts({ tables, changes, patches, ...rest }: TablesMessage): Uint8Array[] {
  const others = [
    ...changes.map((change) => once(change, () => messageWith({ changes: [change] }))),
    messageWith(rest),
    ...patches.map((patch) => once(patch, () => messageWith({ patches: [patch] }))),
  ];
  return ([] as Uint8Array[]).concat(...tables.map(tableParts), others);
}

function encode(message: TablesMessage): Uint8Array {
  return Buffer.concat(encodeParts(message));
}

const { methods } = NetworkTablesService;

/** The service as the leader serves it. Its bytes decode as those of the generated encoder do. */
export const sharedTablesService: typeof NetworkTablesService = {
  ...NetworkTablesService,
  methods: {
    ...methods,
    watch: {
      ...methods.watch,
      isFannedOut: true,
      response: { ...TablesMessage, encode, encodeParts },
    },
  },
};
