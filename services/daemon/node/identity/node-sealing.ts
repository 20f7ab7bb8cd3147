/**
 * Encrypts data of the agent with a key derived from the node's private key. Autolock seals the
 * private key, so it protects this data as well. Each renewal of the certificate brings another
 * private key: data on disk must then be sealed again.
 */
import { createPrivateKey, hkdfSync } from 'node:crypto';
import type { Sealing } from '#agent/secrets/saved-dependencies';
import type { Random } from '#lib/random';
import { createCipher } from '#manager/state/raft/cipher';

/** Keys derived for other purposes need another text. */
const purpose = Buffer.from('shoal agent data 1');
const keyBytes = 32;
/** The data is sealed with one key at a time, so the id does not matter. */
const keyId = 1;

/** `keyPem` returns the present private key. `random` must be cryptographically secure. */
export function nodeSealing(keyPem: () => string, random: Random): Sealing {
  const cipher = () => {
    const privateKey = createPrivateKey(keyPem()).export({ type: 'pkcs8', format: 'der' });
    const key = new Uint8Array(hkdfSync('sha256', privateKey, '', purpose, keyBytes));
    return createCipher({ id: keyId, key }, [], random);
  };
  return {
    seal: (plain) => cipher().seal(plain, purpose),
    open: (sealed) => cipher().open(keyId, sealed, purpose),
  };
}
