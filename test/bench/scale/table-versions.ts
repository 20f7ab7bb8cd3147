/**
 * Decodes the network tables without their rows. A real node decodes only its own messages; the rows
 * of a thousand nodes would take more CPU time than the machine has.
 */
import { Reader } from '#proto/codec/runtime';
import { NetworkTable, TableChange, TablesMessage } from '#proto/gen/shoal';

/** Field numbers of `proto/shoal/v1/network.proto`. Encoders write fields in this order. */
const tablesField = 1;
const changesField = 2;
const lastVersionField = 3;

function withoutRows(bytes: Uint8Array): Uint8Array {
  const reader = Reader.create(bytes);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    reader.skipType(tag & 7);
    if (tag >>> 3 === lastVersionField) break;
  }
  return bytes.subarray(0, reader.pos);
}

const { decode } = TablesMessage;

export function decodeVersions(bytes: Uint8Array): TablesMessage {
  const reader = Reader.create(bytes);
  const tables: NetworkTable[] = [];
  const changes: TableChange[] = [];
  let restAt = 0;
  for (; restAt < reader.len; restAt = reader.pos) {
    const field = reader.uint32() >>> 3;
    if (field === tablesField) tables.push(NetworkTable.decode(withoutRows(reader.bytes())));
    else if (field === changesField) changes.push(TableChange.decode(withoutRows(reader.bytes())));
    else break;
  }
  return { ...decode(bytes.subarray(restAt)), tables, changes };
}
