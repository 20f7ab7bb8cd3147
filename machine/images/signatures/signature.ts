/** Checks a signature of cosign against a public key. No service of Sigstore is asked. */
import { createPublicKey, type KeyObject, verify } from 'node:crypto';
import { isSupportedKey } from '#model/settings/types/signatures';

export interface Signature {
  /** What was signed. */
  readonly bytes: Uint8Array;
  /** In base64. */
  readonly signature: string;
}

function readKey(key: string): KeyObject | undefined {
  if (!isSupportedKey(key)) return undefined;
  try {
    return createPublicKey({ key: Buffer.from(key, 'base64'), format: 'der', type: 'spki' });
  } catch {
    // A damaged key admits nothing, and must not hide the other keys of its rule.
    return undefined;
  }
}

/** `key` is DER in base64. cosign uses SHA-256 with all supported keys, and PKCS #1 v1.5 with RSA. */
export function isSignedBy({ bytes, signature }: Signature, key: string): boolean {
  const publicKey = readKey(key);
  if (publicKey === undefined) return false;
  return verify('sha256', bytes, publicKey, Buffer.from(signature, 'base64'));
}
