/**
 * The rules that HAProxy runs for each request. Their number does not depend on the routes, which
 * are in maps. They end with an answer or with the slot in `txn.target`. A request that may be
 * repeated also has one in `txn.safe`.
 */
import { accessLogRules } from './access-log.ts';
import { answer } from './answer.ts';
import { holdEntry, holdRules } from './holds.ts';
import type { Link } from './layout.ts';
import * as options from './option-rules.ts';
import { namingRules, questionNamingRules } from './own-requests.ts';
import { secondHopRules } from './second-hop.ts';
import type { Scheme } from './types.ts';

export const headersKiBMax = 48;

const healthPath = '/.shoal/health';
const challengePath = '/.well-known/acme-challenge/';
/** How many trusted proxies in a row are skipped to find the client's address. */
const trustedHopsMax = 4;
/** An orderly close stays in the kernel's connection tracking for 120 s, and a reset for 10 s. */
const orderlyClosesPerSecondMax = 100;
/** A body of this size reaches the task together with its headers. */
const smallBodyBytesMax = 8_192;
const isSmall = `{ req.hdr_val(content-length) le ${smallBodyBytesMax} }`;

/**
 * Waits for a small body, as long as for any silent client. HAProxy resets an HTTP/2 stream that it
 * answers before the end of the request, and curl then reports that instead of the answer.
 */
export const awaitSmallBody = `http-request wait-for-body time 10m if ${isSmall} !{ req.fhdr(expect) -m found }`;

const isSafe =
  '{ method GET HEAD OPTIONS } { req.body_size eq 0 } ' +
  '!{ req.fhdr(transfer-encoding) -m found } !{ req.fhdr(upgrade) -m found }';
export const hasSafeSlot = '{ var(txn.safe) -m found }';

/**
 * Names the idle connections that an attempt may take: 0 for the first attempt, and then random
 * numbers. A retry thus gets a new connection, because a task often closes all idle ones together.
 */
export const poolName = 'var(txn.retries),add(1),set-var(txn.retries),mul(txn.random)';
const beginAttempts = ['set-var(txn.retries) int(-1)', 'set-var(txn.random) rand'];

/** Few servers close a connection that has been idle for less than a second. */
const youngMs = 500;
/** Up to this rate in one slot, sharing saves too little to risk a request for it. */
export const quietPerSecondMax = 100;

/**
 * Names the pool in a `young` slot. The name has the period in which the attempt is made, so no attempt
 * finds a connection of an earlier period. The random number keeps a request from sharing at all.
 */
export const youngPoolName = `date(0,ms),div(${youngMs}),add(txn.random)`;

const isLeaving = '{ str(leaving),map(node.map) -m found }';
/** A balancer that passes TCP on keeps its open connections to a node that fails the check. */
export const closeWhileLeaving = `http-response set-header connection close if ${isLeaving} !{ status 101 }`;

/** Applications behind CGI cannot tell an underscore from a hyphen. */
const forwardedHeaders = '^(x[-_]forwarded[-_].*|x[-_]real[-_]ip|forwarded)$';
/** `..`, and `.` in the spellings that only Windows and Java accept. */
const dotSegment = String.raw`[/\\][.]([.]([/\\;]|$)|[/\\;])`;
/**
 * After an upgrade to h2c, later requests would pass no rule. An application behind a further proxy
 * would lose the headers that `Connection` names.
 */
const dropConnectionOptions =
  "del-header '^(connection|upgrade|http2-settings)$' -m reg if { req.hdr(upgrade) -i h2c h2 } || " +
  '{ req.fhdr(connection) -i -m sub http2-settings forwarded real-ip real_ip }';
/** The map has digests, so that a token may be any text. */
const previewDigest = 'req.fhdr(shoal-preview),sha2(256),hex';

export interface RuleSettings {
  readonly trustedProxies: readonly string[];
  readonly hasFallback: boolean;
  readonly hasFilters: boolean;
  readonly quietPerSecondMax: number;
}

export function requestRules(scheme: Scheme, settings: RuleSettings): string[] {
  const hasTrustedProxies = settings.trustedProxies.length > 0;
  const toFallback = (condition: string): string[] =>
    settings.hasFallback ? fallbackRules(`proxy-${scheme}`, condition) : [];
  const asksForUser = options.has('users', 'login');
  return [
    ...(hasTrustedProxies ? ['acl trusted var(txn.client) -m ip -f trusted.list'] : []),
    routedAcl,
    ...[
      ...ownAnswers(),
      readHost,
      ...toFallback(`!${isRouted('var(txn.host)').join(' !')} || ${isChallengePath}`),
      ...routing(),
      ...toFallback('!routed'),
      `${answer(404, 'No service has a route for this address.')} unless routed`,
      ...(settings.hasFilters ? secondHopRules(holdEntry) : []),
      // Applications build links from the whole header, and `a.test:@b.test` would lead to b.test.
      `${answer(400, 'The host is invalid.')} if { req.fhdr(host) -m reg :.*[^0-9] }`,
      dropConnectionOptions,
      'set-var(txn.client) src',
      ...(hasTrustedProxies ? headersBehindProxies(scheme) : headers(scheme)),
      options.readOptions,
      ...(scheme === 'http' ? [allowsHttp, `${redirect} !${options.hasAny}`] : []),
      // If the header is missing or wrong, the variable keeps its value.
      `set-var(txn.target) ${previewDigest},concat(,txn.target),map(previews.map)`,
      `set-var(txn.safe) var(txn.target),field(1,:),concat(:safe),map(options.map) if ${isSafe}`,
      ...beginAttempts,
      announceClose(),
      ...options.beginOptions,
      ...accessLogRules,
      // Here it is logged, and gets the route's headers.
      ...(scheme === 'http' ? [redirect] : []),
      ...options.admissionRules(),
      options.canonicalRule(scheme === 'https' ? 'https:' : ''),
      ...options.limitRules(),
      ...options.passwordRules(),
      ...(settings.hasFilters ? namingRules : []),
      ...options.loginRules(settings.hasFilters),
      // A further proxy in the task would drop the headers of the user that `Connection` names.
      `del-header connection if ${asksForUser}`,
      `add-header connection upgrade if ${asksForUser} { req.fhdr(upgrade) -m found }`,
      announceClose(),
      ...options.stripRules(),
      ...(settings.hasFilters ? holdRules() : []),
      ...options.affinityRules(),
    ].map((rule) => `http-request ${rule}`),
  ];
}

/**
 * The rules for the questions of `login.ts`. They pass the protections of the login's route, because
 * any service can name any route as its login.
 */
export function questionRules({ hasFilters }: RuleSettings): string[] {
  const loginSlot = 'var(txn.target),concat(:login),map(options.map)';
  return [
    routedAcl,
    ...[
      readHost,
      ...routing(),
      `return status 503 unless { ${loginSlot} -m found }`,
      'set-var(txn.client) req.hdr_ip(x-real-ip)',
      ...questionNamingRules,
      options.readOptions,
      `set-var(txn.target) ${loginSlot}`,
      ...beginAttempts,
      ...options.beginOptions,
      ...options.admissionRules(),
      ...options.stripRules(),
      ...(hasFilters ? holdRules() : []),
      ...options.affinityRules(),
    ].map((rule) => `http-request ${rule}`),
  ];
}

/** The rules that send a connection to `backend` if its TLS name has a route, else to the fallback. */
export function passingRules(backend: string): string[] {
  // The fallback may prove by TLS that it has a host, so that the host can move back to it.
  const isOurs = isRouted('req.ssl_sni,lower,rtrim(.)').map(
    (condition) => `${condition} !{ req.ssl_alpn acme-tls/1 }`,
  );
  return [
    'tcp-request inspect-delay 15s',
    'tcp-request content accept if { req.ssl_hello_type 1 }',
    `use_backend ${backend} if ${isOurs.join(' || ')}`,
    `use_backend %[${slotOf('proxy-tcp')}]`,
  ];
}

const routedAcl = 'acl routed var(txn.target) -m found';
const readHost = 'set-var(txn.host) req.fhdr(host),field(1,:),lower,rtrim(.)';
const toWildcard = 'regsub("^[a-z0-9_-]+",*)';
/** `ownAnswers` has answered the tokens of the swarm. */
const isChallengePath = `{ path -m reg '^${challengePath.replace('.', '[.]')}[A-Za-z0-9_-]+$' }`;

/** The conditions that the host has a route, and that its wildcard has one. */
function isRouted(host: string): string[] {
  return [host, `${host},${toWildcard}`].map(
    (name) => `{ '${name},concat(:),map(node.map)' -m found }`,
  );
}

function slotOf(link: Link): string {
  return `str(${link}),map(node.map)`;
}

/** The fallback gets a request as the client has sent it. */
function fallbackRules(link: Link, condition: string): string[] {
  return [
    `set-var(txn.passed) ${slotOf(link)} if ${condition}`,
    'set-var(txn.target) var(txn.passed)',
    'allow if { var(txn.passed) -m found }',
  ];
}

function ownAnswers(): string[] {
  const proof = `path,bytes(${challengePath.length}),map(challenges.map)`;
  const isChallenge = `{ path_beg ${challengePath} } { ${proof} -m found }`;
  const tooLarge = answer(431, `The headers of the request exceed ${headersKiBMax} KiB.`);
  const unfit = answer(503, 'This node is going out of service, or others serve better.');
  return [
    `${tooLarge} if { req.hdrs,length gt ${headersKiBMax * 1024} }`,
    `${unfit} if { path ${healthPath} } ${isLeaving}`,
    `${answer(200, 'ok')} if { path ${healthPath} }`,
    `return status 200 content-type text/plain lf-string "%[${proof}]" if ${isChallenge}`,
  ];
}

/** Routes match the path as an application would read it. The task gets it unchanged. */
function routing(): string[] {
  const lookUp = 'concat(:,txn.path,/),map_beg(routes.map)';
  const isInvalid = `!{ var(txn.path) -m found } || { var(txn.path) -m reg '${dotSegment}' }`;
  return [
    // HAProxy compares texts only up to a zero byte.
    'set-var(txn.path) path,regsub(%00,%01,g),url_dec,regsub(//+,/,g)',
    `set-var(txn.path) 'var(txn.path),regsub("/([.]/)+",/,g)' if { var(txn.path) -m sub /./ }`,
    `${answer(400, 'The path is invalid.')} if ${isInvalid}`,
    `set-var(txn.target) var(txn.host),${lookUp}`,
    `set-var(txn.target) 'var(txn.host),${toWildcard},${lookUp}' unless routed`,
  ];
}

/** Only a trusted proxy can have sent this header. */
const cameByHttps = '{ req.hdr(x-forwarded-proto,-1) -i https }';
const allowsHttp = 'set-var(txn.lowest) var(txn.target),field(2,:)';
const redirect =
  'redirect location https://%[var(txn.host)]%[pathq] code 308 ' +
  `if !{ var(txn.lowest) -m str http } !${cameByHttps}`;

/**
 * Asks the task to close the connection after its answer. Otherwise HAProxy resets it, which some
 * servers log as an error. Uploads are exempt: an early answer, such as 413, would be lost if the
 * task closed before it had read the body.
 */
function announceClose(): string {
  const isUsual = `!${hasSafeSlot} { fe_req_rate lt ${orderlyClosesPerSecondMax} } !{ req.fhdr(upgrade) -m found }`;
  const hasNoBody = '{ method GET HEAD OPTIONS DELETE }';
  return `set-header connection close if ${isUsual} ${hasNoBody} || ${isUsual} ${isSmall}`;
}

/** The port that the client has named, or else the usual one. */
function portOf(scheme: Scheme): string {
  return `%[req.fhdr(host),concat(:${scheme === 'https' ? 443 : 80}),word(2,:)]`;
}

function describingHeaders(scheme: Scheme): [string, string][] {
  return [
    ['x-forwarded-proto', scheme],
    ['x-forwarded-host', '%[req.fhdr(host)]'],
    ['x-forwarded-port', portOf(scheme)],
  ];
}

function headers(scheme: Scheme): string[] {
  return [
    `del-header '${forwardedHeaders}' -m reg`,
    'add-header x-forwarded-for %[src]',
    'add-header x-real-ip %[src]',
    ...describingHeaders(scheme).map(([name, value]) => `add-header ${name} ${value}`),
  ];
}

/** Marks the client as unknown if its trusted proxy has sent no readable address. */
const unknownClient = 'set-var(txn.client) ipv4(0.0.0.0)';

/** Takes the client from an entry of a header, which may have brackets and a port. */
function clientRules(entry: string, condition: string): string[] {
  const address = String.raw`'${entry},regsub("^[[]([^]]*)](:[0-9]+)?$",\1),ipmask(32,128)'`;
  return [
    `${unknownClient} if ${condition} { ${entry} -m found } !{ ${address} -m found }`,
    `set-var(txn.client) ${address} if ${condition}`,
  ];
}

/**
 * The client is the last address in X-Forwarded-For that is not a trusted proxy. It is unknown if
 * the search meets an invalid entry, because the client may have written those before it.
 */
function headersBehindProxies(scheme: Scheme): string[] {
  const hop = (at: number): string => `req.hdr(x-forwarded-for,-${at + 1})`;
  const lacks = (name: string): string => `!{ req.fhdr(${name}) -m found }`;
  return [
    `del-header '${forwardedHeaders}' -m reg unless trusted`,
    ...clientRules('req.hdr(x-real-ip,-1)', `trusted ${lacks('x-forwarded-for')}`),
    ...Array.from({ length: trustedHopsMax }, (_, at) => clientRules(hop(at), 'trusted')).flat(),
    `${unknownClient} if trusted { ${hop(trustedHopsMax)} -m found }`,
    'add-header x-forwarded-for %[src]',
    'set-header x-real-ip %[var(txn.client)]',
    `add-header x-forwarded-port ${portOf('https')} if ${cameByHttps} ${lacks('x-forwarded-port')}`,
    ...describingHeaders(scheme).map(
      ([name, value]) => `add-header ${name} ${value} if ${lacks(name)}`,
    ),
  ];
}
