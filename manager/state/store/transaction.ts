/**
 * A write transaction. Reads see the transaction's own changes, and each write is checked at once
 * against the newest proposed state. The outcome is the next state and a list of changes. If the
 * body throws, the whole transaction is dropped.
 */
import { assert } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { timestampOfMs } from '#model/base/time';
import { refusedAs } from '#model/reasons/refusals';
import type { Timestamp } from '#proto/gen/google';
import { Meta, StoreRecord } from '#proto/gen/swarm';
import { deepFreeze } from './freeze.ts';
import { migrated } from './migration.ts';
import type { Owner } from './ordered-map.ts';
import {
  asChange,
  mergeChanges,
  readers,
  type State,
  type Tables,
  type UntypedChange,
  withChange,
} from './state.ts';
import { holderOfName, type StoredObject } from './table.ts';
import type { Commit, Objects, ReadTx, TableName, TableView, WriteTx } from './types.ts';

export interface Outcome extends Omit<Commit, 'version'> {
  readonly state: State;
}

export class Transaction implements WriteTx {
  readonly node: TableView<'node'>;
  readonly service: TableView<'service'>;
  readonly task: TableView<'task'>;
  readonly network: TableView<'network'>;
  readonly cluster: TableView<'cluster'>;
  readonly secret: TableView<'secret'>;
  readonly config: TableView<'config'>;
  readonly resource: TableView<'resource'>;
  readonly extension: TableView<'extension'>;
  readonly volume: TableView<'volume'>;
  readonly actor: string;

  readonly #version: number;
  readonly #records: StoreRecord[] = [];
  readonly #nowMs: number;
  readonly #now: Timestamp;
  readonly #owner: Owner = {};
  readonly #changes = new Map<string, UntypedChange>();
  #tables: Tables;
  #open = true;

  /** Changed objects get `version` and the time `nowMs`. */
  constructor(base: State, version: number, nowMs: number, actor: string) {
    assert(version > base.version, 'transaction numbers increase');
    this.#version = version;
    this.actor = actor;
    this.#nowMs = nowMs;
    this.#now = timestampOfMs(nowMs);
    this.#tables = base.tables;
    const views: ReadTx = readers(() => this.#tables);
    this.node = views.node;
    this.service = views.service;
    this.task = views.task;
    this.network = views.network;
    this.cluster = views.cluster;
    this.secret = views.secret;
    this.config = views.config;
    this.resource = views.resource;
    this.extension = views.extension;
    this.volume = views.volume;
  }

  create<T extends TableName>(table: T, object: Objects[T]): Objects[T] {
    assert(object.id !== '', `a new ${table} has an id`);
    if (this.#get(table, object.id) !== undefined) {
      throw new ShoalError('already_exists', `${table} ${object.id} already exists`);
    }
    this.#refuseTakenName(table, object);
    const stamped = this.#stamped(migrated(table, object), undefined);
    this.#write({ table, kind: 'create', object: stamped, previous: undefined });
    return stamped;
  }

  update<T extends TableName>(table: T, object: Objects[T]): Objects[T] {
    const stored = this.#get(table, object.id);
    if (stored === undefined) {
      throw new ShoalError('not_found', `${table} ${object.id} not found`);
    }
    const given = object.meta?.version?.index ?? 0;
    const current = stored.meta?.version?.index ?? 0;
    if (given !== current) {
      const hint = `${table} ${object.id} is at version ${current}, not ${given}: read it again`;
      throw new ShoalError('aborted', `update out of sequence (${hint})`, {
        details: refusedAs('out-of-sequence'),
      });
    }
    this.#refuseTakenName(table, object);
    const stamped = this.#stamped(migrated(table, object), stored);
    this.#write({ table, kind: 'update', object: stamped, previous: stored });
    return stamped;
  }

  remove<T extends TableName>(table: T, id: string): void {
    const stored = this.#get(table, id);
    if (stored === undefined) throw new ShoalError('not_found', `${table} ${id} not found`);
    this.#write({ table, kind: 'remove', object: stored, previous: stored });
  }

  record(record: Partial<StoreRecord>): void {
    assert(this.#open, 'a transaction is used only while its body runs');
    this.#records.push(StoreRecord.create(record));
  }

  /** Ends the transaction. Later writes through it are a bug. */
  close(): Outcome {
    this.#open = false;
    const changes = [...this.#changes.values()].map(asChange);
    return {
      state: { version: this.#version, tables: this.#tables },
      changes,
      actor: this.actor,
      timeMs: Math.floor(this.#nowMs),
      records: this.#records,
    };
  }

  #get(table: TableName, id: string): StoredObject | undefined {
    return this.#tables[table].objects.get(id);
  }

  #refuseTakenName(table: TableName, object: StoredObject): void {
    const holder = holderOfName(table, this.#tables[table], object);
    if (holder === undefined) return;
    const name = nameOf(object);
    const message = `name conflicts with an existing object: ${table} ${name} already exists`;
    throw new ShoalError('already_exists', `${message} as ${holder}`);
  }

  #stamped<T extends TableName>(object: Objects[T], stored: StoredObject | undefined): Objects[T] {
    const meta = Meta.create({
      version: { index: this.#version },
      createdVersion: stored === undefined ? this.#version : (stored.meta?.createdVersion ?? 0),
      createdAt: stored?.meta?.createdAt ?? this.#now,
      updatedAt: this.#now,
    });
    // V8 gives each frozen result of a spread its own hidden class, which makes scans 2x slower.
    return deepFreeze(Object.assign({}, object, { meta }));
  }

  #write(change: UntypedChange): void {
    assert(this.#open, 'a transaction is used only while its body runs');
    this.#tables = withChange(this.#tables, change, this.#owner);
    const key = `${change.table}/${change.object.id}`;
    const earlier = this.#changes.get(key);
    const result = earlier === undefined ? change : mergeChanges(earlier, change);
    if (result === undefined) this.#changes.delete(key);
    else this.#changes.set(key, result);
  }
}

function nameOf(object: StoredObject): string {
  if ('annotations' in object) return object.annotations?.name ?? '';
  return object.spec !== undefined && 'annotations' in object.spec
    ? (object.spec.annotations?.name ?? '')
    : '';
}
