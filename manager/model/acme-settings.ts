/** The cluster's settings for ACME, and which hosts get a certificate by them. */
import { sha256Hex } from '#lib/sha256';
import { forStored, parseLabel } from '#model/settings/read';
import { type Labels, type Setting, settings } from '#model/settings/table';
import {
  acmeDirectory,
  acmeDns,
  acmeEmail,
  acmeProfile,
  type DnsTarget,
} from '#model/settings/types/acme';
import type { ValueType } from '#model/settings/values';
import type { Cluster } from '#proto/gen/swarm';

export const defaultDirectory = 'https://acme-v02.api.letsencrypt.org/directory';

/** No public authority signs names below these. */
const privateSuffixes: ReadonlySet<string> = new Set([
  ...['alt', 'arpa', 'example', 'internal', 'invalid', 'local', 'localhost', 'onion', 'test'],
  // These are not reserved, but in common use.
  ...['corp', 'home', 'intranet', 'lan', 'localdomain', 'private'],
]);

export interface AcmeSettings {
  readonly email: string;
  readonly directory: string;
  /** Further roots for the addresses of the authority and the DNS provider, PEM. */
  readonly ca: string;
  readonly profile: string;
  readonly dns: DnsTarget | undefined;
  readonly dnsSecret: string;
  /** Changes with each of the above. */
  readonly digest: string;
}

/** Throws `invalid_argument` with the label. Undefined without an email address. */
export function readAcmeSettings(labels: Labels = {}): AcmeSettings | undefined {
  const parsed = <T>({ name }: Setting, type: ValueType<T>): T =>
    parseLabel(name, () => type.parse(labels[name] ?? ''));
  const values = {
    email: parsed(settings.acmeEmail, acmeEmail),
    directory: parsed(settings.acmeDirectory, acmeDirectory) || defaultDirectory,
    ca: labels[settings.acmeCa.name] ?? '',
    profile: parsed(settings.acmeProfile, acmeProfile),
    dns: parsed(settings.acmeDns, acmeDns),
    dnsSecret: labels[settings.acmeDnsSecret.name] ?? '',
  };
  return values.email === '' ? undefined : { ...values, digest: sha256Hex(JSON.stringify(values)) };
}

/**
 * Undefined while the swarm must not contact an authority. An invalid stored setting counts as
 * that too: a mistyped directory must not fall back to the public one.
 */
export const acmeSettingsOf: (cluster: Cluster | undefined) => AcmeSettings | undefined = forStored(
  (cluster: Cluster) => readAcmeSettings(cluster.spec?.annotations?.labels),
);

/** Whether the authority signs only names that the internet can resolve. */
export function isPublicAuthority({ directory }: AcmeSettings): boolean {
  return new URL(directory).hostname.endsWith('.letsencrypt.org');
}

export function isPrivateName(host: string): boolean {
  const labels = host.split('.').filter((label) => label !== '*');
  return labels.length < 2 || privateSuffixes.has(labels.at(-1) ?? '');
}
