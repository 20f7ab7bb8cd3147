/** Publishes the records of DNS challenges where the swarm's settings say, and waits for them. */
import { type DnsPublisher, hookPublisher, updatePublisher } from '#lib/acme/dns-publishers';
import type { AcmeNetwork } from '#lib/acme/network';
import { parseTsigKey } from '#lib/acme/tsig';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { poll } from '#lib/poll';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';
import { decodeLoosely } from '#lib/text/text-file';
import type { ReadTx } from '#manager/store/types';
import type { DnsChallenge } from '#proto/gen/swarm';
import type { AcmeSettings } from '#proto/model/edge/acme-settings';
import { secretNamed } from '#proto/model/edge/secret-certificate';

const aliasesMax = 8;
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
  try {
    const data = dnsSecret === '' ? new Uint8Array(0) : secretNamed(view, dnsSecret)?.spec?.data;
    if (data === undefined) throw new ShoalError('not_found', 'it does not exist');
    const credentials = decodeLoosely(Buffer.from(data));
    if (dns.kind === 'hook') return hookPublisher({ url: dns.url, ca, credentials }, deps);
    const key = dnsSecret === '' ? undefined : parseTsigKey(credentials);
    return updatePublisher({ ...dns, key }, deps);
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const message = `secret ${dnsSecret} cannot serve as --acme-dns-secret: ${error.message}`;
    throw new ShoalError('failed_precondition', message);
  }
}

/** Follows CNAME records, with which users delegate the challenges to a zone of their own. */
export async function recordNameOf(
  host: string,
  { network }: DnsDeps,
  signal: AbortSignal,
): Promise<string> {
  let name = `_acme-challenge.${host.replace(/^\*\./, '')}`;
  for (let count = 0; count < aliasesMax; count++) {
    const alias = await abortable(network.aliasOf(name, signal), signal);
    if (alias === undefined) break;
    name = alias;
  }
  return name;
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
