/**
 * The identity of a caller. It comes only from the TLS handshake, once per connection, and never
 * from the content of a request.
 */
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from 'node:tls';
import { withoutIpv4Mapping } from '#lib/ip/ip-address';
import type { Role } from './service.ts';
import type { Peer } from './types.ts';

/** A caller whose certificate chains to one of the roots. */
interface Verified {
  readonly kind: 'verified';
  readonly peer: Peer;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** A caller without a certificate. */
interface Anonymous {
  readonly kind: 'anonymous';
  readonly peer: Peer;
}

/** A caller with an invalid certificate. `reason` says why and begins with "certificate". */
interface Refused {
  readonly kind: 'refused';
  readonly reason: string;
  readonly details: Readonly<Record<string, string>>;
}

export type Caller = Verified | Anonymous | Refused;

/** Maps the organizational unit of Swarm's certificates to a role. */
const roleOfUnit: ReadonlyMap<string, Role> = new Map([
  ['swarm-worker', 'worker'],
  ['swarm-manager', 'manager'],
]);

/** Details of the error when the two ends of a connection do not trust the same root. */
export const foreignRoot = { root: 'foreign' } as const;

/** OpenSSL's errors about the validity period, which `refusalOf` checks at each call instead. */
const timeErrors: ReadonlySet<string> = new Set(['CERT_HAS_EXPIRED', 'CERT_NOT_YET_VALID']);

export function anonymousPeer(address: string): Peer {
  return { role: 'anonymous', nodeId: '', organization: '', address };
}

export function callerOf(socket: TLSSocket): Caller {
  const address = withoutIpv4Mapping(socket.remoteAddress ?? '');
  const certificate = socket.getPeerCertificate();
  if (!hasSubject(certificate)) return { kind: 'anonymous', peer: anonymousPeer(address) };
  const nodeId = single(certificate.subject.CN);
  const problem = String(socket.authorizationError ?? '');
  if (!socket.authorized && !timeErrors.has(problem)) {
    return refused(
      `of node "${nodeId}" is not signed by this cluster's root (${problem}): the root may have ` +
        'been replaced while the node was away',
      foreignRoot,
    );
  }
  const unit = single(certificate.subject.OU);
  const role = roleOfUnit.get(unit);
  if (role === undefined || nodeId === '') {
    return refused(`names node "${nodeId}" and role "${unit}", which does not identify a node`);
  }
  return {
    kind: 'verified',
    peer: { role, nodeId, organization: single(certificate.subject.O), address },
    notBeforeMs: Date.parse(certificate.valid_from),
    notAfterMs: Date.parse(certificate.valid_to),
  };
}

function refused(why: string, details: Refused['details'] = {}): Refused {
  return { kind: 'refused', reason: `certificate ${why}`, details };
}

/** Without a certificate, Node.js returns an empty object. */
function hasSubject(
  certificate: PeerCertificate | DetailedPeerCertificate,
): certificate is PeerCertificate {
  return Object.hasOwn(certificate, 'subject');
}

/** Returns an empty string if the attribute occurs more than once: then it is ambiguous. */
function single(value: string | string[] | undefined): string {
  return typeof value === 'string' ? value : '';
}
