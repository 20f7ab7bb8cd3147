/**
 * The file that describes a node's lock: whether its secrets are sealed, and the node key that
 * seals them, itself sealed with the cluster's unlock key. A new unlock key therefore changes only
 * this file. Pure.
 */
import { ShoalError } from '#lib/errors';
import { type Fields, tryParseJson } from '#lib/objects';
import type { Random } from '#lib/random';
import { isSealed, openText, sealText } from './sealing.ts';

/** Raise this when older versions cannot read a new format. */
const formatVersion = 1;
export const nodeKeyBytes = 32;

export interface LockRecord {
  /**
   * Version of the cluster object that this record follows. Older versions, which a restarted
   * manager may see again, are ignored.
   */
  readonly version: number;
  /** The node key, sealed with the unlock key; undefined while secrets are in clear. */
  readonly sealedKey: string | undefined;
  /**
   * Digest of a certificate whose private key was on disk in clear and must be replaced; else
   * empty.
   */
  readonly exposed: string;
}

export function renderLock({ version, sealedKey, exposed }: LockRecord): string {
  return `${JSON.stringify({ format: formatVersion, version, sealedKey, exposed })}\n`;
}

/** Throws `data_loss` if `renderLock` did not write the text. Errors name `path`. */
export function parseLock(text: string, path: string): LockRecord {
  const damaged = (why: string): ShoalError =>
    new ShoalError(
      'data_loss',
      `${path} is damaged (${why}): restore it, or leave the swarm with --force and join again`,
    );
  const json = tryParseJson(text) as Fields | undefined;
  if (json === undefined) throw damaged('not JSON');
  const { format, version, sealedKey, exposed } = json;
  if (format !== formatVersion) throw damaged(`format ${String(format)}`);
  if (!Number.isSafeInteger(version)) throw damaged('version is missing');
  if (typeof exposed !== 'string') throw damaged('exposed is missing');
  if (sealedKey !== undefined && (typeof sealedKey !== 'string' || !isSealed(sealedKey))) {
    throw damaged('sealedKey is not a sealed key');
  }
  return { version: version as number, sealedKey, exposed };
}

/** The version is authenticated, too, so that a record cannot be given another one. */
function nameOf(version: number): string {
  return `node key of ${version}`;
}

export function sealNodeKey(
  nodeKey: Uint8Array,
  unlockKey: Uint8Array,
  version: number,
  random: Random,
): string {
  const text = Buffer.from(nodeKey).toString('base64');
  return sealText(unlockKey, nameOf(version), text, random);
}

/** Returns undefined for a wrong unlock key. */
export function openNodeKey(
  { version, sealedKey }: LockRecord,
  unlockKey: Uint8Array,
  random: Random,
): Uint8Array | undefined {
  if (sealedKey === undefined) return undefined;
  const text = openText(unlockKey, nameOf(version), sealedKey, random);
  return text === undefined ? undefined : new Uint8Array(Buffer.from(text, 'base64'));
}
