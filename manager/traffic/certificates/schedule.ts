/** Decides when the leader deals with the authority for a host: orders, retries and advice. */
import { isRefusal, retryAfterMsMax } from '#lib/acme/answers';
import type { RenewalAdvice } from '#lib/acme/client';
import { backoffMs } from '#lib/backoff';
import type { ShoalError } from '#lib/errors';
import type { Bundle } from '#lib/tls/bundle';
import { msOfTimestamp, rfc3339, timestampOfMs } from '#model/base/time';
import { AcmeProgress, type HostCertificate, HostCertificateIssuer } from '#proto/gen/swarm';
import { renewalMsOf, withBundle } from './plan.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
/** Doubling from here gives four attempts in an hour. Let's Encrypt allows five failures. */
const refusedBackoff = { firstMs: 5 * minuteMs, capMs: 6 * hourMs };
/** The order survives such a failure, so trying again counts against no limit. */
const outageBackoff = { firstMs: 5_000, capMs: 15 * minuteMs };
const limitDefaultMs = hourMs;
/** RFC 9773 suggests these. */
const advicePeriod = { minMs: minuteMs, defaultMs: 6 * hourMs, maxMs: 24 * hourMs };

export interface Work {
  readonly kind: 'order' | 'advice' | 'cleanup';
  readonly dueAtMs: number;
}

export function isFrom({ issuer, source }: HostCertificate, directory: string): boolean {
  return issuer === HostCertificateIssuer.ACME && source === directory;
}

/** A time further ahead than any delay was written by a leader with a wrong clock. */
function plausible(atMs: number, nowMs: number): number {
  return atMs > nowMs + retryAfterMsMax + hourMs ? 0 : atMs;
}

/** `digest` is that of the present settings. */
export function workFor(
  record: HostCertificate,
  { directory, digest }: { readonly directory: string; readonly digest: string },
  nowMs: number,
): Work | undefined {
  const { acme, renewal } = record;
  if (acme === undefined) return undefined;
  const isRouted = record.unroutedAt === undefined;
  if (acme.record && !(isRouted && acme.order)) return { kind: 'cleanup', dueAtMs: 0 };
  if (!isRouted || acme.settingsDigest !== digest) return undefined;
  const retryAtMs = plausible(msOfTimestamp(acme.retryAt), nowMs);
  if (acme.order || !isFrom(record, directory)) return { kind: 'order', dueAtMs: retryAtMs };
  const renewAtMs = msOfTimestamp(renewal?.dueAt);
  const askAtMs = renewal?.askAt ? plausible(msOfTimestamp(renewal.askAt), nowMs) : renewAtMs;
  if (Math.max(askAtMs, nowMs) < renewAtMs) return { kind: 'advice', dueAtMs: askAtMs };
  return { kind: 'order', dueAtMs: Math.max(renewAtMs, retryAtMs) };
}

export function withProgress(
  record: HostCertificate,
  change: Partial<AcmeProgress>,
): HostCertificate {
  return { ...record, acme: record.acme && { ...record.acme, ...change } };
}

export function afterIssue(
  record: HostCertificate,
  bundle: Bundle,
  directory: string,
  nowMs: number,
): HostCertificate {
  const { notBeforeMs, notAfterMs } = bundle;
  // Neither a wrong clock nor wrong advice may cause one order after the other.
  const pauseMs = Math.min(24 * hourMs, (notAfterMs - notBeforeMs) / 10);
  const acme = AcmeProgress.create({
    settingsDigest: record.acme?.settingsDigest ?? '',
    record: record.acme?.record,
    retryAt: timestampOfMs(nowMs + Math.max(1_000, pauseMs)),
  });
  const dueAt = timestampOfMs(renewalMsOf(notBeforeMs, notAfterMs));
  return {
    ...withBundle(record, bundle, HostCertificateIssuer.ACME, directory),
    acme,
    renewal: { dueAt, askAt: timestampOfMs(nowMs) },
    challenge: undefined,
    error: '',
  };
}

/** Keeps the certificate, and also the order, which a later attempt resumes if it is still open. */
export function afterFailure(
  record: HostCertificate,
  error: ShoalError,
  directory: string,
  nowMs: number,
): HostCertificate {
  const failures = (record.acme?.failures ?? 0) + 1;
  const backoff = error.code === 'unavailable' ? outageBackoff : refusedBackoff;
  const usualMs = backoffMs(backoff, failures - 1);
  const isLimit = isRefusal(error) && error.code === 'resource_exhausted';
  const askedMs = isRefusal(error) ? error.retryAfterMs : undefined;
  const delayMs = isLimit
    ? Math.max(outageBackoff.firstMs, askedMs ?? Math.max(limitDefaultMs, usualMs))
    : Math.max(usualMs, askedMs ?? 0);
  const retryAt = timestampOfMs(Math.ceil((nowMs + delayMs) / 1000) * 1000);
  return {
    ...withProgress(record, { failures, retryAt, limitedBy: isLimit ? directory : '' }),
    error: `cannot get a certificate: ${error.message}; next attempt at ${rfc3339(retryAt)}`,
  };
}

/** `fraction` picks the time within the window, so that not all clients renew together. */
export function afterAdvice(
  record: HostCertificate,
  advice: RenewalAdvice | 'failed' | undefined,
  fraction: number,
  nowMs: number,
): HostCertificate {
  const dueAt = record.renewal?.dueAt;
  if (advice === undefined) return { ...record, renewal: { dueAt, askAt: undefined } };
  const { minMs, defaultMs, maxMs } = advicePeriod;
  if (advice === 'failed') {
    return { ...record, renewal: { dueAt, askAt: timestampOfMs(nowMs + hourMs) } };
  }
  const { startMs, endMs, retryAfterMs = defaultMs } = advice;
  const notAfterMs = msOfTimestamp(record.notAfter);
  const latestMs = notAfterMs - (notAfterMs - msOfTimestamp(record.notBefore)) / 10;
  const storedMs = msOfTimestamp(dueAt);
  const isInside = startMs <= storedMs && storedMs <= endMs;
  const chosenMs = isInside ? storedMs : startMs + fraction * (endMs - startMs);
  const renewal = {
    dueAt: timestampOfMs(Math.floor(Math.max(0, Math.min(chosenMs, latestMs)))),
    askAt: timestampOfMs(nowMs + Math.min(Math.max(retryAfterMs, minMs), maxMs)),
  };
  return { ...record, renewal };
}
