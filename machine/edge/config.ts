/** Writes HAProxy's configuration. All paths in it are relative to the proxy's directory. */

import { sha256Hex } from '#lib/sha256';
import { accessLogDefaults, accessLogSection } from './access-log.ts';
import { filterFile, filterSource, noteAnswer, useFilter } from './answer-filter.ts';
import { holdFile, holdSource, holdsStore, holdsTable, retryAfter } from './holds.ts';
import { type Layout, type Link, mapFiles, parseServerName } from './layout.ts';
import { loginFile, loginSocket, loginSource, passedBytesMax } from './login.ts';
import { limitsStore, limitsTable, responseHeaderRules, useServer } from './option-rules.ts';
import {
  awaitSmallBody,
  closeWhileLeaving,
  hasSafeSlot,
  headersKiBMax,
  passingRules,
  poolName,
  questionRules,
  type RuleSettings,
  requestRules,
  youngPoolName,
} from './rules.ts';
import { hopSocket, hopsStore, hopsTable, keyedServerLines, keyFormat } from './second-hop.ts';
import { noteRelayed, shareWhileBusy } from './sharing.ts';
import { isYoung, type SlotKind, slotKinds, slotName } from './slots.ts';
import { type Scheme, schemes } from './types.ts';

export const configFile = 'haproxy.cfg';
export const certificateList = 'certificates.list';
export const certificateDirectory = 'certificates';
export const defaultCertificate = 'default.pem';
export const workerSocket = 'worker.sock';
/** The root directory of the workers. */
export const jailDirectory = 'jail';
const tlsSocket = 'tls.sock';

/** Counts the requests of each server whose answer has begun and not yet ended. */
export const streamsTable = 'streams';
/** Follows the name of the server in that table, for WebSockets, event streams and gRPC. */
export const endlessMark = '/endless';

/** The room in a buffer for the headers that options add. */
const rewriteBytes = passedBytesMax + 1024;
/**
 * HAProxy runs no rule for headers that do not fit into a buffer. Many HTTP/2 clients send at most
 * 64 KiB, so with this size they get status 431 instead of a protocol error.
 */
const bufferBytes = 71 * 1024 + rewriteBytes;
/** In HTTP/2, each cookie may be a field of its own. */
const headerFieldsMax = 1_000;

/** The options that older releases of HAProxy lack. */
export interface Features {
  readonly hasIdleClose: boolean;
  readonly hasWebSocketOption: boolean;
  readonly hasPoolNames: boolean;
}

export interface Listen {
  readonly addresses: readonly string[];
  readonly ports: Readonly<Record<Scheme, number>>;
}

/** A change of any of these needs a reload. */
export interface Settings extends Features, Listen, RuleSettings {
  readonly uid: number;
  readonly gid: number;
  readonly threads: number;
  readonly connectionsMax: number;
}

/** The contents of all files but the certificates, by name. */
export function renderFiles(settings: Settings, layout: Layout): Map<string, string> {
  const certificates = [...layout.certificates.keys()].map(certificateLine);
  return new Map([
    ...mapFiles.map((file): [string, string] => [
      file,
      textOf([...layout.maps[file]].map(([key, value]) => `${key} ${value}`)),
    ]),
    ...scripts,
    ['trusted.list', textOf(settings.trustedProxies)],
    // The first certificate is for unknown names. It must not tell which hosts exist.
    [certificateList, textOf([`${defaultCertificate} !*`, ...certificates])],
    [configFile, textOf([...fixedSections(settings), ...slotSections(settings, layout)])],
  ]);
}

/** Differs if a worker needs a reload, also after an upgrade of Shoal that changed the rules. */
export function settingsDigest(settings: Settings): string {
  return sha256Hex(
    JSON.stringify([
      settings,
      fixedSections(settings),
      scripts,
      slotLines(settings),
      usualPool,
      youngPool,
    ]),
  );
}

/** A host can be longer than the name of a file. */
export function certificateFile(host: string): string {
  return `${certificateDirectory}/${sha256Hex(host).slice(0, 32)}.pem`;
}

/**
 * The filters keep a certificate with several names from replacing those of other hosts. Some
 * clients send the name with its final dot.
 */
export function certificateLine(host: string): string {
  return `${certificateFile(host)} ${host} ${host}.`;
}

/**
 * HAProxy 2.6 keeps no idle connection to an added server without these limits. Idle connections go
 * within seconds, because some servers need a process for each.
 */
const usualPool = { name: poolName, limits: 'pool-max-conn -1 pool-purge-delay 1s' };
/**
 * Connections that are too old, or were never to be shared, are useless and must go soon. Until then
 * they would fill the pool, and HAProxy would close the young ones instead.
 */
const youngPool = {
  name: youngPoolName,
  limits: 'pool-max-conn -1 pool-purge-delay 100ms pool-low-conn 500',
};

/** What follows the name of a server, in the configuration and in `add server`. */
export function serverArguments(
  name: string,
  weight: number,
  kind: SlotKind,
  features: Features,
): string {
  const pool = isYoung(kind) ? youngPool : usualPool;
  const { address, source, link } = parseServerName(name);
  // Tasks have no names that a certificate could be checked against.
  const tls = 'ssl verify none sni var(txn.host) alpn h2,http/1.1';
  const links: Record<Link, string[]> = {
    // Without TLS, `sni` only names the pool.
    h1: [`${features.hasPoolNames ? 'pool-conn-name' : 'sni'} ${pool.name}`],
    h2: [h2Arguments(features)],
    tls: [tls],
    'proxy-http': ['send-proxy-v2'],
    'proxy-https': ['send-proxy-v2', tls],
    'proxy-tcp': ['send-proxy-v2'],
  };
  return [
    `${address} weight ${weight} ${pool.limits}`,
    ...(source === '' ? [] : [`source ${source}`]),
    ...links[link],
  ].join(' ');
}

/** Few applications speak WebSocket over HTTP/2. */
function h2Arguments({ hasWebSocketOption }: Features): string {
  return hasWebSocketOption ? 'proto h2 ws h1' : 'proto h2';
}

function fixedSections(settings: Settings): string[] {
  return [
    '# shoald writes this file and overwrites any change.',
    ...section('global', globalLines(settings)),
    ...section('defaults tcp', ['mode tcp', ...connectionLines]),
    ...section('defaults', defaultLines(settings)),
    ...section(`backend ${streamsTable}`, [
      'stick-table type string len 128 size 100k expire 10s store conn_cur',
    ]),
    ...section(`backend ${limitsTable}`, [limitsStore]),
    ...section(`backend ${holdsTable}`, [holdsStore]),
    ...section(`backend ${hopsTable}`, [hopsStore]),
    ...accessLogSection,
    ...schemes.flatMap((scheme) => schemeSections(scheme, settings)),
    ...section('frontend login', [
      `bind ${jailSocket(loginSocket, settings)}`,
      ...questionRules(settings),
      trackStream,
      useSlot,
    ]),
    ...(settings.hasFallback ? passingSections(settings) : []),
  ];
}

function globalLines({ uid, gid, threads, connectionsMax, hasFilters }: Settings): string[] {
  return [
    `uid ${uid}`,
    `gid ${gid}`,
    `chroot ${jailDirectory}`,
    `nbthread ${threads}`,
    `maxconn ${connectionsMax}`,
    // Otherwise the kernel would share a port with another HAProxy instead of refusing it.
    'noreuseport',
    // After a reload, WebSockets keep the old worker alive.
    'hard-stop-after 12h',
    `stats socket unix@${workerSocket} mode 600 level admin expose-fd listeners`,
    'ssl-default-bind-options ssl-min-ver TLSv1.2',
    'ssl-default-bind-ciphers ECDHE+AESGCM:ECDHE+CHACHA20',
    'ssl-load-extra-files none',
    `tune.bufsize ${bufferBytes}`,
    // The patterns are so short that a look into the cache takes longer than the match.
    'tune.pattern.cache-size 0',
    `tune.maxrewrite ${rewriteBytes}`,
    `tune.http.maxhdr ${headerFieldsMax}`,
    // Each thread has its own interpreter, so that none waits for a lock.
    ...(hasFilters ? scripts.map(([file]) => `lua-load-per-thread ${file}`) : []),
  ];
}

const noAnswerText =
  'The service gave no valid answer, ' +
  `or one with headers above ${headersKiBMax} KiB or ${headerFieldsMax} fields.`;
const scripts: readonly [string, string][] = [
  [filterFile, filterSource(noAnswerText)],
  [loginFile, loginSource],
  [holdFile, holdSource],
];
const errorTexts: readonly [status: number, text: string, header?: string][] = [
  [400, 'The request is invalid.'],
  [408, 'The request took too long to arrive.'],
  [502, noAnswerText],
  [503, 'The service has no task that is ready.', retryAfter],
  [504, 'The service did not answer in time.'],
];

const connectionLines = [
  'balance roundrobin',
  // Each further attempt goes to another task.
  'retries 3',
  'option redispatch 1',
  // Long enough for one lost SYN.
  'timeout connect 2s',
  // Finds the connections that a task has lost in a reboot while this node's daemon was away.
  'option srvtcpka',
  'srvtcpka-idle 30s',
  // These limit silence, not the length of a stream.
  'timeout client 10m',
  'timeout server 1h',
  'timeout tunnel 1h',
  'timeout client-fin 30s',
];

function defaultLines({ hasIdleClose }: Settings): string[] {
  return [
    'mode http',
    ...connectionLines,
    // A task may close an idle connection at any moment, and the proxy cannot tell whether a request
    // that was on its way has run. So a slot keeps none unless it says otherwise.
    'http-reuse never',
    'max-session-srv-conns 0',
    'retry-on conn-failure',
    'option abortonclose',
    // An old worker must not close an idle connection on which a request may be on its way.
    ...(hasIdleClose ? ['option idle-close-on-response'] : []),
    'timeout http-request 15s',
    // Older versions give a TLS handshake as long as `timeout client`.
    '.if version_atleast(2.9)',
    'timeout client-hs 15s',
    '.endif',
    // Longer than the 60 s after which most balancers close their idle connections.
    'timeout http-keep-alive 75s',
    ...errorTexts.map(([status, text, header = '']) =>
      `http-error status ${status} content-type text/plain string "${text}\\n" ${header}`.trimEnd(),
    ),
  ];
}

/** Marks the answers that have no foreseeable end. A request counts by the first rule that tracks it. */
const trackEndless =
  `http-response track-sc0 srv_name,concat(${endlessMark}/,txn.target) table ${streamsTable} ` +
  'if { status 101 } || { res.fhdr(content-type) -i -m beg text/event-stream application/grpc }';
const trackStream = `http-response track-sc0 srv_name,concat(/,txn.target) table ${streamsTable}`;
const useSlot = 'use_backend %[var(txn.target),field(1,:)]';

function jailSocket(name: string, { uid }: Settings): string {
  return `unix@${jailDirectory}/${name} uid ${uid} mode 600`;
}

function publicAddresses(scheme: Scheme, { addresses, ports }: Settings): string[] {
  return addresses.map((one) => `${one.includes(':') ? 'ipv6' : 'ipv4'}@${one}:${ports[scheme]}`);
}

/** One line for all addresses: each line would have its own copy of every certificate. */
function bindLines(scheme: Scheme, settings: Settings): string[] {
  if (scheme === 'http') return [`bind ${publicAddresses(scheme, settings).join(',')} v6only`];
  // The socket stays when the fallback goes, because an old worker may still use it.
  const addresses = [
    ...(settings.hasFallback ? [] : publicAddresses(scheme, settings)),
    jailSocket(tlsSocket, settings),
  ];
  return [
    `bind ${addresses.join(',')} v6only ssl crt-list ${certificateList} alpn h2,http/1.1`,
    'tcp-request connection expect-proxy layer4 unless { src -m found }',
  ];
}

/**
 * The servers of an old worker cannot be changed. It therefore passes new requests on its remaining
 * connections to the current worker, through a socket in the jail.
 */
function schemeSections(scheme: Scheme, settings: Settings): string[] {
  // Without HTTP/2 this hop would lose gRPC's trailers.
  const protocol = scheme === 'https' || settings.hasWebSocketOption ? h2Arguments(settings) : '';
  return [
    ...section(`frontend ${scheme}`, [
      ...bindLines(scheme, settings),
      `bind ${jailSocket(hopSocket(scheme), settings)} accept-proxy`,
      noteAnswer,
      keyFormat,
      ...accessLogDefaults,
      awaitSmallBody,
      'http-request allow if { stopping }',
      ...requestRules(scheme, settings),
      'http-response set-var(txn.target) var(txn.safe)',
      noteRelayed,
      trackEndless,
      trackStream,
      closeWhileLeaving,
      ...responseHeaderRules(),
      `use_backend successor-${scheme} unless { var(txn.target) -m found }`,
      `use_backend %[var(txn.safe)] if ${hasSafeSlot}`,
      useSlot,
    ]),
    ...section(`backend successor-${scheme}`, [
      ...(settings.hasFilters ? [useFilter, ...keyedServerLines(scheme, protocol)] : []),
      `server worker unix@/${hopSocket(scheme)} send-proxy-v2 ${protocol}`,
    ]),
  ];
}

/** With a fallback, port 443 reads the name in a handshake before anything is decrypted. */
function passingSections(settings: Settings): string[] {
  return [
    ...section('frontend tls from tcp', [
      `bind ${publicAddresses('https', settings).join(',')} v6only`,
      ...passingRules('decrypt'),
    ]),
    ...section('backend decrypt from tcp', [`server worker unix@/${tlsSocket} send-proxy-v2`]),
  ];
}

/** Event streams are left out, because compression would hold their events back. */
const compressedTypes = [
  ...['html', 'plain', 'css', 'csv', 'javascript', 'xml'].map((type) => `text/${type}`),
  ...['javascript', 'json', 'manifest+json', 'xml', 'rss+xml', 'atom+xml', 'wasm'].map(
    (type) => `application/${type}`,
  ),
  'image/svg+xml',
];

function slotLines(settings: Settings): Readonly<Record<SlotKind, readonly string[]>> {
  const { hasFilters } = settings;
  const once = [useServer, ...(hasFilters ? [useFilter] : [])];
  // Without the filter, clients repeat a request that was dropped on a reused connection.
  const young = hasFilters
    ? [...shareWhileBusy(settings.quietPerSecondMax), ...once, 'http-reuse always']
    : once;
  const repeating = [useServer, 'http-reuse always', 'retry-on conn-failure empty-response'];
  const gzip = [
    'filter compression',
    'compression algo gzip',
    `compression type ${compressedTypes.join(' ')}`,
  ];
  return {
    plain: once,
    gzip: [...once, ...gzip],
    'young-plain': young,
    'young-gzip': [...young, ...gzip],
    'safe-plain': repeating,
    'safe-gzip': [...repeating, ...gzip],
    login: [...repeating, 'timeout server 10s'],
    tcp: [],
  };
}

function slotSections(settings: Settings, { slots, pools }: Layout): string[] {
  const lines = slotLines(settings);
  const servers = new Map([...pools.values()].map((pool) => [pool.slot, pool.servers]));
  const sectionOf = (kind: SlotKind, slot: number): string[] =>
    section(`backend ${slotName(slot)}${kind === 'tcp' ? ' from tcp' : ''}`, [
      ...lines[kind],
      ...[...(servers.get(slot) ?? [])].map(
        ([name, weight]) => `server ${name} ${serverArguments(name, weight, kind, settings)}`,
      ),
    ]);
  return slotKinds.flatMap((kind) =>
    Array.from({ length: slots[kind].count }, (_, at) =>
      sectionOf(kind, slots[kind].first + at),
    ).flat(),
  );
}

function section(head: string, lines: readonly string[]): string[] {
  return [head, ...lines.map((line) => `  ${line}`)];
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}
