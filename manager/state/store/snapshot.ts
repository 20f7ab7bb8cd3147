/**
 * Encodes the whole store as a stream of chunks, and decodes it. The joined chunks are one
 * `StoreSnapshot` message, so they may be split differently on the way. Neither end holds more than
 * one chunk at a time.
 */

import { joined } from '#lib/chunks';
import { messageOf, ShoalError } from '#lib/errors';
import { nextTurn } from '#lib/slices';
import { Reader, Writer } from '#proto/codec/runtime';
import type { Network } from '#proto/gen/swarm';
import {
  type StoreEvent,
  type StoreEventFloor,
  StoreSnapshot,
  writeStoreSnapshot,
} from '#proto/gen/swarm';
import { snapshotChunkBytes, snapshotObjectBytesMax } from './limits.ts';
import { loaded, savedFormIn } from './migration.ts';
import type { Owner } from './ordered-map.ts';
import { tableNames } from './schema.ts';
import { emptyState, type State, type Tables, versionOf } from './state.ts';
import { type StoredObject, withObject } from './table.ts';
import { withSharedParts } from './task-parts.ts';
import type { Backlog, TableName } from './types.ts';

const fields = {
  node: 'nodes',
  service: 'services',
  task: 'tasks',
  network: 'networks',
  cluster: 'clusters',
  secret: 'secrets',
  config: 'configs',
  resource: 'resources',
  extension: 'extensions',
  volume: 'volumes',
} as const satisfies Record<TableName, keyof StoreSnapshot>;

export interface Decoded extends State {
  readonly backlog: Backlog;
}

function* partsOf(state: State): Generator<Partial<StoreSnapshot>> {
  yield { version: state.version };
  const savedForm = savedFormIn(state.tables);
  for (const table of tableNames) {
    for (const object of state.tables[table].objects.values()) {
      yield { [fields[table]]: [savedForm(object)] };
    }
  }
}

function* chunksOf(parts: Iterable<Partial<StoreSnapshot>>): Generator<Uint8Array> {
  let writer = Writer.create();
  for (const part of parts) {
    writeStoreSnapshot(StoreSnapshot.create(part), writer);
    if (writer.len < snapshotChunkBytes) continue;
    yield writer.finish();
    writer = Writer.create();
  }
  if (writer.len > 0) yield writer.finish();
}

/** The arguments are immutable, so the stream may be slow. Other work can run between chunks. */
export async function* encodeSnapshot(
  state: State,
  backlog: Iterable<Uint8Array> = [],
): AsyncGenerator<Uint8Array, void, void> {
  for (const chunks of [chunksOf(partsOf(state)), joined(backlog, snapshotChunkBytes)]) {
    for await (const chunk of chunks) {
      yield chunk;
      if (chunk.length >= snapshotChunkBytes) await nextTurn();
    }
  }
}

async function* partsIn(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<StoreSnapshot> {
  let rest: Uint8Array = new Uint8Array(0);
  for await (const chunk of chunks) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const end = wholeFieldsLength(bytes);
    yield decodePart(bytes.subarray(0, end));
    rest = bytes.slice(end);
    if (rest.length > snapshotObjectBytesMax) throw damaged('an object is too large');
    await nextTurn();
  }
  if (rest.length > 0) throw damaged('it ends in the middle of an object');
}

/**
 * Throws `data_loss` if the bytes are not a complete snapshot. Objects that `current` has in the
 * same version are taken from there, so that comparing references still shows what has changed.
 */
export async function decodeSnapshot(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  current: State,
): Promise<Decoded> {
  const loader = new Loader(current);
  for await (const part of partsIn(chunks)) loader.load(part);
  return loader.finish();
}

/** The lists of a snapshot. Networks and services come before the tasks that share their parts. */
const lists = [...tableNames.map((table) => fields[table]), 'events', 'eventFloors'] as const;
/** Larger than any object, so that few bytes are copied twice. */
const readBytesMin = 4 * 1024 * 1024;

/** Like `StoreSnapshot.decode`, for a snapshot of any size. Throws `data_loss`. */
export async function readSnapshot(chunks: Iterable<Uint8Array>): Promise<StoreSnapshot> {
  const parts: StoreSnapshot[] = [];
  for await (const part of partsIn(joined(chunks, readBytesMin))) parts.push(part);
  const version = parts.reduce((newest, part) => Math.max(newest, part.version), 0);
  const entries = lists.map((list) => [
    list,
    parts.flatMap((part): readonly object[] => part[list]),
  ]);
  return StoreSnapshot.create({ version, ...Object.fromEntries(entries) });
}

/** Like `StoreSnapshot.encode`, for a snapshot of any size. It encodes each chunk when it is read. */
export function writeSnapshot(snapshot: StoreSnapshot): Iterable<Uint8Array> {
  const objects = lists.flatMap((list) => snapshot[list].map((one) => ({ [list]: [one] })));
  return chunksOf([{ version: snapshot.version }, ...objects]);
}

/** The state shares the objects of the snapshot, which it freezes. */
export function stateOfSnapshot(snapshot: StoreSnapshot): State {
  const loader = new Loader(emptyState());
  loader.load(snapshot);
  return loader.finish();
}

function damaged(reason: string, cause?: unknown): ShoalError {
  const message = `the snapshot of the store is damaged: ${reason}`;
  return new ShoalError('data_loss', message, { cause });
}

function decodePart(bytes: Uint8Array): StoreSnapshot {
  try {
    return StoreSnapshot.decode(bytes);
  } catch (error) {
    throw damaged(messageOf(error), error);
  }
}

/** Returns the length of the leading bytes that are complete fields of the message. */
function wholeFieldsLength(bytes: Uint8Array): number {
  const reader = Reader.create(bytes);
  let end = 0;
  try {
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      reader.skipType(tag & 7);
      end = reader.pos;
    }
  } catch (error) {
    // The reader throws RangeError when the bytes end in the middle of a field.
    if (!(error instanceof RangeError)) throw damaged(String(error), error);
  }
  return end;
}

class Loader {
  readonly #owner: Owner = {};
  readonly #current: State;
  readonly #events: StoreEvent[] = [];
  readonly #eventFloors: StoreEventFloor[] = [];
  readonly #networks = new Map<string, Network>();
  #tables: Record<TableName, Tables[TableName]> = { ...emptyState().tables };
  #version = 0;
  #newestObject = 0;

  constructor(current: State) {
    this.#current = current;
  }

  load(part: StoreSnapshot): void {
    this.#version = Math.max(this.#version, part.version);
    for (const event of part.events) this.#events.push(event);
    for (const floor of part.eventFloors) this.#eventFloors.push(floor);
    for (const table of tableNames) {
      const objects =
        table === 'task'
          ? part.tasks.map((task) => withSharedParts(task, this.#tables, this.#networks))
          : part[fields[table]];
      for (const object of objects) this.#add(table, object);
    }
  }

  #add(table: TableName, object: StoredObject): void {
    this.#newestObject = Math.max(this.#newestObject, versionOf(object));
    const known = this.#current.tables[table].objects.get(object.id);
    const isKnown = known !== undefined && versionOf(known) === versionOf(object);
    const kept = isKnown ? known : loaded(table, object);
    this.#tables[table] = withObject(table, this.#tables[table], kept, this.#owner);
  }

  /** SwarmKit's snapshots have no version; the newest version of an object takes its place. */
  finish(): Decoded {
    const backlog = { events: this.#events, eventFloors: this.#eventFloors };
    return { version: this.#version || this.#newestObject, tables: this.#tables, backlog };
  }
}
