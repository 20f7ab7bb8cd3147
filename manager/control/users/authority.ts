/**
 * The authority that signs the certificates of users. It is not the swarm's root, so a user's
 * certificate means nothing between nodes, and a rotation of that root locks no user out.
 */
import { isIP } from 'node:net';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { createRoot, fingerprintOf, issueLeaf, parseCertificate } from '#lib/tls/certificate';
import { publicKeyOfCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import type { WriteTx } from '#manager/state/store/types';
import { type Authority, authorityIn, userAuthorities, userUnit } from '#model/access/users';
import { Annotations, type UserCertificate } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

const daySeconds = 86_400;
const validSecondsDefault = 365 * daySeconds;
const validDaysMax = 3_650;
/** As long as the swarm's root. */
const authorityValidMs = 20 * 365 * daySeconds * 1000;
/** Certificates are valid from a little earlier, for machines whose clocks are behind. */
const backdateMs = 3_600_000;

/** A name that cannot be put into a certificate would lock out all users. */
const dnsName = /^\w[\w.-]{0,252}$/;

interface Wanted {
  readonly csr: string;
  readonly validSeconds: number;
  readonly serverName?: string;
}

export interface Issued {
  readonly entry: UserCertificate;
  readonly certPem: string;
  readonly authorityPem: string;
}

/** Replaces the authority, if there is one. */
export function createAuthority({ clock, random }: ControlDeps, tx: WriteTx): Authority {
  const old = authorityIn(tx);
  if (old !== undefined) tx.remove('resource', old.id);
  const id = newId(random);
  const nowMs = clock.now();
  const validity = { notBeforeMs: nowMs - backdateMs, notAfterMs: nowMs + authorityValidMs };
  // Browsers choose a certificate by the name of its issuer, so each authority has its own.
  const pair = createRoot(generateKey(), { commonName: `Shoal users ${id}` }, validity, random);
  userAuthorities.write(tx, id, pair, Annotations.create({ name: userAuthorities.kind }));
  return { ...pair, id };
}

/** Creates the authority with the first certificate. Throws `invalid_argument`. */
export function issueCertificate(
  deps: ControlDeps,
  tx: WriteTx,
  name: string,
  { csr, validSeconds, serverName = '' }: Wanted,
  uri?: string,
): Issued {
  if (validSeconds > validDaysMax * daySeconds) {
    const message = `user ${name}: a certificate is valid for at most ${validDaysMax} days`;
    throw new ShoalError('invalid_argument', message);
  }
  if (
    serverName !== '' &&
    !dnsName.test(serverName) &&
    (!isIP(serverName) || serverName.includes('%'))
  ) {
    const message = `user ${name}: the address is neither a DNS name nor an IP address`;
    throw new ShoalError('invalid_argument', message);
  }
  const publicKey = publicKeyOfCsr(csr);
  const authority = authorityIn(tx) ?? createAuthority(deps, tx);
  const organization = must(tx.cluster.all()[0], 'a leader has a cluster').id;
  const nowMs = deps.clock.now();
  const expiresAtMs = (Math.floor(nowMs / 1000) + (validSeconds || validSecondsDefault)) * 1000;
  const certPem = issueLeaf(
    {
      subject: { commonName: name, organizationalUnit: userUnit, organization },
      only: 'client',
      names: [],
      uri,
      publicKey,
      notBeforeMs: nowMs - backdateMs,
      notAfterMs: expiresAtMs,
    },
    authority,
    deps.random,
  );
  const fingerprint = fingerprintOf(parseCertificate(certPem).raw);
  const entry = {
    fingerprint,
    issuedAtMs: Math.floor(nowMs),
    expiresAtMs,
    authorityId: authority.id,
    serverName,
  };
  return { entry, certPem, authorityPem: authority.certPem };
}
