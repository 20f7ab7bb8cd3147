/**
 * PEM encoding of certificates and requests. One text may hold several blocks, for example a leaf
 * followed by its intermediates.
 */
import { ShoalError } from '#lib/errors';

const lineChars = 64;

export type PemLabel = 'CERTIFICATE' | 'CERTIFICATE REQUEST' | `${'' | 'RSA ' | 'EC '}PRIVATE KEY`;

export function pemOf(label: PemLabel, der: ArrayBuffer | Uint8Array): string {
  const base64 = Buffer.from(der instanceof ArrayBuffer ? new Uint8Array(der) : der).toString(
    'base64',
  );
  const lines: string[] = [];
  for (let at = 0; at < base64.length; at += lineChars) {
    lines.push(base64.slice(at, at + lineChars));
  }
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}

/** Returns the contents of all blocks with this label, in order. Ignores text between blocks. */
export function dersOf(label: PemLabel, pem: string): Buffer[] {
  const pattern = new RegExp(
    `-----BEGIN ${label}-----([A-Za-z0-9+/=\\s]+)-----END ${label}-----`,
    'g',
  );
  return [...pem.matchAll(pattern)].map((match) => Buffer.from(match[1] ?? '', 'base64'));
}

/** Returns the content of the first block. Throws `invalid_argument` if there is none. */
export function derOf(label: PemLabel, pem: string): Buffer {
  const der = dersOf(label, pem)[0];
  if (der === undefined) {
    throw new ShoalError('invalid_argument', `expected a PEM block "${label}"`);
  }
  return der;
}
