/**
 * The rules for the options of routes. `option-entries.ts` writes what they look up. A request of a
 * route without options runs only the first of them.
 */

import { burstSeconds, responseHeaders } from '#model/settings/types/route-options';
import { answer } from './answer.ts';
import { isHeld } from './holds.ts';
import { cookiesMax } from './login.ts';
import { deniedBytesMax, letters, type Option } from './option-entries.ts';
import { hasKey } from './second-hop.ts';
import { lotCount } from './types.ts';

/** Counts the admitted requests of each client of a service. */
export const limitsTable = 'limits';
export const limitsStore = `stick-table type string len 80 size 100k expire 2m store gpc0_rate(${burstSeconds}s),gpc1_rate(1m)`;

/** Applications take a user's identity from these, and CGI reads any sign in a name as a hyphen. */
const identityHeaders =
  '^(remote[^a-z]|x.(remote|auth.request|authentik|webauth).|' +
  'x.forwarded.(user|email|groups|preferred.username|access.token))';
/** With these, some applications serve another path than that of the request. */
const overridingHeaders =
  '^x.(original.(url|uri|method)|rewrite.url|forwarded.(uri|method|prefix))$';
/** In hexadecimal. A trusted proxy may write an IPv4 address as ::ffff:192.0.2.1. */
const address = `var(txn.client),hex,regsub(^${'0'.repeat(20)}FFFF,)`;
/** One client, which has a whole /64 in IPv6. */
const client = `${address},bytes(0,16)`;

/** The condition that the route has one of the options. */
export function has(...options: readonly Option[]): string {
  return `{ var(txn.flags) -m sub ${options.map((option) => letters[option]).join(' ')} }`;
}

function value(name: string): string {
  return `var(txn.id),concat(:${name}),map(options.map)`;
}

function isListed(variable: string): string {
  return `{ var(txn.id),concat(:,${variable}),map_beg(prefixes.map) -m found }`;
}

/** Copies the route's options out of `txn.target`, which a preview replaces. */
export const readOptions = 'set-var(txn.options) var(txn.target),field(3,:,0)';

export const hasAny = '{ var(txn.options) -m len 1: }';

/**
 * Ends the rules of a request without options or a hold. Also reads the values that are needed after a
 * login, because the options may change while a request waits for it.
 */
export const beginOptions: readonly string[] = [
  `allow unless ${hasAny} || ${isHeld} || ${hasKey}`,
  'set-var(txn.flags) var(txn.options),field(1,:)',
  'set-var(txn.id) var(txn.options),field(2,:)',
  'set-var(txn.owner) var(txn.options),field(3,:)',
  'set-var(txn.sent) path',
  `set-var(txn.port) 'req.fhdr(host),regsub("^[^:]*(:(80|443)?$)?",)' if ${has('canonical', 'login')}`,
  `set-var(txn.log) var(txn.owner) if ${has('log')}`,
  `set-var(txn.headers) ${value('headers')},b64dec if ${has('headers')}`,
  `set-var(txn.prefix) ${value('prefix')} if ${has('strip')}`,
];

/** Refuses the requests for a closed route or a denied path, and clients outside the allow list. */
export function admissionRules(): string[] {
  const closed = 'The route is closed, because one of its options cannot be applied.';
  return [
    `${answer(503, closed)} if ${has('closed')}`,
    `set-var(txn.address) ${address} if ${has('allow')}`,
    `set-var(txn.address) var(txn.address),length,concat(:,txn.address) if ${has('allow')}`,
    `${answer(403, 'This address has no access.')} if ${has('allow')} !${isListed('txn.address')}`,
    ...deniedPathRules(),
    `del-header '${overridingHeaders}' -m reg if ${has('deny', 'users', 'login')}`,
  ];
}

/**
 * Compares the path as the most lenient server would read it: decoded twice, in any case, with
 * backslashes, with parameters after `;`, and with dots or spaces at the end of a segment.
 */
function deniedPathRules(): string[] {
  const segments = String.raw`lower,concat(/),regsub("[\\\\]",/,g),regsub("[;?#][^/]*",,g)`;
  // Java and others take these letters for ASCII when they ignore case.
  const folded = 'regsub(ı|İ,i,g),regsub(ſ,s,g),regsub(\u212A,k,g)';
  const trimmed = 'regsub("[.[:space:]]{1,16}/",/,g),regsub(//+,/,g)';
  const isOdd = '/[.][.][[:space:]]*/|[.[:space:]]{17}';
  const notFound = answer(404, 'No service has a route for this address.');
  return [
    'set-var(txn.plain) var(txn.path) if DENY',
    'set-var(txn.plain) var(txn.path),url_dec if DENY',
    `set-var(txn.plain) 'var(txn.plain),${folded},${segments}' if DENY`,
    `${notFound} if DENY { var(txn.plain) -m reg '${isOdd}' } || DENY { path -m sub %00 %2500 }`,
    `set-var(txn.plain) 'var(txn.plain),${trimmed},bytes(0,${deniedBytesMax}),hex' if DENY`,
    `${notFound} if DENY ${isListed('txn.plain')}`,
  ].map((rule) => rule.replaceAll('DENY', has('deny')));
}

/** `scheme` begins the new address. */
export function canonicalRule(scheme: string): string {
  const location = `${scheme}//%[${value('canonical')}]%[var(txn.port)]%[pathq]`;
  return `redirect location ${location} code 308 if ${has('canonical')}`;
}

/** Refused requests do not count, so a client that keeps trying still gets its share. */
export function limitRules(): string[] {
  const limited = has('perSecond', 'perMinute');
  const refusal = (option: Option, counter: string, seconds: number): string =>
    `${answer(429, 'Too many requests.')} hdr retry-after ${seconds} ` +
    `if ${has(option)} !{ sc1_${counter}_rate,sub(txn.limit) lt 0 }`;
  return [
    `set-var(txn.limit) ${value('limit')} if ${limited}`,
    `track-sc1 ${client},concat(:,txn.owner) table ${limitsTable} if ${limited}`,
    refusal('perSecond', 'gpc0', burstSeconds),
    refusal('perMinute', 'gpc1', 60),
    `sc-inc-gpc0(1) if ${has('perSecond')}`,
    `sc-inc-gpc1(1) if ${has('perMinute')}`,
  ];
}

export function passwordRules(): string[] {
  const digest = 'req.fhdr(authorization),regsub("^basic +",,i),concat(,txn.salt),sha2(256),hex';
  const challenge = `hdr www-authenticate 'Basic realm="Restricted", charset="UTF-8"'`;
  const users = has('users');
  return [
    `del-header '${identityHeaders}' -m reg if ${has('users', 'login')}`,
    `set-var(txn.salt) ${value('salt')} if ${users}`,
    `set-var(txn.user) '${digest},concat(:,txn.id),map(options.map),b64dec' if ${users}`,
    `${answer(401, 'A password is needed.')} ${challenge} if ${users} !{ var(txn.user) -m found }`,
    `del-header authorization if ${users}`,
    `add-header x-forwarded-user %[var(txn.user)] if ${users}`,
  ];
}

/** `login.ts` has the action. If it fails in any way, the request is refused. */
export function loginRules(hasLua: boolean): string[] {
  const refusal = answer(503, 'The login service gave no valid answer.');
  return [
    `set-var(txn.login) ${value('login')},b64dec if ${has('login')}`,
    ...(hasLua ? [`lua.login if ${has('login')}`] : []),
    `${refusal} if ${has('login')} !{ var(txn.admitted) -m found }`,
  ];
}

/** Only the plain spelling of the route's path can be removed; a request with another is refused. */
export function stripRules(): string[] {
  const rest = String.raw`var(txn.prefix),concat(" ",txn.sent),regsub("^([^ ]*) \\1(/|$)",/)`;
  return [
    `set-var(txn.rest) '${rest}' if ${has('strip')}`,
    `${answer(400, 'The path is invalid.')} if ${has('strip')} !{ var(txn.rest) -m reg '^/[^ ]*$' }`,
    `set-path %[var(txn.rest)] if ${has('strip')}`,
    `set-header x-forwarded-prefix %[var(txn.prefix)] if ${has('strip')}`,
  ];
}

/** Draws the client's lot, which is the same on all nodes, and looks up its server in the slot. */
export function affinityRules(): string[] {
  const lot = `${client},concat(:,txn.owner),crc32(1),mod(${lotCount})`;
  return [
    `set-var(txn.slot) var(txn.target),field(1,:) if ${has('affinity')}`,
    `set-var(txn.server) ${lot},concat(:,txn.slot),map(options.map) if ${has('affinity')}`,
  ];
}

/** For each slot. */
export const useServer = 'use-server %[var(txn.server)] if { var(txn.server) -m found }';

/** These also apply to the proxy's own answers, so that HSTS covers a request for a password. */
export function responseHeaderRules(): string[] {
  return [
    'allow unless { var(txn.headers) -m found } || { var(txn.cookie1) -m found }',
    ...Array.from({ length: cookiesMax }, (_, at) => `var(txn.cookie${at + 1})`).map(
      (cookie) => `add-header set-cookie %[${cookie}] if { ${cookie} -m found }`,
    ),
    ...responseHeaders.flatMap((name, index) => {
      const field = `var(txn.headers),field(${index + 1},|)`;
      return [
        `del-header ${name} if { ${field} -m len 1: }`,
        `add-header ${name} %[${field},bytes(1)] if { ${field} -m beg = }`,
      ];
    }),
  ].map((rule) => `http-after-response ${rule}`);
}
