/** Verifies ID tokens with `jose`, which is loaded at the first login. */
import type { JSONWebKeySet } from 'jose';
import { messageOf, ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { printable } from '#lib/text/printable';
import { tokenBytesMax } from './code-flow.ts';

export type Claims = Readonly<Record<string, unknown>>;

export interface Audience {
  readonly issuer: string;
  readonly clientId: string;
}

/** None is symmetric: anyone who has the client secret could sign with those. */
const algorithms = 'RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512 EdDSA Ed25519'.split(' ');
const clockToleranceSeconds = 60;
/** Some pipelines get their token when a long job starts. */
const ageSecondsMax = 86_400;

export function invalidToken(reason: string): ShoalError {
  return new ShoalError('unauthenticated', `the token is not valid: ${reason}`);
}

function requireShort(token: string): void {
  if (token.length > tokenBytesMax) throw invalidToken(`it has over ${tokenBytesMax} bytes`);
}

/** Only for choosing the issuer that must verify it. */
export async function unverifiedClaims(token: string): Promise<Claims> {
  requireShort(token);
  const { decodeJwt } = await import('jose/jwt/decode');
  try {
    return decodeJwt(token);
  } catch {
    throw invalidToken('it is not an ID token, which has three parts with dots between them');
  }
}

/** A token with several audiences must say to which of them it was issued. */
export function isFor({ iss, aud, azp }: Claims, { issuer, clientId }: Audience): boolean {
  const all = [aud].flat();
  return iss === issuer && all.includes(clientId) && (all.length === 1 || azp === clientId);
}

/** Undefined if none of the keys has signed it. Throws `unauthenticated` for any other fault. */
export async function verifiedClaims(
  token: string,
  keys: unknown,
  audience: Audience,
  nowMs: number,
): Promise<Claims | undefined> {
  requireShort(token);
  const { jwtVerify } = await import('jose/jwt/verify');
  const { createLocalJWKSet } = await import('jose/jwks/local');
  try {
    const { payload } = await jwtVerify(token, createLocalJWKSet(keys as JSONWebKeySet), {
      algorithms,
      issuer: audience.issuer,
      audience: audience.clientId,
      requiredClaims: ['sub', 'exp'],
      maxTokenAge: ageSecondsMax,
      clockTolerance: clockToleranceSeconds,
      currentDate: new Date(nowMs),
    });
    if (isFor(payload, audience)) return payload;
  } catch (error) {
    switch ((error as { code?: string }).code) {
      case 'ERR_JWKS_NO_MATCHING_KEY':
      case 'ERR_JWS_SIGNATURE_VERIFICATION_FAILED':
        return undefined;
      case 'ERR_JWT_EXPIRED':
        throw invalidToken("it has expired: get a new one, or check the managers' clocks");
      case 'ERR_JOSE_ALG_NOT_ALLOWED':
        throw invalidToken('let the issuer sign with a private key, for example by RS256');
      default:
        throw invalidToken(printable(messageOf(error), 200));
    }
  }
  throw invalidToken('it was issued to another of its audiences');
}

/** From this time on, `verifiedClaims` refuses the token. */
export function endMsOf({ exp, iat }: Claims): number {
  const seconds = Math.min(Number(exp), Number(iat) + ageSecondsMax);
  return (Math.floor(seconds) + clockToleranceSeconds + 1) * 1000;
}

/** Leaves out the signature, which has several valid forms. */
export function tokenHash(token: string): string {
  return sha256Hex(token.slice(0, token.lastIndexOf('.')));
}
