/**
 * The rules that HAProxy runs for each request. Their number does not depend on the routes, which
 * are in maps. They end with an answer or with the slot in `txn.target`.
 */

export type Scheme = 'http' | 'https';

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

const isLeaving = '{ str(leaving),map(node.map) -m found }';
/** A balancer that passes TCP on keeps its open connections to a node that fails the check. */
export const closeWhileLeaving = `http-response set-header connection close if ${isLeaving} !{ status 101 }`;

/** Applications behind CGI cannot tell an underscore from a hyphen. */
const forwardedHeaders = '^(x[-_]forwarded[-_].*|x[-_]real[-_]ip|forwarded)$';
/** `.` and `..`, also in the spellings that Windows and Java accept. */
const dotSegment = String.raw`[/\\][.][.]?([/\\;]|$)`;
/**
 * After an upgrade to h2c, later requests would pass no rule. An application behind a further proxy
 * would lose the headers that `Connection` names.
 */
const dropConnectionOptions =
  "del-header '^(connection|upgrade|http2-settings)$' -m reg if { req.hdr(upgrade) -i h2c h2 } || " +
  '{ req.fhdr(connection) -i -m sub http2-settings forwarded real-ip real_ip }';
/** The map has digests, so that a token may be any text. */
const previewDigest = 'req.fhdr(shoal-preview),sha2(256),hex';

export function requestRules(scheme: Scheme, hasTrustedProxies: boolean): string[] {
  return [
    ...(hasTrustedProxies ? ['acl trusted src -f trusted.list'] : []),
    'acl routed var(txn.target) -m found',
    ...[
      ...ownAnswers(),
      ...routing(),
      ...(scheme === 'http' ? [redirect(hasTrustedProxies)] : []),
      // If the header is missing or wrong, the variable keeps its value.
      `set-var(txn.target) ${previewDigest},concat(,txn.target),map(previews.map)`,
      dropConnectionOptions,
      ...(hasTrustedProxies ? headersBehindProxies(scheme) : headers(scheme)),
      announceClose(),
    ].map((rule) => `http-request ${rule}`),
  ];
}

function ownAnswers(): string[] {
  const answer = `path,bytes(${challengePath.length}),map(challenges.map)`;
  const isChallenge = `{ path_beg ${challengePath} } { ${answer} -m found }`;
  const tooLarge = text(431, `The headers of the request exceed ${headersKiBMax} KiB.`);
  return [
    `${tooLarge} if { req.hdrs,length gt ${headersKiBMax * 1024} }`,
    `${text(503, 'This node is going out of service.')} if { path ${healthPath} } ${isLeaving}`,
    `${text(200, 'ok')} if { path ${healthPath} }`,
    `return status 200 content-type text/plain lf-string "%[${answer}]" if ${isChallenge}`,
  ];
}

/** Routes match the path as an application would read it. The task gets it unchanged. */
function routing(): string[] {
  const lookUp = 'concat(:,txn.path,/),map_beg(routes.map)';
  const isInvalid = `!{ var(txn.path) -m found } || { var(txn.path) -m reg '${dotSegment}' }`;
  return [
    'set-var(txn.path) path,url_dec,regsub(//+,/,g)',
    `${text(400, 'The path is invalid.')} if ${isInvalid}`,
    'set-var(txn.host) req.fhdr(host),field(1,:),lower,rtrim(.)',
    `set-var(txn.target) var(txn.host),${lookUp}`,
    `set-var(txn.target) 'var(txn.host),regsub("^[a-z0-9_-]+",*),${lookUp}' unless routed`,
    `${text(404, 'No service has a route for this address.')} unless routed`,
    // Applications build links from the whole header, and `a.test:@b.test` would lead to b.test.
    `${text(400, 'The host is invalid.')} if { req.fhdr(host) -m reg :.*[^0-9] }`,
  ];
}

function redirect(hasTrustedProxies: boolean): string {
  const exceptions = [
    '{ var(txn.target) -m end :http }',
    ...(hasTrustedProxies ? ['trusted { req.hdr(x-forwarded-proto,-1) -i https }'] : []),
  ];
  const location = 'https://%[var(txn.host)]%[pathq]';
  return `redirect location ${location} code 308 unless ${exceptions.join(' || ')}`;
}

/**
 * Asks the task to close the connection after its answer. Otherwise HAProxy resets it, which some
 * servers log as an error. Uploads are exempt: an early answer, such as 413, would be lost if the
 * task closed before it had read the body.
 */
function announceClose(): string {
  const isUsual = `{ fe_req_rate lt ${orderlyClosesPerSecondMax} } !{ req.fhdr(upgrade) -m found }`;
  const hasNoBody = '{ method GET HEAD OPTIONS DELETE }';
  return `set-header connection close if ${isUsual} ${hasNoBody} || ${isUsual} ${isSmall}`;
}

function describingHeaders(scheme: Scheme): [string, string][] {
  return [
    ['x-forwarded-proto', scheme],
    ['x-forwarded-host', '%[req.fhdr(host)]'],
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

/** The client is the last address in X-Forwarded-For that is not a trusted proxy. */
function headersBehindProxies(scheme: Scheme): string[] {
  const isProxy = '{ var(txn.client) -m ip -f trusted.list }';
  return [
    `del-header '${forwardedHeaders}' -m reg unless trusted`,
    'set-var(txn.client) src',
    'set-var(txn.client) req.hdr_ip(x-real-ip,-1) unless { req.fhdr(x-forwarded-for) -m found }',
    ...Array.from(
      { length: trustedHopsMax },
      (_, hop) => `set-var(txn.client) req.hdr_ip(x-forwarded-for,-${hop + 1}) if ${isProxy}`,
    ),
    'add-header x-forwarded-for %[src]',
    'set-header x-real-ip %[var(txn.client)]',
    ...describingHeaders(scheme).map(
      ([name, value]) => `add-header ${name} ${value} unless { req.fhdr(${name}) -m found }`,
    ),
  ];
}

function text(status: number, body: string): string {
  return `return status ${status} content-type text/plain string "${body}\\n"`;
}
