/**
 * Secrets on disk are in clear or sealed with a key; a prefix tells which. The name of a secret is
 * authenticated with it, so sealed secrets cannot be swapped. Pure, except for the given random
 * source.
 */
import { isShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { createCipher } from '#manager/state/raft/cipher';

/** Writes and reads secrets in the node's current form. */
export interface Secrets {
  /** Whether `seal` encrypts. */
  readonly areSealed: boolean;
  /** Returns the text to write for the secret `name`. */
  seal(name: string, plain: string): string;
  /**
   * Returns the secret from its text on disk, sealed or not. Throws `data_loss` if it is damaged.
   */
  open(name: string, content: string): string;
}

/** For a node that was never locked. */
export const inClear: Secrets = {
  areSealed: false,
  seal: (_name, plain) => plain,
  open: (_name, content) => content,
};

/** Another format gets another number. */
const prefix = 'shoal-sealed-1 ';
/** Each key seals few secrets and is known by its file, so its id does not matter. */
const keyId = 1;

export function isSealed(content: string): boolean {
  return content.startsWith(prefix);
}

/** `random` must be cryptographically secure. */
export function sealText(key: Uint8Array, name: string, plain: string, random: Random): string {
  const cipher = createCipher({ id: keyId, key }, [], random);
  const sealed = cipher.seal(Buffer.from(plain), Buffer.from(name));
  return `${prefix}${Buffer.from(sealed).toString('base64')}\n`;
}

/** Returns undefined for a wrong key or altered content. */
export function openText(
  key: Uint8Array,
  name: string,
  content: string,
  random: Random,
): string | undefined {
  const sealed = Buffer.from(content.slice(prefix.length), 'base64');
  try {
    const cipher = createCipher({ id: keyId, key }, [], random);
    return Buffer.from(cipher.open(keyId, sealed, Buffer.from(name))).toString();
  } catch (error) {
    if (!isShoalError(error, 'data_loss')) throw error;
    return undefined;
  }
}
