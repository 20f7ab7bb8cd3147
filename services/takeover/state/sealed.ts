/** Opens Docker's encrypted records: log entries, snapshots and the keys for them. */
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { damaged, decoded, fipsMode, unknownFeature } from './problems.ts';
import { fieldOf, noBytes } from './wire.ts';

export const algorithms = { none: 0, secretbox: 1, fernet: 2 } as const;
export const keyBytes = 32;
export const nonceBytes = 24;
const tagBytes = 16;

/**
 * Returns the content of a record with algorithm (1), data (2) and nonce (3), or undefined if none
 * of the keys opens it. `place` names the record in errors.
 */
export function unseal(
  record: Uint8Array,
  keys: readonly Uint8Array[],
  place: string,
): Uint8Array | undefined {
  const { algorithm, data, nonce } = decoded(place, () => ({
    algorithm: fieldOf(record, 1)?.value ?? algorithms.none,
    data: fieldOf(record, 2)?.bytes ?? noBytes,
    nonce: fieldOf(record, 3)?.bytes ?? noBytes,
  }));
  if (algorithm === algorithms.none) return data;
  if (algorithm === algorithms.fernet) throw fipsMode(place);
  if (algorithm !== algorithms.secretbox) {
    throw unknownFeature(`${place} is encrypted with algorithm ${algorithm}`);
  }
  if (nonce.length !== nonceBytes || data.length < tagBytes) {
    throw damaged(place, 'its encrypted data is incomplete');
  }
  for (const key of keys) {
    try {
      return xsalsa20poly1305(key, nonce).decrypt(data);
    } catch {
      // The lengths are right, so the key is wrong.
    }
  }
  return undefined;
}

/** Like `unseal`, for a record that one of the log's keys must open. */
export function unsealData(
  record: Uint8Array,
  keys: readonly Uint8Array[],
  place: string,
): Uint8Array {
  const data = unseal(record, keys, place);
  if (data !== undefined) return data;
  throw damaged(place, 'the key in certificates/swarm-node.key does not decrypt it');
}
