/** The algorithms of connections between nodes, and the OpenSSL contexts of their clients. */
import { getFips } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { hasCode } from '#lib/errors';

/** AEAD with forward secrecy only. The TLS 1.3 suites are always enabled. */
const ciphers =
  'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:' +
  'ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:' +
  'ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384';

/**
 * The key exchanges in order of preference; a handshake with P-384 takes twice the processor time.
 * From OpenSSL 3.5 on, the first one resists quantum computers, and a star makes the client send a
 * key share.
 */
const classicGroups = 'X25519:P-256:P-384:P-521';
const hybridGroups = `*X25519MLKEM768/*${classicGroups}`;
let groups: string | undefined;

function chooseGroups(): string {
  if (getFips() === 1) return 'auto';
  try {
    createSecureContext({ ecdhCurve: hybridGroups, ca: [] });
    return hybridGroups;
  } catch (error) {
    if (!hasCode(error, 'ERR_CRYPTO_OPERATION_FAILED')) throw error;
    return classicGroups;
  }
}

export function algorithms(): SecureContextOptions {
  groups ??= chooseGroups();
  return { minVersion: 'TLSv1.2', ciphers, ecdhCurve: groups };
}

export interface Identity {
  readonly certPem: string;
  readonly keyPem: string;
}

const contexts = new WeakMap<Identity, { rootsPem: string | undefined; context: SecureContext }>();

/**
 * Parsing the key and the certificates takes a quarter of a handshake's time, so the connections of
 * one `identity` object share a context while the roots stay the same. It caches no sessions.
 */
export function clientContext(
  rootsPem: string | undefined,
  identity: Identity | undefined,
): SecureContext {
  const known = identity && contexts.get(identity);
  if (known !== undefined && known.rootsPem === rootsPem) return known.context;
  const context = createSecureContext({
    ...algorithms(),
    ca: rootsPem ?? [],
    ...(identity && { cert: identity.certPem, key: identity.keyPem }),
  });
  if (identity !== undefined) contexts.set(identity, { rootsPem, context });
  return context;
}
