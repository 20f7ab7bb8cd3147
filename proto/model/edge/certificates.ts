/** Reads the certificates of routes, and their authority, from the resources that store them. */
import {
  CertificateStatus,
  HostCertificate,
  HostCertificateIssuer,
  type Resource,
  RouteAuthority,
} from '#proto/gen/swarm';
import { msOfTimestamp, rfc3339 } from '../time.ts';

export const certificateKind = 'shoal.certificate';
export const routeAuthorityKind = 'shoal.route-authority';
export const acmeAccountKind = 'shoal.acme-account';
/** No response may contain the payload of these resources. */
export const kindsWithKeys: readonly string[] = [
  certificateKind,
  routeAuthorityKind,
  acmeAccountKind,
];

export interface CertificateView {
  readonly resource: { get(id: string): Resource | undefined };
}

export function certificateId(host: string): string {
  return `${certificateKind}/${host}`;
}

const decoded = new WeakMap<Resource, HostCertificate>();

/** Decodes each stored resource once. */
export function certificateIn(resource: Resource): HostCertificate {
  const known = decoded.get(resource);
  if (known !== undefined) return known;
  const certificate = HostCertificate.decode(resource.payload?.value ?? new Uint8Array(0));
  decoded.set(resource, certificate);
  return certificate;
}

/** `host` is that of a route: a name below a wildcard route has no certificate of its own. */
export function certificateOf(view: CertificateView, host: string): HostCertificate | undefined {
  const resource = view.resource.get(certificateId(host));
  return resource && certificateIn(resource);
}

/** What users may see of the host's certificate. */
export function certificateStatusOf(
  view: CertificateView,
  host: string,
): CertificateStatus | undefined {
  const certificate = certificateOf(view, host);
  if (certificate === undefined) return undefined;
  const { issuer, notAfter, source } = certificate;
  const isUrl = issuer === HostCertificateIssuer.ACME && URL.canParse(source);
  return CertificateStatus.create({
    issuer,
    notAfter,
    source: isUrl ? new URL(source).host : source,
  });
}

/** Why the host lacks the valid certificate that it should have; empty if it has it. */
export function certificateProblemOf(view: CertificateView, host: string, nowMs: number): string {
  const certificate = certificateOf(view, host);
  if (certificate === undefined) return '';
  const { error, issuer, notAfter, source } = certificate;
  if (nowMs <= msOfTimestamp(notAfter)) return error;
  const expiry = `expired at ${rfc3339(notAfter)}`;
  if (issuer === HostCertificateIssuer.SECRET && error === '') {
    const advice = `store a new one with "shoal secret update ${source} FILE"`;
    return `the certificate in secret ${source} ${expiry}: ${advice}`;
  }
  return `the certificate ${expiry}${error === '' ? '' : `: ${error}`}`;
}

/** Undefined until a route or `shoal route ca` has needed it: see `ensureRouteAuthority`. */
export function routeAuthorityOf(view: CertificateView): RouteAuthority | undefined {
  const payload = view.resource.get(routeAuthorityKind)?.payload;
  return payload && RouteAuthority.decode(payload.value);
}
