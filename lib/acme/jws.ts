/** Signs ACME requests with an account's key (ES256), and derives the answers to challenges. */
import { createHash, createPublicKey, type KeyObject, sign } from 'node:crypto';

export type Jwk = Readonly<Record<'crv' | 'kty' | 'x' | 'y', string>>;

function encoded(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

/** The members are in the order that a thumbprint needs (RFC 7638). */
export function jwkOf(key: KeyObject): Jwk {
  const { crv = '', kty = '', x = '', y = '' } = createPublicKey(key).export({ format: 'jwk' });
  return { crv, kty, x, y };
}

/** Without a payload, the request only reads (POST-as-GET). */
export function signedRequest(key: KeyObject, header: object, payload: object | undefined): string {
  const head = encoded({ alg: 'ES256', ...header });
  const body = payload === undefined ? '' : encoded(payload);
  const signature = sign('sha256', Buffer.from(`${head}.${body}`), {
    key,
    dsaEncoding: 'ieee-p1363',
  });
  return JSON.stringify({
    protected: head,
    payload: body,
    signature: signature.toString('base64url'),
  });
}

/** The answer to an HTTP challenge. */
export function keyAuthorization(jwk: Jwk, token: string): string {
  return `${token}.${digestOf(JSON.stringify(jwk))}`;
}

/** The text of the record that answers a DNS challenge. */
export function dnsAnswer(jwk: Jwk, token: string): string {
  return digestOf(keyAuthorization(jwk, token));
}
