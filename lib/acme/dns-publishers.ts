/** Adds and removes the TXT records of DNS challenges: by RFC 2136, or through an HTTP hook. */

import type { Clock } from '#lib/clock';
import { unavailable, withDeadline } from '#lib/http/web';
import type { Random } from '#lib/random';
import { printable } from '#lib/text/printable';
import * as dns from './dns-message.ts';
import type { AcmeNetwork, DnsServer } from './network.ts';
import { type Signature, signatureOf, signMessage, type TsigKey } from './tsig.ts';

export interface TextRecord {
  /** Without a dot at the end. */
  readonly name: string;
  readonly value: string;
}

/** Both actions may be repeated, and leave other records of the name alone. */
export type DnsPublisher = (
  action: 'present' | 'cleanup',
  record: TextRecord,
  signal: AbortSignal,
) => Promise<void>;

export interface PublisherDeps {
  readonly network: Pick<AcmeNetwork, 'fetch' | 'exchange'>;
  readonly clock: Clock;
  readonly random: Random;
}

const exchangeMsMax = 10_000;
/** A hook may wait for its provider. */
const hookMsMax = 120_000;
const ttlSeconds = 30;
const opcodeUpdate = 5 << 11;
const nameError = 3;
const refusals: Readonly<Record<number, string>> = {
  1: 'FORMERR',
  2: 'SERVFAIL',
  4: 'NOTIMP: it takes no updates',
  5: 'REFUSED: it does not serve the zone, or does not let this key change the record',
  9: 'NOTAUTH: it is not the primary server of the zone',
  10: 'NOTZONE: the record is outside the zone',
  16: 'BADSIG: the key in --acme-dns-secret has the wrong secret',
  17: 'BADKEY: it knows no key with the name and algorithm in --acme-dns-secret',
  18: "BADTIME: its clock and the leader's differ by over 5 minutes",
};

export interface HookOptions {
  readonly url: string;
  readonly ca: string;
  /** From `authorizationOf`. */
  readonly authorization: Readonly<Record<string, string>>;
}

/** Speaks the protocol of lego's `httpreq` provider. */
export function hookPublisher(
  { url, ca, authorization }: HookOptions,
  { network, clock }: PublisherDeps,
): DnsPublisher {
  const headers = { 'content-type': 'application/json', ...authorization };
  const peer = `the DNS hook at ${new URL(url).host}`;
  return async (action, { name, value }, signal) => {
    const body = JSON.stringify({ fqdn: `${name}.`, value });
    const { status } = await withDeadline({ clock, limitMs: hookMsMax, peer }, signal, (limited) =>
      network.fetch({ url: `${url}/${action}`, method: 'POST', headers, body, ca }, limited),
    );
    if (status >= 200 && status < 300) return;
    // The body stays out of the message: users see it, and a hook may echo its credentials.
    const advice = status === 401 || status === 403 ? ': check --acme-dns-secret' : '';
    throw unavailable(`${peer} answers /${action} for ${name} with HTTP ${status}${advice}`);
  };
}

export interface UpdateOptions extends DnsServer {
  /** Empty if the server is asked for it. */
  readonly zone: string;
  readonly key: TsigKey | undefined;
}

function peerOf({ host, port }: DnsServer): string {
  return `DNS server ${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Asks about the SOA record of `name` or, with a `change`, updates the zone `name`. */
async function ask(
  options: UpdateOptions,
  { network, clock, random }: PublisherDeps,
  { name, change }: { readonly name: string; readonly change?: Buffer },
  signal: AbortSignal,
): Promise<dns.DnsMessage> {
  const { key } = options;
  const peer = peerOf(options);
  const id = random.integer(2 ** 16);
  const head = dns.uint16(id, change ? opcodeUpdate : 0, 1, 0, change ? 1 : 0, 0);
  const question = [dns.wireName(name), dns.uint16(dns.typeSoa, dns.classInternet)];
  const plain = Buffer.concat([head, ...question, ...(change ? [change] : [])]);
  const { signed = plain, mac } = (key && signMessage(plain, key, clock.now())) ?? {};
  const bytes = await withDeadline({ clock, limitMs: exchangeMsMax, peer }, signal, (limited) =>
    network.exchange(options, signed, limited),
  );
  let answer: dns.DnsMessage;
  let signature: Signature | undefined;
  try {
    answer = dns.readMessage(bytes);
    signature = key && signatureOf(answer, key, mac);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw unavailable(`the answer of ${peer} is malformed`);
  }
  const code = signature?.error || answer.responseCode;
  if (code !== 0 && (code !== nameError || change)) {
    const what = `${change ? 'the update of' : 'the query for'} ${printable(name)}`;
    throw unavailable(`${peer} rejects ${what} with ${refusals[code] ?? `code ${code}`}`);
  }
  if (answer.id === id && (key === undefined || signature?.isValid)) return answer;
  throw unavailable(`the answer of ${peer} does not match the request or its key`);
}

export function updatePublisher(options: UpdateOptions, deps: PublisherDeps): DnsPublisher {
  const zoneOf = async (name: string, signal: AbortSignal): Promise<string | undefined> => {
    if (options.zone !== '') return options.zone;
    const { records } = await ask(options, deps, { name }, signal);
    return records.find(({ type }) => type === dns.typeSoa)?.name;
  };
  return async (action, { name, value }, signal) => {
    const zone = await zoneOf(name, signal);
    if (zone === undefined || !`.${name}`.endsWith(`.${zone}`)) {
      throw unavailable(`${name} is in no zone that --acme-dns names or ${peerOf(options)} serves`);
    }
    const change = dns.record({
      name,
      type: dns.typeText,
      recordClass: action === 'present' ? dns.classInternet : dns.classNone,
      ttl: action === 'present' ? ttlSeconds : 0,
      data: Buffer.from([value.length, ...Buffer.from(value)]),
    });
    await ask(options, deps, { name: zone, change }, signal);
  };
}
