/**
 * The format of a backup: a header in clear, the cluster's state encrypted with a key derived from
 * the passphrase, and a checksum of everything. A damaged file, another version and a wrong
 * passphrase give different errors. Time and randomness come from the caller. The file is handled in
 * pieces, so that only the memory limits its size.
 */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  type ScryptOptions,
  scrypt,
  timingSafeEqual,
} from 'node:crypto';
import { type Chunks, lengthOf, sliceOf } from '#lib/chunks';
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { nextTurn } from '#lib/slices';
import { refusedAs } from '#model/reasons/refusals';

const magic = Buffer.from('SHOALBAK');
/** Raise this when older versions cannot read a new format. */
const formatVersion = 1;
const algorithm = 'aes-256-gcm';
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;
const saltBytes = 16;
const digestBytes = 32;
const lengthBytes = 4;
/** The header has a few hundred bytes; a larger one is not from Shoal. */
const headBytesMax = 64 * 1024;
/** 64 MiB and 0.2 s per guess: little for the daemon, expensive for an attacker. */
const scryptCost = { N: 2 ** 16, r: 8, p: 1 } as const;
const scryptMemoryBytesMax = 256 * 1024 * 1024;
/** Other work runs after this much, so that a large state delays no heartbeat. */
const stepBytes = 1024 * 1024;
/** Shorter passphrases can be guessed in spite of that cost. */
export const passphraseCharsMin = 8;

/** The header of a backup, in clear. */
export interface BackupHead {
  readonly clusterId: string;
  /** RFC 3339. */
  readonly createdAt: string;
  /** Version of the daemon that wrote the backup. */
  readonly shoal: string;
  /** That of its snapshot, in a backup target. */
  readonly order?: number;
}

export interface Backup<State = Chunks> {
  readonly head: BackupHead;
  /** The store's snapshot. */
  readonly state: State;
}

function keyOf(passphrase: string, salt: Uint8Array): Promise<Buffer> {
  const options: ScryptOptions = { ...scryptCost, maxmem: scryptMemoryBytesMax };
  return new Promise((resolve, reject) => {
    // Keyboards may produce different code points for the same characters.
    scrypt(passphrase.normalize('NFKC'), salt, keyBytes, options, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

async function eachStep(
  chunks: AsyncIterable<Uint8Array> | Chunks,
  take: (bytes: Uint8Array) => void,
): Promise<void> {
  let bytes = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += stepBytes) {
      const step = chunk.subarray(at, at + stepBytes);
      take(step);
      bytes += step.length;
      if (bytes < stepBytes) continue;
      bytes = 0;
      await nextTurn();
    }
  }
}

async function digestOf(chunks: Chunks): Promise<Buffer> {
  const hash = createHash('sha256');
  await eachStep(chunks, (bytes) => hash.update(bytes));
  return hash.digest();
}

export function checkPassphrase(passphrase: string): void {
  if (passphrase.length >= passphraseCharsMin) return;
  const message = `the passphrase of a backup needs at least ${passphraseCharsMin} characters: the file holds the key of the cluster's root certificate`;
  throw new ShoalError('invalid_argument', message);
}

/** Returns the content of the file. Throws `invalid_argument` if the passphrase is too short. */
export async function sealBackup(
  { head, state }: Backup<AsyncIterable<Uint8Array> | Chunks>,
  passphrase: string,
  random: Random,
): Promise<Chunks> {
  checkPassphrase(passphrase);
  const salt = random.bytes(saltBytes);
  const nonce = random.bytes(nonceBytes);
  const json = { format: formatVersion, ...head, salt: Buffer.from(salt).toString('base64') };
  const text = Buffer.from(JSON.stringify(json));
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt32BE(text.length);
  const clear = Buffer.concat([magic, length, text]);
  const cipher = createCipheriv(algorithm, await keyOf(passphrase, salt), nonce);
  // Authenticates the header, so that it cannot be combined with another cluster's state.
  cipher.setAAD(clear);
  const sealed: Uint8Array[] = [];
  await eachStep(state, (bytes) => sealed.push(cipher.update(bytes)));
  sealed.push(cipher.final());
  const body = [clear, nonce, cipher.getAuthTag(), ...sealed];
  return [...body, await digestOf(body)];
}

function refused(why: string): ShoalError {
  return new ShoalError('invalid_argument', `the backup cannot be restored: ${why}`);
}

function damaged(what: string): ShoalError {
  return refused(`${what}; the file is damaged or cut off, use another copy`);
}

interface Parts {
  readonly head: BackupHead;
  readonly salt: Uint8Array;
  readonly clear: Uint8Array;
  readonly nonce: Uint8Array;
  readonly tag: Uint8Array;
  readonly sealed: Chunks;
}

/** Parses and checks everything that does not need the passphrase. */
async function partsOf(chunks: Chunks): Promise<Parts> {
  const headEnd = magic.length + lengthBytes;
  const start = Buffer.concat(sliceOf(chunks, 0, headEnd + headBytesMax + nonceBytes + tagBytes));
  if (!start.subarray(0, magic.length).equals(magic)) throw refused('it is not a Shoal backup');
  const textBytes = start.length < headEnd ? 0 : start.readUInt32BE(magic.length);
  const bodyAt = headEnd + textBytes;
  const end = lengthOf(chunks) - digestBytes;
  if (textBytes > headBytesMax || end < bodyAt + nonceBytes + tagBytes) {
    throw damaged('it is too short');
  }
  const digest = await digestOf(sliceOf(chunks, 0, end));
  if (!timingSafeEqual(digest, Buffer.concat(sliceOf(chunks, end))))
    throw damaged('its checksum does not fit');
  const json = JSON.parse(start.subarray(headEnd, bodyAt).toString());
  const { format, clusterId, createdAt, shoal, order, salt } = json as Record<string, unknown>;
  if (format !== formatVersion) {
    const what = `it has format ${String(format)}, written by Shoal ${String(shoal)}`;
    throw refused(`${what}; this version reads format ${formatVersion}: use that version`);
  }
  const tagAt = bodyAt + nonceBytes;
  return {
    head: {
      clusterId: String(clusterId),
      createdAt: String(createdAt),
      shoal: String(shoal),
      ...(typeof order === 'number' && { order }),
    },
    salt: Buffer.from(String(salt), 'base64'),
    clear: start.subarray(0, bodyAt),
    nonce: start.subarray(bodyAt, tagAt),
    tag: start.subarray(tagAt, tagAt + tagBytes),
    sealed: sliceOf(chunks, tagAt + tagBytes, end),
  };
}

/** Throws `invalid_argument` with the reason if the file or the passphrase is wrong. */
export async function openBackup(file: Chunks, passphrase: string): Promise<Backup> {
  const { head, salt, clear, nonce, tag, sealed } = await partsOf(file);
  const key = await keyOf(passphrase, salt);
  const decipher = createDecipheriv(algorithm, key, nonce, { authTagLength: tagBytes });
  decipher.setAAD(clear);
  decipher.setAuthTag(tag);
  const state: Uint8Array[] = [];
  await eachStep(sealed, (bytes) => state.push(decipher.update(bytes)));
  try {
    decipher.final();
  } catch (cause) {
    const what = `the passphrase is not that of this backup of cluster ${head.clusterId}`;
    const message = `the backup cannot be restored: ${what}, made ${head.createdAt}`;
    throw new ShoalError('invalid_argument', message, {
      cause,
      details: refusedAs('wrong-passphrase'),
    });
  }
  return { head, state };
}
