/** Publishes the records of DNS challenges where the swarm's settings say, and waits for them. */
import { cloudflarePublisher } from '#lib/acme/cloudflare';
import { type DnsPublisher, hookPublisher, updatePublisher } from '#lib/acme/dns-publishers';
import type { AcmeNetwork } from '#lib/acme/network';
import type { Clock } from '#lib/clock';
import { newId } from '#lib/ids';
import { poll } from '#lib/poll';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';
import type { AcmeSettings } from '#manager/model/acme-settings';
import type { ReadTx } from '#manager/state/store/types';
import { secretNamed } from '#model/secrets/named';
import type { DnsChallenge } from '#proto/gen/swarm';
import { readDnsSecret } from './acme-secret.ts';

const aliasesMax = 8;
/** The random label is no longer than `_acme-challenge`, so it fits into the longest name. */
const siblingChars = 14;
const pollMs = 2_000;
/** The leader may see other servers than the authority does, so it goes on after this time. */
const spreadMsMax = 300_000;
/** How long a record gets if the leader can ask none of the zone's servers. */
const blindWaitMs = 20_000;

export interface DnsDeps {
  readonly network: AcmeNetwork;
  readonly clock: Clock;
  readonly random: Random;
}

/** Undefined without `--acme-dns`. Throws `failed_precondition` if the secret is unusable. */
export function publisherOf(
  view: ReadTx,
  { dns, dnsSecret, ca }: AcmeSettings,
  deps: DnsDeps,
): DnsPublisher | undefined {
  if (dns === undefined) return undefined;
  const access = readDnsSecret(dns, dnsSecret, secretNamed(view, dnsSecret));
  switch (access.kind) {
    case 'cloudflare':
      return cloudflarePublisher({ ...access, ca }, deps);
    case 'hook':
      return hookPublisher({ ...access, ca }, deps);
    case 'rfc2136':
      return updatePublisher(access, deps);
  }
}

/**
 * Returns the names at which the authority would find the record, the best first. It follows CNAME
 * records, with which users delegate the challenges to a zone of their own. A wildcard CNAME also
 * answers for the name, but a record at the name itself overrides it. Its target comes later,
 * because it usually belongs to someone else.
 */
export async function recordNamesOf(
  host: string,
  { network, random }: DnsDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const aliasOf = (name: string): Promise<string | undefined> =>
    abortable(network.aliasOf(name, signal), signal);
  const names = new Set<string>();
  let name = `_acme-challenge.${host.replace(/^\*\./, '')}`;
  for (let count = 0; count < aliasesMax; count++) {
    const alias = await aliasOf(name);
    if (alias === undefined) break;
    const sibling = name.replace(/^[^.]*/, `_${newId(random).slice(-siblingChars)}`);
    if ((await aliasOf(sibling)) === alias) names.add(name);
    name = alias;
  }
  return [...names.add(name)];
}

/** Returns false if a server of the zone still lacks the record when the time is up. */
export async function waitForRecord(
  { name, value }: DnsChallenge,
  { network, clock }: DnsDeps,
  signal: AbortSignal,
): Promise<boolean> {
  const startMs = clock.monotonic();
  return poll(clock, { limitMs: spreadMsMax, pauseMs: pollMs, signal }, async () => {
    const servers = await abortable(network.textsOf(name, signal), signal);
    if (servers.length === 0) return clock.monotonic() - startMs >= blindWaitMs;
    return servers.every((texts) => texts.includes(value));
  });
}
