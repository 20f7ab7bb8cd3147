/**
 * The certificates of the listener. Without `--tlscert`, a manager signs its own with the users'
 * authority, and keeps the key in memory only.
 */
import { constants, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import type { DetailedPeerCertificate, SecureContextOptions, TLSSocket } from 'node:tls';
import { explain, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { decodeLoosely } from '#lib/text/text-file';
import { fingerprintOf, issueLeaf, type KeyPair, parseCertificate } from '#lib/tls/certificate';
import { generateKey, privateKeyOf, publicKeyDer } from '#lib/tls/keys';
import { dersOf, pemOf } from '#lib/tls/pem';
import { chainProblem, isKeyOf } from '#lib/tls/verify';
import { loginOfUri } from '#model/access/callers';
import type { Authority } from '#model/access/users';
import type { ClientCertificate } from '../identify.ts';
import type { NetworkOptions } from './options.ts';

/** The content of the files that the daemon's flags name. */
export interface GivenFiles {
  readonly caPem: string;
  readonly pair: KeyPair | undefined;
}

/** The listener makes a new certificate for the first connection of each day. */
export const dayMs = 86_400_000;
const validMs = 30 * dayMs;

async function readPem(
  flag: string,
  file: string,
  check: (pem: string) => unknown,
): Promise<string> {
  if (file === '') return '';
  try {
    const pem = decodeLoosely(await readFile(file));
    check(pem);
    return pem;
  } catch (error) {
    throw new ShoalError('invalid_argument', `--${flag} ${file}: ${explain(error)}`);
  }
}

/** Throws `invalid_argument` with the flag whose file cannot be used. */
export async function readGivenFiles({
  caFile,
  certFile,
  keyFile,
}: NetworkOptions): Promise<GivenFiles> {
  const caPem = await readPem('tlscacert', caFile, parseCertificate);
  const certPem = await readPem('tlscert', certFile, parseCertificate);
  const keyPem = await readPem('tlskey', keyFile, privateKeyOf);
  if (certPem === '') return { caPem, pair: undefined };
  if (isKeyOf(keyPem, certPem)) return { caPem, pair: { certPem, keyPem } };
  throw new ShoalError('invalid_argument', `--tlskey ${keyFile} is not the key of ${certFile}`);
}

/** What clients must trust to accept `--tlscert`: its authority if known, else its own chain. */
export function anchorOf({ caPem, pair }: GivenFiles): string {
  if (pair === undefined) return '';
  const pem = chainProblem(pair.certPem, caPem) === undefined ? caPem : pair.certPem;
  // One file may hold a certificate and its key.
  return dersOf('CERTIFICATE', pem)
    .map((der) => pemOf('CERTIFICATE', der))
    .join('');
}

/** Without `--tlscert`, the daemon makes its certificate for the names that users have. */
export function coversName({ pair }: GivenFiles, name: string): boolean {
  if (pair === undefined) return true;
  const certificate = new X509Certificate(pair.certPem);
  return Boolean(isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name));
}

export function issueServerPair(
  authority: KeyPair,
  names: readonly string[],
  nowMs: number,
  random: Random,
): KeyPair {
  const keyPem = generateKey();
  const content = {
    subject: { commonName: 'shoald' },
    only: 'server' as const,
    names,
    publicKey: publicKeyDer(privateKeyOf(keyPem)),
    notBeforeMs: nowMs - dayMs,
    notAfterMs: nowMs + validMs,
  };
  return { keyPem, certPem: issueLeaf(content, authority, random) };
}

export function contextOptions(
  pair: KeyPair,
  authorities: readonly string[],
): SecureContextOptions {
  return {
    cert: pair.certPem,
    key: pair.keyPem,
    ca: [...authorities],
    minVersion: 'TLSv1.2',
    // A resumed session carries an old verdict, and a renegotiated one another certificate.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  };
}

/** The certificates of logins are not stored, so only the signature vouches for them. */
function loginOf(
  { raw, subjectaltname = '' }: DetailedPeerCertificate,
  authority: Authority,
): ClientCertificate['login'] {
  const login = loginOfUri(subjectaltname.replace(/^URI:/, ''));
  const isSigned =
    login && chainProblem(pemOf('CERTIFICATE', raw), authority.certPem) === undefined;
  return isSigned ? { ...login, authorityId: authority.id } : undefined;
}

export function clientCertificateOf(
  socket: TLSSocket,
  caPem: string,
  authority: Authority | undefined,
): ClientCertificate | undefined {
  const leaf = socket.getPeerCertificate(true);
  if (leaf?.raw === undefined) return undefined;
  const chain = new Set<DetailedPeerCertificate>();
  for (let at = leaf; at !== undefined && !chain.has(at); at = at.issuerCertificate) chain.add(at);
  const chainPem = [...chain].map(({ raw }) => pemOf('CERTIFICATE', raw)).join('');
  return {
    fingerprint: fingerprintOf(leaf.raw),
    commonName: String(leaf.subject?.CN ?? ''),
    units: [leaf.subject?.OU ?? []].flat(),
    notAfterMs: Date.parse(leaf.valid_to),
    login: authority && loginOf(leaf, authority),
    // OpenSSL also accepts the users' authority, which must not be able to make admins this way.
    isExternal: caPem !== '' && socket.authorized && chainProblem(chainPem, caPem) === undefined,
  };
}
