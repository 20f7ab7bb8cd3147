/** Checks the secrets and settings that the certificates of routes come from. */

import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { type Bundle, readCertificates } from '#lib/tls/bundle';
import { readAcmeSettings } from '#manager/model/acme-settings';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { dashboardIn } from '#model/dashboard/site';
import { namedRoutesOf } from '#model/edge/named-routes';
import { certificateSecretOf, routedHosts, routesOf } from '#model/edge/routes';
import { bundleIn, secretCertificate } from '#model/edge/secret-certificate';
import { secretNamed } from '#model/secrets/named';
import { invalidLabel, parseLabel } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { hasSameTopic } from '#model/settings/validate';
import type { ClusterSpec, Secret, Service, ServiceSpec } from '#proto/gen/swarm';

/** The issuer's clock may be ahead by this much. */
const skewMsMax = 300_000;
/** The system's roots are trusted anyway, so the setting needs only a few. */
const rootsMax = 20;

export function validityProblem(name: string, bundle: Bundle, nowMs: number): string | undefined {
  const time = (ms: number): string => rfc3339(timestampOfMs(ms));
  const subject = `the certificate in secret ${name}`;
  const ending = bundle.endsWithIssuer ? `the intermediate of ${subject}` : subject;
  if (nowMs > bundle.notAfterMs) return `${ending} expired at ${time(bundle.notAfterMs)}`;
  if (nowMs + skewMsMax >= bundle.notBeforeMs) return undefined;
  return `${subject} is not valid before ${time(bundle.notBeforeMs)}`;
}

/** Only `shoal stack deploy` adds the stack to the name of a secret in a label. */
export function shortNameProblem(
  view: ReadTx,
  spec: ServiceSpec,
  name: string,
): string | undefined {
  const full = `${stackOf(spec.annotations)}_${name}`;
  if (secretNamed(view, name) !== undefined || secretNamed(view, full) === undefined)
    return undefined;
  return `secret ${name} does not exist: write its full name, ${full}`;
}

function hostProblem(
  view: ReadTx,
  spec: ServiceSpec,
  { name, host, nowMs }: { name: string; host: string; nowMs: number },
): string | undefined {
  const stack = stackOf(spec.annotations);
  const content = shortNameProblem(view, spec, name) ?? secretCertificate(view, name, host);
  if (typeof content === 'string') return content;
  for (const { spec: other } of routedHosts(view).get(host) ?? []) {
    const theirs = certificateSecretOf(other) ?? name;
    const isSibling = other?.annotations?.name !== spec.annotations?.name;
    if (isSibling && theirs !== name && stackOf(other?.annotations) === stack) {
      const service = other?.annotations?.name;
      return `${host} has one certificate, and service ${service} takes it from secret ${theirs}: remove the label there first`;
    }
  }
  return validityProblem(name, content, nowMs);
}

/** Checks only what is new, so that a service whose certificate has expired can still be changed. */
export function refuseBadRouteCertificate(
  view: ReadTx,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  nowMs: number,
): void {
  const name = certificateSecretOf(spec);
  if (name === undefined) return;
  const checked = certificateSecretOf(before) === name ? routesOf(before) : [];
  for (const host of new Set(namedRoutesOf(spec).map((route) => route.host))) {
    if (checked.some((route) => route.host === host)) continue;
    const problem = hostProblem(view, spec, { name, host, nowMs });
    if (problem !== undefined) throw invalidLabel(settings.routeCertificate.name, problem);
  }
}

export function refuseBadAcmeRoots({ annotations }: ClusterSpec): void {
  const ca = annotations?.labels[settings.acmeCa.name] ?? '';
  parseLabel(settings.acmeCa.name, () => {
    if (ca.includes('PRIVATE KEY-----')) throw new Error('every user can read it: remove the key');
    if (ca !== '') readCertificates(ca, rootsMax);
  });
}

export function refuseBadAcmeSettings(
  view: ReadTx,
  spec: ClusterSpec,
  stored: ClusterSpec | undefined,
): void {
  const labels = spec.annotations?.labels ?? {};
  if (hasSameTopic(settings.acmeEmail, labels, stored?.annotations?.labels)) return;
  readAcmeSettings(labels);
  refuseBadAcmeRoots(spec);
  const secret = labels[settings.acmeDnsSecret.name] ?? '';
  if (secret !== '' && secretNamed(view, secret) === undefined) {
    const reason = `secret ${printable(secret, 100)} does not exist: create it first`;
    throw invalidLabel(settings.acmeDnsSecret.name, reason);
  }
}

function servicesNaming(view: ReadTx, { spec }: Secret): Service[] {
  const name = spec?.annotations?.name ?? '';
  return view.service.all().filter((service) => certificateSecretOf(service.spec) === name);
}

/** Throws `invalid_argument`, as for a secret that tasks use. */
export function refuseUsedForCertificates(view: ReadTx, secret: Secret): void {
  const name = secret.spec?.annotations?.name ?? secret.id;
  const users = servicesNaming(view, secret).map(({ spec }) => spec?.annotations?.name);
  const labels = view.cluster.all()[0]?.spec?.annotations?.labels;
  const refuse = (use: string): never => {
    throw new ShoalError('invalid_argument', `secret '${name}' is in use ${use}`);
  };
  if (users.length > 0) refuse(`as the certificate of the routes of: ${users.sort().join(', ')}`);
  if (labels?.[settings.acmeDnsSecret.name] === name) refuse("as the swarm's --acme-dns-secret");
  if (dashboardIn(view)?.secret === name) refuse("as the swarm's --dashboard-certificate");
}

/**
 * Refuses new data for a secret that routes take their certificate from. Other names are accepted,
 * because a stack's secrets are deployed before the routes that go with them.
 */
export function refuseBadReplacement(view: ReadTx, next: Secret, nowMs: number): void {
  const [user] = servicesNaming(view, next);
  const name = next.spec?.annotations?.name ?? '';
  if (user === undefined && dashboardIn(view)?.secret !== name) return;
  const stored = secretNamed(view, name)?.spec?.data;
  if (stored && next.spec && Buffer.compare(stored, next.spec.data) === 0) return;
  const bundle = bundleIn(next);
  const problem = typeof bundle === 'string' ? bundle : validityProblem(name, bundle, nowMs);
  if (problem === undefined) return;
  const who = user
    ? `the routes of service ${user.spec?.annotations?.name} use`
    : 'the dashboard uses';
  const message = `${who} this secret, and with the new data ${problem}`;
  throw new ShoalError('invalid_argument', message);
}
