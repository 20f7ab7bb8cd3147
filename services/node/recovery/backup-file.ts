/**
 * The format of a backup: a header in clear, the cluster's state encrypted with a key derived from
 * the passphrase, and a checksum of everything. A damaged file, another version and a wrong
 * passphrase give different errors. Time and randomness come from the caller.
 */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  type ScryptOptions,
  scrypt,
  timingSafeEqual,
} from 'node:crypto';
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { refusedAs } from '#proto/model/reasons/refusals';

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

export interface Backup {
  readonly head: BackupHead;
  /** The store's snapshot. */
  readonly state: Uint8Array;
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

export function checkPassphrase(passphrase: string): void {
  if (passphrase.length >= passphraseCharsMin) return;
  const message = `the passphrase of a backup needs at least ${passphraseCharsMin} characters: the file holds the key of the cluster's root certificate`;
  throw new ShoalError('invalid_argument', message);
}

/** Returns the content of the file. Throws `invalid_argument` if the passphrase is too short. */
export async function sealBackup(
  { head, state }: Backup,
  passphrase: string,
  random: Random,
): Promise<Buffer> {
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
  const sealed = Buffer.concat([cipher.update(state), cipher.final()]);
  const body = Buffer.concat([clear, nonce, cipher.getAuthTag(), sealed]);
  return Buffer.concat([body, createHash('sha256').update(body).digest()]);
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
  readonly sealed: Uint8Array;
}

/** Parses and checks everything that does not need the passphrase. */
function partsOf(file: Buffer): Parts {
  const headEnd = magic.length + lengthBytes;
  if (!file.subarray(0, magic.length).equals(magic)) throw refused('it is not a Shoal backup');
  const textBytes = file.length < headEnd ? 0 : file.readUInt32BE(magic.length);
  const bodyAt = headEnd + textBytes;
  const end = file.length - digestBytes;
  if (textBytes > headBytesMax || end < bodyAt + nonceBytes + tagBytes) {
    throw damaged('it is too short');
  }
  const digest = createHash('sha256').update(file.subarray(0, end)).digest();
  if (!timingSafeEqual(digest, file.subarray(end))) throw damaged('its checksum does not fit');
  const json = JSON.parse(file.subarray(headEnd, bodyAt).toString());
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
    clear: file.subarray(0, bodyAt),
    nonce: file.subarray(bodyAt, tagAt),
    tag: file.subarray(tagAt, tagAt + tagBytes),
    sealed: file.subarray(tagAt + tagBytes, end),
  };
}

/** Throws `invalid_argument` with the reason if the file or the passphrase is wrong. */
export async function openBackup(file: Buffer, passphrase: string): Promise<Backup> {
  const { head, salt, clear, nonce, tag, sealed } = partsOf(file);
  const key = await keyOf(passphrase, salt);
  const decipher = createDecipheriv(algorithm, key, nonce, { authTagLength: tagBytes });
  decipher.setAAD(clear);
  decipher.setAuthTag(tag);
  const state = decipher.update(sealed);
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
