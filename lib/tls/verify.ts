/**
 * Verifies certificates outside a TLS handshake: those on disk and those that a signer returned.
 */
import { createHash, X509Certificate } from 'node:crypto';
import { hasIssued } from './bundle.ts';
import { parseCertificate } from './certificate.ts';
import { privateKeyOf } from './keys.ts';
import { dersOf } from './pem.ts';

/** Ample: the longest chain in use is leaf, cross-signed root, root. */
const chainLengthMax = 8;

/**
 * Returns why the first certificate in `chainPem` does not chain to one of the roots, or undefined
 * if it does. Intermediates may follow the leaf. Validity periods are not checked.
 */
export function chainProblem(chainPem: string, rootsPem: string): string | undefined {
  const [leaf, ...intermediates] = certificatesOf(chainPem);
  if (leaf === undefined) return 'there is no certificate';
  const roots = certificatesOf(rootsPem);
  if (roots.length === 0) return 'there is no root certificate';
  let at = leaf;
  for (let length = 0; length < chainLengthMax; length++) {
    if (roots.some((root) => hasIssued(root, at))) return undefined;
    const next = intermediates.find((candidate) => candidate.ca && hasIssued(candidate, at));
    if (next === undefined) break;
    at = next;
  }
  return 'it is not signed by the root';
}

/**
 * Returns the certificate that signed the leaf in `chainPem`: an intermediate after it, or a root.
 * Undefined if none of them did.
 */
export function issuerOf(chainPem: string, rootsPem: string): string | undefined {
  const [leaf, ...others] = [...certificatesOf(chainPem), ...certificatesOf(rootsPem)];
  return leaf && others.find((other) => hasIssued(other, leaf))?.toString();
}

function certificatesOf(pem: string): X509Certificate[] {
  return dersOf('CERTIFICATE', pem).map((der) => new X509Certificate(der));
}

export function isKeyOf(keyPem: string, certPem: string): boolean {
  return parseCertificate(certPem).checkPrivateKey(privateKeyOf(keyPem));
}

/**
 * Returns the digest that join tokens carry: SHA-256 over the root certificate's PEM text, armour
 * included, in hexadecimal.
 */
export function rootDigest(rootPem: string | Uint8Array): string {
  return createHash('sha256').update(rootPem).digest('hex');
}
