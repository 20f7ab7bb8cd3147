/**
 * Decides what the store should hold for a host, as far as that needs no ACME authority: a
 * certificate of the swarm or from a secret, and whether one is to be ordered.
 */
import type { Bundle } from '#lib/tls/bundle';
import { type AcmeSettings, isPrivateName, isPublicAuthority } from '#manager/model/acme-settings';
import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { missingIssuerText } from '#model/edge/secret-certificate';
import { isWildcard } from '#model/settings/types/route';
import { AcmeProgress, HostCertificate, HostCertificateIssuer } from '#proto/gen/swarm';

const { ACME, SECRET } = HostCertificateIssuer;
/** Authorities limit the certificates for a name, and a removed stack is often deployed again. */
export const keptUnroutedMs = 30 * 86_400_000;

/** What the services ask for a routed host. */
export interface Demand {
  readonly host: string;
  /** The secret that a service names, with its certificate or with why it has none for the host. */
  readonly secret: { readonly name: string; readonly content: Bundle | string } | undefined;
  readonly acme: AcmeSettings | undefined;
  /** Changes with everything that an order depends on. */
  readonly digest: string;
}

export interface HostPlan {
  readonly record: HostCertificate;
  /** The record needs a new certificate from the swarm's authority. */
  readonly needsSigning: boolean;
}

/** After two thirds of the lifetime. */
export function renewalMsOf(notBeforeMs: number, notAfterMs: number): number {
  return Math.floor(notAfterMs - (notAfterMs - notBeforeMs) / 3);
}

export function withBundle(
  record: HostCertificate,
  {
    chain,
    key,
    notBeforeMs,
    notAfterMs,
  }: Pick<Bundle, 'chain' | 'key' | 'notBeforeMs' | 'notAfterMs'>,
  issuer: HostCertificateIssuer,
  source: string,
): HostCertificate {
  const [notBefore, notAfter] = [timestampOfMs(notBeforeMs), timestampOfMs(notAfterMs)];
  return { ...record, issuer, source, chain, key, notBefore, notAfter, renewal: undefined };
}

/** Other settings get an attempt at once, unless the same authority has asked to wait. */
function progressFor(before: AcmeProgress | undefined, demand: Demand): AcmeProgress {
  const wait = before?.limitedBy === demand.acme?.directory ? before : undefined;
  return AcmeProgress.create({
    settingsDigest: demand.digest,
    order: before?.order,
    record: before?.record,
    limitedBy: wait?.limitedBy ?? '',
    retryAt: wait?.retryAt,
  });
}

function withOrdering(record: HostCertificate, demand: Demand): HostCertificate {
  if (record.acme?.settingsDigest === demand.digest) return record;
  const acme = progressFor(record.acme, demand);
  return { ...record, acme, error: acme.limitedBy === '' ? '' : record.error };
}

function withoutOrdering(record: HostCertificate, error: string): HostCertificate {
  return { ...record, acme: undefined, challenge: undefined, error };
}

/** Sets `acme` and `error` for a host without a secret. */
function withAcme(record: HostCertificate, demand: Demand, isKept: boolean): HostCertificate {
  const { host, acme } = demand;
  if (acme === undefined || (isPrivateName(host) && isPublicAuthority(acme))) {
    const why =
      acme === undefined ? 'the swarm has no --acme-email' : 'the authority signs no private names';
    const isOrphan = isKept && record.issuer === ACME;
    return withoutOrdering(record, isOrphan ? `the certificate will not be renewed: ${why}` : '');
  }
  if (!isWildcard(host) || acme.dns !== undefined) return withOrdering(record, demand);
  return withoutOrdering(
    record,
    'a wildcard needs a DNS challenge: run "shoal swarm update --acme-dns" with cloudflare or a URL, ' +
      'or name a secret with --route-certificate',
  );
}

/** Whether the host goes on with the certificate that it has. */
function isKept(record: HostCertificate, { secret, acme }: Demand, nowMs: number): boolean {
  const [notBeforeMs, notAfterMs] = [
    msOfTimestamp(record.notBefore),
    msOfTimestamp(record.notAfter),
  ];
  switch (record.issuer) {
    case SECRET:
      return secret?.name === record.source;
    case ACME:
      // While renewals fail, an expired certificate tells clients more than an unknown authority.
      return nowMs <= notAfterMs || (acme !== undefined && secret === undefined);
    default:
      return notBeforeMs <= nowMs && nowMs < renewalMsOf(notBeforeMs, notAfterMs);
  }
}

/** A private root may sign servers itself, so an unknown issuer counts only if one was dropped. */
function chainError(before: HostCertificate, bundle: Bundle, name: string): string {
  if (bundle.missingIssuer === undefined) return '';
  const text = missingIssuerText(name);
  const hadIntermediate = before.issuer === SECRET && before.chain.lastIndexOf('-----BEGIN') > 0;
  const isLacking =
    bundle.missingIssuer === 'published' || hadIntermediate || before.error === text;
  return isLacking ? text : '';
}

export function planRouted(
  stored: HostCertificate | undefined,
  demand: Demand,
  nowMs: number,
): HostPlan {
  const { host, secret } = demand;
  const record = { ...(stored ?? HostCertificate.create({ host })), unroutedAt: undefined };
  const kept = isKept(record, demand, nowMs);
  if (secret === undefined) return { record: withAcme(record, demand, kept), needsSigning: !kept };
  const { name, content } = secret;
  if (typeof content === 'string') {
    return { record: withoutOrdering(record, content), needsSigning: !kept };
  }
  const error = chainError(record, content, name);
  const next = withoutOrdering(withBundle(record, content, SECRET, name), error);
  return { record: next, needsSigning: false };
}

/** Returns undefined once nothing of the record is worth keeping. */
export function planUnrouted(stored: HostCertificate, nowMs: number): HostCertificate | undefined {
  const { acme, issuer, notAfter, unroutedAt = timestampOfMs(nowMs) } = stored;
  const isValuable =
    (issuer === ACME && nowMs < msOfTimestamp(notAfter)) ||
    (acme?.order ?? acme?.record) !== undefined ||
    nowMs < msOfTimestamp(acme?.limitedBy ? acme.retryAt : undefined);
  if (!isValuable || nowMs >= msOfTimestamp(unroutedAt) + keptUnroutedMs) return undefined;
  // Without a digest, a host that is routed again starts without its back-off.
  return { ...stored, unroutedAt, acme: acme && { ...acme, settingsDigest: '' } };
}
