/**
 * The network tables of all simulated workers. Each worker receives its own bytes and checks that
 * they fit its version. The rows of a version are kept once, and decoded when a worker needs their
 * digests: the rows of a thousand nodes would take more memory and time than the machine has.
 */
import { applyMessage, withoutPatches } from '#agent/tables/apply';
import { assert, must } from '#lib/assert';
import { digestsOf } from '#model/network/table-digests';
import { Reader } from '#proto/codec/runtime';
import { NetworkTable, TableChange, TablePatch, TablesMessage } from '#proto/gen/shoal';

/** Field numbers of `proto/shoal/v1/network.proto`. Encoders write fields in this order. */
const tablesField = 1;
const changesField = 2;
const patchesField = 6;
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

function patchWithoutRows(bytes: Uint8Array): TablePatch {
  const reader = Reader.create(bytes);
  reader.uint32();
  return TablePatch.create({ table: NetworkTable.decode(withoutRows(reader.bytes())) });
}

const { decode } = TablesMessage;

/** For each table, change and patch that `decodeVersions` returns: a message with only that part. */
const wholeParts = new WeakMap<object, Uint8Array>();

/** Decodes a message without its rows. */
export function decodeVersions(bytes: Uint8Array): TablesMessage {
  const reader = Reader.create(bytes);
  const tables: NetworkTable[] = [];
  const changes: TableChange[] = [];
  const patches: TablePatch[] = [];
  const rest: Uint8Array[] = [];
  for (let start = 0; start < reader.len; start = reader.pos) {
    const tag = reader.uint32();
    const add = <T extends object>(parts: T[], part: T): void => {
      parts.push(part);
      wholeParts.set(part, bytes.subarray(start, reader.pos));
    };
    const field = tag >>> 3;
    if (field === tablesField) add(tables, NetworkTable.decode(withoutRows(reader.bytes())));
    else if (field === changesField) add(changes, TableChange.decode(withoutRows(reader.bytes())));
    else if (field === patchesField) add(patches, patchWithoutRows(reader.bytes()));
    else {
      reader.skipType(tag & 7);
      rest.push(bytes.subarray(start, reader.pos));
    }
  }
  return { ...decode(Buffer.concat(rest)), tables, changes, patches };
}

/** How to get the rows of a version: apply a message to the version `base`, or to nothing. */
interface Recipe {
  readonly base: number | undefined;
  readonly message: Uint8Array;
  table?: NetworkTable;
  digests?: Uint8Array;
}

/** By network id and version. */
const recipes = new Map<string, Recipe>();

/** Notes that a part of a message from `decodeVersions` leads from `base` to `version`. */
export function keepVersion(id: string, version: number, part: object, base?: number): void {
  const known = recipes.get(`${id} ${version}`);
  // A change replaces a whole table, which takes far more memory.
  const isSmaller = base !== undefined && base < version && known?.base === undefined;
  if (known !== undefined && !isSmaller) return;
  const message = new Uint8Array(must(wholeParts.get(part), 'decodeVersions has decoded it'));
  recipes.set(`${id} ${version}`, { ...known, base, message });
}

/** The digests that an agent with this version sends. */
export function digestsOfVersion(id: string, version: number): Uint8Array {
  const recipeOf = (at: number): Recipe => must(recipes.get(`${id} ${at}`), 'a worker has kept it');
  const wanted = recipeOf(version);
  if (wanted.digests !== undefined) return wanted.digests;
  const steps: Recipe[] = [];
  let from: Recipe | undefined = wanted;
  while (from !== undefined && from.table === undefined) {
    steps.push(from);
    from = from.base === undefined ? undefined : recipeOf(from.base);
  }
  let tables: ReadonlyMap<string, NetworkTable> = new Map(from?.table && [[id, from.table]]);
  for (const { message } of steps.reverse()) {
    const result = applyMessage(tables, withoutPatches(tables, decode(message)));
    assert(result.kind === 'applied', 'each step begins at the version of the previous one');
    tables = result.tables;
  }
  wanted.table = must(tables.get(id), 'the first step is a whole table');
  wanted.digests = digestsOf(wanted.table);
  return wanted.digests;
}
