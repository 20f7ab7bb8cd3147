/**
 * Fetches a token by the host's name, as the authority would. Authorities limit failed
 * validations, so a name that leads elsewhere must cause no order.
 */

import type { AcmeNetwork } from '#lib/acme/network';
import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { type WebResponse, withDeadline } from '#lib/http/web';
import { isIpAddress, parseSubnet } from '#lib/ip/ip-address';
import { isPublicAddress } from '#lib/ip/public-address';
import { settleAll } from '#lib/signal';
import { printable } from '#lib/text/printable';
import type { HttpChallenge } from '#proto/gen/swarm';
import {
  challengePath,
  cloudflareProblemOf,
  exemptAdvice,
  type NameProblem,
  recordsAdvice,
} from './name-problems.ts';

const lookupMsMax = 15_000;
const answerMsMax = 5_000;
/** For an address that has answered before. Cloudflare waits about 20 s for a node. */
const proxyMsMax = 25_000;
const checkMsMax = 60_000;
const addressesMax = 8;
/** Let's Encrypt follows these, and so many of them. */
const redirectStatuses = [301, 302, 307, 308];
const redirectsMax = 10;
/** Never a node. Clouds serve the credentials of a machine at such addresses. */
const unusable = [
  '0.0.0.0/8',
  '169.254.0.0/16',
  '::',
  'fe80::/10',
  '::ffff:0:0/96',
  'fd00:ec2::/32',
];

export interface NameCheck {
  readonly host: string;
  readonly challenge: HttpChallenge;
  /** Whether the authority reaches only public addresses. */
  readonly isPublic: boolean;
}

export interface NameCheckDeps {
  readonly network: Pick<AcmeNetwork, 'addressesOf' | 'getFrom'>;
  readonly clock: Clock;
}

interface Outcome extends NameProblem {
  /** `silent`: the host's own address does not answer. `message` then has only the cause. */
  readonly kind: 'ours' | 'other' | 'silent';
}

/** A request of the check, with its answer. */
interface Hop {
  readonly url: URL;
  readonly address: string;
  readonly response: WebResponse;
}

function isIn(blocks: readonly string[], address: string): boolean {
  return blocks.some((block) => parseSubnet(block)?.contains(address));
}

function other(message: string, isInconclusive = false): Outcome {
  return { kind: 'other', message, isInconclusive };
}

function mayBeReachedFromOutside({ isPublic }: NameCheck, addresses: readonly string[]): boolean {
  return !isPublic || addresses.some(isPublicAddress);
}

async function addressesOf(
  host: string,
  { network, clock }: NameCheckDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const limit = { clock, limitMs: lookupMsMax, peer: "the leader's DNS server" };
  const found = await withDeadline(limit, signal, (limited) => network.addressesOf(host, limited));
  return [...new Set(found)].sort().slice(0, addressesMax);
}

/** Returns the cause if there is no answer. */
async function get(
  { url, address, limitMs }: Omit<Hop, 'response'> & { readonly limitMs: number },
  { network, clock }: NameCheckDeps,
  signal: AbortSignal,
): Promise<Hop | string> {
  try {
    const response = await withDeadline({ clock, limitMs, peer: address }, signal, (limited) =>
      network.getFrom(address, url.href, limited),
    );
    return { url, address, response };
  } catch (error) {
    if (signal.aborted || !isShoalError(error)) throw error;
    return error.message;
  }
}

/** Leaves out the rest of the URL, which may be a secret or differ in each check. */
function redirectText({ host }: NameCheck, { protocol, host: target }: URL): string {
  return `${host} redirects to ${printable(`${protocol}//${target}`, 300)}`;
}

/** Makes the request that `from` redirects to, or returns why it cannot. */
async function follow(
  from: Hop,
  check: NameCheck,
  deps: NameCheckDeps,
  signal: AbortSignal,
): Promise<Hop | Outcome> {
  const { location = '' } = from.response.headers;
  if (!URL.canParse(location, from.url.href)) {
    return other(`${check.host} redirects to an invalid URL: ${exemptAdvice}`);
  }
  const url = new URL(location, from.url);
  const refuse = (why: string, isInconclusive = false): Outcome =>
    other(`${redirectText(check, url)}, ${why}: ${exemptAdvice}`, isInconclusive);
  if (!['http:', 'https:'].includes(url.protocol) || !['', '80', '443'].includes(url.port)) {
    return refuse('but authorities follow only to HTTP and HTTPS on ports 80 and 443');
  }
  const name = url.hostname.replace(/^\[|\]$/g, '');
  const isLiteral = isIpAddress(name);
  const isSame = url.hostname === from.url.hostname;
  const found = isSame
    ? [from.address]
    : isLiteral
      ? [name]
      : await addressesOf(name, deps, signal);
  if (found.length === 0) return refuse('which has no address in DNS');
  if (found.some((one) => isIn(unusable, one))) return refuse('which cannot be a node');
  // A private address of a name may be the leader's own view of it. But a stranger's redirect must
  // not make the leader fetch other paths from the private network.
  const isToken = url.pathname + url.search === challengePath + check.challenge.token;
  if (found.some((one) => !isPublicAddress(one)) && (!isToken || (isLiteral && check.isPublic))) {
    return refuse('which is in a private network');
  }
  const isKnown = found.includes(from.address);
  const limitMs = isKnown ? proxyMsMax : answerMsMax;
  const causes: string[] = [];
  for (const address of isKnown ? [from.address] : found) {
    const hop = await get({ url, address, limitMs }, deps, signal);
    if (typeof hop !== 'string') return hop;
    causes.push(hop);
  }
  const why = `which does not answer the leader (${causes[0]})`;
  return refuse(why, mayBeReachedFromOutside(check, found));
}

/** Judges the answer that ends the redirects. */
function judge(check: NameCheck, { url, address, response }: Hop, isRedirected: boolean): Outcome {
  const { status, body } = response;
  if (status === 200 && body.trim() === check.challenge.answer) {
    return { kind: 'ours', message: '', isInconclusive: false };
  }
  const way = isRedirected ? redirectText(check, url) : `${check.host} points to ${address}`;
  if (status >= 300 && status < 400 && response.headers.location) {
    return other(`${way}, where authorities do not follow HTTP ${status}: ${exemptAdvice}`);
  }
  const ofProxy = cloudflareProblemOf(response, url);
  if (ofProxy) return other(`${way}, where ${ofProxy.message}`, ofProxy.isInconclusive);
  const isMoved = url.hostname !== check.host || !url.pathname.endsWith(check.challenge.token);
  const advice = isMoved ? exemptAdvice : recordsAdvice;
  return other(`${way}, where another server answers (HTTP ${status}): ${advice}`);
}

async function tryAddress(
  address: string,
  check: NameCheck,
  deps: NameCheckDeps,
  signal: AbortSignal,
): Promise<Outcome> {
  const { host, challenge } = check;
  if (isIn(unusable, address)) {
    return other(`${host} points to ${address}, which cannot be a node: ${recordsAdvice}`);
  }
  const url = new URL(`http://${host}${challengePath}${challenge.token}`);
  const first = await get({ url, address, limitMs: answerMsMax }, deps, signal);
  if (typeof first === 'string') return { kind: 'silent', message: first, isInconclusive: true };
  let hop = first;
  for (let count = 0; ; count++) {
    const { status, headers } = hop.response;
    if (!redirectStatuses.includes(status) || !headers.location)
      return judge(check, hop, count > 0);
    if (count === redirectsMax) {
      return other(`${host} redirects more than ${redirectsMax} times: ${exemptAdvice}`);
    }
    const next = await follow(hop, check, deps, signal);
    if ('kind' in next) return next;
    hop = next;
  }
}

/** Undefined if the name leads to this swarm. An address that is silent may be a node that is down. */
export async function checkName(
  check: NameCheck,
  deps: NameCheckDeps,
  signal: AbortSignal,
): Promise<NameProblem | undefined> {
  const { host } = check;
  const addresses = await addressesOf(host, deps, signal);
  if (addresses.length === 0) {
    return { message: `${host} has no address in DNS: ${recordsAdvice}`, isInconclusive: false };
  }
  const limit = { clock: deps.clock, limitMs: checkMsMax, peer: `the redirects of ${host}` };
  const outcomes = await withDeadline(limit, signal, (limited) =>
    settleAll(addresses.map((one) => tryAddress(one, check, deps, limited))),
  );
  const others = outcomes.filter(({ kind }) => kind === 'other');
  const certain = others.find(({ isInconclusive }) => !isInconclusive);
  if (certain !== undefined) return certain;
  if (outcomes.some(({ kind }) => kind === 'ours')) return undefined;
  return (
    others[0] ?? {
      message:
        `${host} points to ${addresses.join(', ')}, where port 80 does not answer the leader ` +
        `(${outcomes[0]?.message}): ${recordsAdvice} or to a proxy in front of them, and open the port`,
      isInconclusive: mayBeReachedFromOutside(check, addresses),
    }
  );
}
