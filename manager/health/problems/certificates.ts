/** Judges the certificates of the nodes, and those of the swarm's authorities. Pure. */
import { unlessInvalid } from '#lib/errors';
import { certificateInfo, type Validity } from '#lib/tls/certificate';
import { type Hint, hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { userAuthorities } from '#model/access/users';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { hostCertificates, routeAuthorities } from '#model/edge/certificates';
import { HostCertificateIssuer, type Node, ProblemSeverity } from '#proto/gen/swarm';
import { ids, ofNode, type Symptom, symptom, theSwarm } from './symptom.ts';

const { WARNING } = ProblemSeverity;
/** A node renews its certificate with at least twice this share of its lifetime left. */
const certificateLeftMin = 0.1;
/** A rotation waits for all nodes, and all users or clients need new files. */
const rootNoticeMs = 56 * 86_400_000;
const endless: Validity = { notBeforeMs: 0, notAfterMs: Number.POSITIVE_INFINITY };

/** By the stored object that has the certificate. */
const validities = new WeakMap<object, Validity>();

function validityOf(owner: object, pem: Uint8Array | string): Validity {
  const validity =
    validities.get(owner) ??
    unlessInvalid(() => certificateInfo(Buffer.from(pem).toString())) ??
    endless;
  validities.set(owner, validity);
  return validity;
}

export function endText(endMs: number, nowMs: number): string {
  return `${endMs < nowMs ? 'expired' : 'expires'} at ${rfc3339(timestampOfMs(endMs))}`;
}

export function judgeCertificate(node: Node, expiryMs: number, nowMs: number): Symptom[] {
  const pem = node.certificate?.certificate;
  if (pem === undefined || pem.length === 0) return [];
  const { notBeforeMs, notAfterMs } = validityOf(pem, pem);
  // A manager's certificate begins with the root, so its dates overstate its lifetime.
  const lifetimeMs = Math.min(expiryMs, notAfterMs - notBeforeMs);
  if (notAfterMs - nowMs >= certificateLeftMin * lifetimeMs) return [];
  return [
    symptom(`certificate/${node.id}`, ofNode(node), {
      kind: 'node-certificate',
      severity: WARNING,
      cause: `has not renewed its certificate, which ${endText(notAfterMs, nowMs)}`,
      hints: [hint('On that node, run', 'doctor')],
      rootId: ids.node(node.id),
    }),
  ];
}

export function judgeRoots(view: ReadTx, nowMs: number): Symptom[] {
  const judge = (whose: string, { notAfterMs }: Validity, advice: Hint): Symptom | [] =>
    notAfterMs - nowMs > rootNoticeMs
      ? []
      : symptom(`root-certificate/${whose}`, theSwarm, {
          kind: 'root-certificate',
          severity: WARNING,
          cause: `the root certificate of the ${whose} ${endText(notAfterMs, nowMs)}`,
          hints: [advice],
        });
  const roots = view.cluster.all().flatMap(({ rootCa }) => rootCa?.caCert ?? []);
  const rotate = hint('Replace it', 'swarm', 'ca', '--rotate');
  const renew = hint('Replace it, and then renew each user', 'user', 'rotate-ca');
  const handOut = hint('Renew it, and give it to the clients', 'route', 'ca', '--renew');
  const ofRoutes = routeAuthorities
    .all(view)
    .flatMap((authority) => judge('routes', validityOf(authority, authority.certPem), handOut))
    .filter(() => signsRoutes(view));
  return [
    ...roots.flatMap((pem) => judge('nodes', validityOf(pem, pem), rotate)),
    ...userAuthorities
      .all(view)
      .flatMap((authority) => judge('users', validityOf(authority, authority.certPem), renew)),
    ...ofRoutes,
  ];
}

/** Without such a route, no client depends on the root of the routes. */
function signsRoutes(view: ReadTx): boolean {
  return hostCertificates.all(view).some(({ issuer }) => issuer === HostCertificateIssuer.SWARM);
}
