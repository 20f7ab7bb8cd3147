/** Metrics of the certificates of routes. Only the leader serves them. */
import { msPerSecond } from '#lib/time-units';
import type { ReadTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { certifiedHosts } from '#model/dashboard/site';
import { certificateOf } from '#model/edge/certificates';
import { type HostCertificate, HostCertificateIssuer } from '#proto/gen/swarm';
import { enumLabel, type Family, perItem } from '../family.ts';

type Certificates = readonly HostCertificate[];

/** Leaves out the certificates that are kept after their route was removed. */
export function readCertificates(view: ReadTx): Certificates {
  return certifiedHosts(view).flatMap((host) => certificateOf(view, host) ?? []);
}

const perHost = perItem(
  (certificates: Certificates) => certificates,
  ({ host, issuer }) => ({ host, issuer: enumLabel(HostCertificateIssuer, issuer) }),
);

export const certificateFamilies: readonly Family<Certificates>[] = [
  perHost(
    'shoal_route_certificate_start_timestamp_seconds',
    'When the certificate of a host became valid.',
    ({ notBefore }) => notBefore && msOfTimestamp(notBefore) / msPerSecond,
  ),
  perHost(
    'shoal_route_certificate_expiry_timestamp_seconds',
    'When the certificate of a host expires.',
    ({ notAfter }) => notAfter && msOfTimestamp(notAfter) / msPerSecond,
  ),
  perHost(
    'shoal_route_certificate_failing',
    'Whether the certificate that a host should have cannot be ordered or read.',
    ({ error }) => error !== '',
  ),
];
