/** Reads the certificates of routes, and their authority, from the resources that store them. */

import {
  AcmeAccount,
  CertificateStatus,
  HostCertificate,
  HostCertificateIssuer,
  RouteAuthority,
} from '#proto/gen/swarm';
import { msOfTimestamp, rfc3339 } from '../base/time.ts';
import { type ResourceLookup, StoredKind } from '../stored/stored-kind.ts';

/** The key is the host. */
export const hostCertificates = new StoredKind('shoal.certificate', HostCertificate);
/** There is one, and its key is the kind. */
export const routeAuthorities = new StoredKind('shoal.route-authority', RouteAuthority, {
  isKeyId: true,
});
/** The key is the SHA-256 of the directory's URL. */
export const acmeAccounts = new StoredKind('shoal.acme-account', AcmeAccount);

/** `host` is that of a route: a name below a wildcard route has no certificate of its own. */
export function certificateOf(view: ResourceLookup, host: string): HostCertificate | undefined {
  return hostCertificates.get(view, host);
}

/** What users may see of the host's certificate. */
export function certificateStatusOf(
  view: ResourceLookup,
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
export function certificateProblemOf(view: ResourceLookup, host: string, nowMs: number): string {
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
export function routeAuthorityOf(view: ResourceLookup): RouteAuthority | undefined {
  return routeAuthorities.get(view, routeAuthorities.kind);
}
