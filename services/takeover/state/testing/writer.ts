/** Writes state folders in Docker's format, for tests and benchmarks. */
import { createPrivateKey } from 'node:crypto';
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { seededRandom } from '#lib/random';
import { Writer } from '#proto/codec/runtime';
import { StoreAction, StoreActionKind, StoreSnapshot } from '#proto/gen/swarm';
import { crc32c } from '../crc32c.ts';
import { names } from '../folder.ts';
import { lengthBytes, paddingOf, recordTypes } from '../log-file.ts';
import { algorithms, keyBytes, nonceBytes } from '../sealed.ts';
import type { DockerMember } from '../types.ts';

/** By path in the folder. */
export type Files = Map<string, Uint8Array>;

const random = seededRandom(1);
const preallocatedBytes = 64_000_000;

export const logKey: Uint8Array = random.bytes(keyBytes);

/** Encodes a protobuf message. Numbers become varints. */
export function message(...fields: readonly [number, number | string | Uint8Array][]): Buffer {
  const writer = Writer.create();
  for (const [number, value] of fields) {
    if (typeof value === 'number') writer.uint32(number << 3).uint64(value);
    else writer.uint32((number << 3) | 2).bytes(Buffer.from(value));
  }
  return Buffer.from(writer.finish());
}

/** Without a key, the record is in the clear. */
export function seal(data: Uint8Array, key: Uint8Array | undefined): Buffer {
  if (key === undefined) return message([2, data]);
  const nonce = random.bytes(nonceBytes);
  const sealed = xsalsa20poly1305(key, nonce).encrypt(data);
  return message([1, algorithms.secretbox], [2, sealed], [3, nonce]);
}

const verbs = {
  create: StoreActionKind.STORE_ACTION_CREATE,
  update: StoreActionKind.STORE_ACTION_UPDATE,
  remove: StoreActionKind.STORE_ACTION_REMOVE,
} as const;

export function action(verb: keyof typeof verbs, target: Partial<StoreAction>): Uint8Array {
  return StoreAction.encode(StoreAction.create({ ...target, action: verbs[verb] }));
}

function nameOf(directory: string, order: number, index: number, extension: string): string {
  const hex = (value: number): string => value.toString(16).padStart(16, '0');
  return `${directory}/${hex(order)}-${hex(index)}.${extension}`;
}

/** Builds the log and the snapshots of a manager. */
export class LogWriter {
  /** Of the last entry. Lower it to replace entries, as a new leader does. */
  index = 0;
  term = 1;
  /** Encrypts what is written next. */
  key: Uint8Array | undefined = logKey;
  readonly #parts = new Map<string, Uint8Array[]>();
  #frames: Uint8Array[] = [];
  #sequence = 0;
  #checksum = 0;

  constructor() {
    this.nextFile();
    this.record(recordTypes.snapshot, message([1, 0], [2, 0]));
  }

  nextFile(): this {
    const index = this.#sequence === 0 ? 0 : this.index + 1;
    this.#frames = [];
    this.#parts.set(nameOf(names.log, this.#sequence++, index, 'wal'), this.#frames);
    this.#frame(message([1, recordTypes.seed], [2, this.#checksum]));
    return this.record(recordTypes.member, message([1, 7], [2, 'node'], [3, '192.0.2.1:2377']));
  }

  record(type: number, data: Uint8Array): this {
    this.#checksum = crc32c(data, this.#checksum);
    this.#frame(message([1, type], [2, this.#checksum], [3, data]));
    return this;
  }

  /** Adds an entry with data that is already sealed. */
  rawEntry(data: Uint8Array, type = 0): this {
    const entry = message([1, type], [2, this.term], [3, ++this.index], [4, data]);
    return this.record(recordTypes.entry, entry);
  }

  /** Adds an entry with one request. */
  entry(...actions: readonly Uint8Array[]): this {
    const request = message([1, 1], ...actions.map((each): [number, Uint8Array] => [2, each]));
    return this.rawEntry(seal(request, this.key));
  }

  commit(index = this.index): this {
    return this.record(recordTypes.hardState, message([1, this.term], [2, 7], [3, index]));
  }

  /** Adds a snapshot at the last entry. `store` may be encoded. */
  snapshot(store: StoreSnapshot | Uint8Array): this {
    const { index, term } = this;
    const objects =
      store instanceof Uint8Array ? store : StoreSnapshot.encode({ ...store, version: 0 });
    const data = seal(message([3, objects]), this.key);
    const raft = message([1, data], [2, message([2, index], [3, term])]);
    const content = message([1, crc32c(raft)], [2, raft]);
    this.#parts.set(nameOf(names.snapshots, term, index, 'snap'), [content]);
    return this.record(recordTypes.snapshot, message([1, index], [2, term]));
  }

  /** The files of the log end with their last record. */
  files(): Files {
    return new Map([...this.#parts].map(([name, parts]) => [name, Buffer.concat(parts)]));
  }

  #frame(record: Uint8Array): void {
    const padding = paddingOf(record.length);
    const length = Buffer.alloc(lengthBytes);
    length.writeUInt32LE(record.length);
    if (padding > 0) length[lengthBytes - 1] = 0x80 + padding;
    this.#frames.push(length, record, Buffer.alloc(padding));
  }
}

export interface KeyOptions {
  readonly unlockKey?: Uint8Array;
  /** `sec1` is the form of old Engines. */
  readonly type?: 'pkcs8' | 'sec1';
  /** More PEM headers, or other values for them. */
  readonly headers?: Readonly<Record<string, Uint8Array>>;
}

function keyFileOf(keyPem: string, { unlockKey, type = 'pkcs8', headers }: KeyOptions): string {
  const lock = unlockKey && { cipher: 'aes-256-cbc', passphrase: Buffer.from(unlockKey) };
  const pem = createPrivateKey(keyPem).export({ type, format: 'pem', ...lock });
  const [first, ...rest] = pem.toString().trim().split(/\n+/);
  const own = Object.entries({ 'raft-dek': seal(logKey, unlockKey), ...headers }).map(
    ([name, value]) => `${name}: ${Buffer.from(value).toString('base64')}`,
  );
  const head = [first, ...rest.filter((line) => line.includes(':')), 'kek-version: 1', ...own];
  return [...head, '', ...rest.filter((line) => !line.includes(':')), ''].join('\n');
}

/** Returns the certificates, the key and the addresses of a manager. */
export function memberFiles(member: DockerMember, options: KeyOptions = {}): Files {
  const addresses = {
    ListenAddr: `${member.listenHost}:2377`,
    AdvertiseAddr: `${member.advertiseHost}:2377`,
    DataPathAddr: member.dataPathHost,
  };
  return new Map([
    [names.root, Buffer.from(member.rootCaPem)],
    [names.certificate, Buffer.from(member.certPem)],
    [names.key, Buffer.from(keyFileOf(member.keyPem, options))],
    [names.addresses, Buffer.from(JSON.stringify(addresses))],
  ]);
}

/** Writes the files, and preallocates the last one of the log as Docker does. */
export async function writeFolder(swarmDir: string, files: Files): Promise<void> {
  const last = [...files.keys()].findLast((name) => name.endsWith('.wal'));
  for (const [name, content] of files) {
    const path = join(swarmDir, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, content);
    if (name === last) await truncate(path, Math.max(content.length, preallocatedBytes));
  }
}
