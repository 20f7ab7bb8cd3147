/** Makes a server's certificate with an intermediate and a root, as a user gets it from a vendor. */
import { seededRandom } from '#lib/random';
import { createRoot, crossSign, issueLeaf } from '../certificate.ts';
import { generateKey, privateKeyOf, publicKeyDer } from '../keys.ts';

export interface ServerCertificate
  extends Readonly<Record<'leaf' | 'intermediate' | 'root' | 'key', string>> {
  /** An intermediate with the same name and key, and another end. */
  formerIntermediate(notAfterMs: number): string;
}

export function serverCertificate(
  names: readonly string[],
  notAfterMs: number,
  key = generateKey(),
): ServerCertificate {
  const random = seededRandom(1);
  const validity = { notBeforeMs: notAfterMs - 365 * 86_400_000, notAfterMs };
  const root = createRoot(generateKey(), { commonName: 'root' }, validity, random);
  const issuer = createRoot(generateKey(), { commonName: 'issuer' }, validity, random);
  const publicKey = publicKeyDer(privateKeyOf(key));
  const content = { ...validity, subject: { commonName: 'server' }, names, publicKey };
  return {
    leaf: issueLeaf(content, issuer, random),
    intermediate: crossSign(issuer.certPem, root, random),
    root: root.certPem,
    key,
    formerIntermediate: (endMs) => {
      const former = { ...validity, notAfterMs: endMs };
      const { certPem } = createRoot(issuer.keyPem, { commonName: 'issuer' }, former, random);
      return crossSign(certPem, root, random);
    },
  };
}
