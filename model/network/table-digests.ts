/**
 * Lets a leader find out which rows a node lacks, whichever leader has sent its table. The keys of
 * rows spread them over buckets, and the digest of a bucket is the XOR of the hashes of its rows.
 */
import { sha256Hex } from '#lib/sha256';
import {
  type NetworkTable,
  type TableChange,
  TableEndpoint,
  TableNode,
  type TablePatch,
  TableService,
} from '#proto/gen/shoal';
import { endpointKey, nodeKey, serviceKey } from './table-rows.ts';

export type TableRow = TableNode | TableEndpoint | TableService;

/** Two different buckets have the same digest once in 2⁶⁴ comparisons. */
export const digestBytes = 8;
/** The digests of a table take at most 4 KiB. */
export const bucketsMax = 512;
/** A missed change costs about this many rows, and the digests half a byte for each row. */
const rowsPerBucket = 16;

export function keyOfRow(row: TableRow): string {
  if ('taskId' in row) return row.taskId;
  return 'nodeId' in row ? row.nodeId : row.serviceId;
}

/** Hashes the key with FNV-1a. Nodes and leaders of all versions must agree on the result. */
export function bucketOf(key: string, bucketCount: number): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  // The low bits depend only on the low bits of each character.
  return (hash >>> 16) % bucketCount;
}

function bytesOf(row: TableRow): Uint8Array {
  if ('taskId' in row) return TableEndpoint.encode(row);
  return 'nodeId' in row ? TableNode.encode(row) : TableService.encode(row);
}

/** Adds a row to the digest of its bucket, or takes it out again. */
export function toggleRow(digests: Uint8Array, row: TableRow): void {
  const start = bucketOf(keyOfRow(row), digests.length / digestBytes) * digestBytes;
  const hex = sha256Hex(bytesOf(row));
  for (let at = 0; at < digestBytes; at++) {
    const byte = Number.parseInt(hex.slice(2 * at, 2 * at + 2), 16);
    digests[start + at] = (digests[start + at] ?? 0) ^ byte;
  }
}

/** The number of buckets is a power of two, so that the leader can merge its own to match. */
export function digestsOf({ nodes, endpoints, services }: NetworkTable): Uint8Array {
  const rows = [...nodes, ...endpoints, ...services];
  let count = 1;
  while (count < bucketsMax && count * rowsPerBucket < rows.length) count *= 2;
  const digests = new Uint8Array(count * digestBytes);
  for (const row of rows) toggleRow(digests, row);
  return digests;
}

/** The change of rows and version that a patch means for the table that it was made for. */
export function changeOfPatch(
  before: NetworkTable,
  table: NetworkTable,
  { buckets, bucketCount }: Omit<TablePatch, 'table'>,
): TableChange {
  const replaced = new Set(buckets);
  const removed = <T>(old: readonly T[], set: readonly T[], keyOf: (row: T) => string) => {
    if (replaced.size === 0) return [];
    const kept = new Set(set.map(keyOf));
    return old
      .map(keyOf)
      .filter((key) => !kept.has(key) && replaced.has(bucketOf(key, bucketCount)));
  };
  return {
    networkId: table.networkId,
    fromVersion: before.version,
    toVersion: table.version,
    setNodes: table.nodes,
    removedNodes: removed(before.nodes, table.nodes, nodeKey),
    setEndpoints: table.endpoints,
    removedEndpoints: removed(before.endpoints, table.endpoints, endpointKey),
    setServices: table.services,
    removedServices: removed(before.services, table.services, serviceKey),
  };
}
