/** Writes HAProxy's configuration. All paths in it are relative to the proxy's directory. */
import { sha256Hex } from '#lib/sha256';
import { filterFile, filterSource, loadFilter, useFilter } from './answer-filter.ts';
import { type Layout, mapFiles, parseServerName, slotName } from './layout.ts';
import {
  awaitSmallBody,
  closeWhileLeaving,
  headersKiBMax,
  requestRules,
  type Scheme,
} from './rules.ts';

export const configFile = 'haproxy.cfg';
export const certificateList = 'certificates.list';
export const certificateDirectory = 'certificates';
export const defaultCertificate = 'default.pem';
export const workerSocket = 'worker.sock';
/** The root directory of the workers. */
export const jailDirectory = 'jail';

/** Counts the requests of each server whose answer has begun and not yet ended. */
export const streamsTable = 'streams';

const schemes: readonly Scheme[] = ['http', 'https'];
/**
 * HAProxy runs no rule for headers that do not fit into a buffer. Many HTTP/2 clients send at most
 * 64 KiB, so with this size they get status 431 instead of a protocol error.
 */
const bufferBytes = 72 * 1024;
/** In HTTP/2, each cookie may be a field of its own. */
const headerFieldsMax = 1_000;

/** The options that early releases of HAProxy 2.4 lack. */
export interface Features {
  readonly hasIdleClose: boolean;
  readonly hasWebSocketOption: boolean;
}

export interface Listen {
  readonly addresses: readonly string[];
  readonly ports: Readonly<Record<Scheme, number>>;
}

/** A change of any of these needs a reload. */
export interface Settings extends Features, Listen {
  readonly hasFilters: boolean;
  readonly uid: number;
  readonly gid: number;
  readonly threads: number;
  readonly connectionsMax: number;
  readonly trustedProxies: readonly string[];
}

/** The contents of all files but the certificates, by name. */
export function renderFiles(settings: Settings, layout: Layout): Map<string, string> {
  const certificates = [...layout.certificates.keys()].map(certificateLine);
  return new Map([
    ...mapFiles.map((file): [string, string] => [
      file,
      textOf([...layout.maps[file]].map(([key, value]) => `${key} ${value}`)),
    ]),
    [filterFile, filterSource(noAnswerText)],
    ['trusted.list', textOf(settings.trustedProxies)],
    // The first certificate is for unknown names. It must not tell which hosts exist.
    [certificateList, textOf([`${defaultCertificate} !*`, ...certificates])],
    [configFile, textOf([...fixedSections(settings), ...slotSections(settings, layout)])],
  ]);
}

/** Differs if a worker needs a reload, also after an upgrade of Shoal that changed the rules. */
export function settingsDigest(settings: Settings): string {
  return sha256Hex(JSON.stringify([settings, fixedSections(settings), filterSource(noAnswerText)]));
}

/** A host can be longer than the name of a file. */
export function certificateFile(host: string): string {
  return `${certificateDirectory}/${sha256Hex(host).slice(0, 32)}.pem`;
}

/** The filter keeps a certificate with several names from replacing those of other hosts. */
export function certificateLine(host: string): string {
  return `${certificateFile(host)} ${host}`;
}

/** What follows the name of a server, in the configuration and in `add server`. */
export function serverArguments(name: string, weight: number, features: Features): string {
  const { address, source, isH2c } = parseServerName(name);
  return [
    `${address} weight ${weight}`,
    ...(source === '' ? [] : [`source ${source}`]),
    ...(isH2c ? [h2Arguments(features)] : []),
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
    ...section('defaults', defaultLines(settings)),
    ...section(`backend ${streamsTable}`, [
      'stick-table type string len 128 size 100k expire 10s store conn_cur',
    ]),
    ...schemes.flatMap((scheme) => schemeSections(scheme, settings)),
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
    `tune.http.maxhdr ${headerFieldsMax}`,
    ...(hasFilters ? loadFilter : []),
  ];
}

const noAnswerText =
  'The service gave no valid answer, ' +
  `or one with headers above ${headersKiBMax} KiB or ${headerFieldsMax} fields.`;
const errorTexts = [
  [400, 'The request is invalid.'],
  [408, 'The request took too long to arrive.'],
  [502, noAnswerText],
  [503, 'The service has no task that is ready.'],
  [504, 'The service did not answer in time.'],
] as const;

function defaultLines({ hasIdleClose }: Settings): string[] {
  return [
    'mode http',
    'balance roundrobin',
    // Keep no idle connection to a task. The task may close it at any moment, and the proxy cannot
    // tell whether a request that was on its way has run.
    'http-reuse never',
    'max-session-srv-conns 0',
    // Only a request that was never sent is tried again, each time on another task.
    'retries 3',
    'retry-on conn-failure',
    'option redispatch 1',
    'option abortonclose',
    // An old worker must not close an idle connection on which a request may be on its way.
    ...(hasIdleClose ? ['option idle-close-on-response'] : []),
    // Long enough for one lost SYN.
    'timeout connect 2s',
    // Finds the connections that a task has lost in a reboot while this node's daemon was away.
    'option srvtcpka',
    'srvtcpka-idle 30s',
    'timeout http-request 15s',
    // Older versions give a TLS handshake as long as `timeout client`.
    '.if version_atleast(2.9)',
    'timeout client-hs 15s',
    '.endif',
    // Longer than the 60 s after which most balancers close their idle connections.
    'timeout http-keep-alive 75s',
    // These limit silence, not the length of a stream.
    'timeout client 10m',
    'timeout server 1h',
    'timeout tunnel 1h',
    'timeout client-fin 30s',
    ...errorTexts.map(
      ([status, text]) => `http-error status ${status} content-type text/plain string "${text}\\n"`,
    ),
  ];
}

/**
 * The servers of an old worker cannot be changed. It therefore passes new requests on its remaining
 * connections to the current worker, through a socket in the jail.
 */
function schemeSections(scheme: Scheme, settings: Settings): string[] {
  const port = settings.ports[scheme];
  const tls = scheme === 'https' ? ` ssl crt-list ${certificateList} alpn h2,http/1.1` : '';
  // Without HTTP/2 this hop would lose gRPC's trailers.
  const protocol = scheme === 'https' || settings.hasWebSocketOption ? h2Arguments(settings) : '';
  const addresses = settings.addresses.map((address) =>
    address.includes(':') ? `ipv6@${address}:${port}` : `ipv4@${address}:${port}`,
  );
  return [
    ...section(`frontend ${scheme}`, [
      // One line for all addresses: each line would have its own copy of every certificate.
      `bind ${addresses.join(',')} v6only${tls}`,
      `bind unix@${jailDirectory}/${scheme}.sock uid ${settings.uid} mode 600 accept-proxy`,
      ...(settings.hasFilters ? useFilter : []),
      awaitSmallBody,
      'http-request allow if { stopping }',
      ...requestRules(scheme, settings.trustedProxies.length > 0),
      `http-response track-sc0 srv_name,concat(/,txn.target) table ${streamsTable}`,
      closeWhileLeaving,
      `use_backend successor-${scheme} unless { var(txn.target) -m found }`,
      'use_backend %[var(txn.target),field(1,:)]',
    ]),
    ...section(`backend successor-${scheme}`, [
      `server worker unix@/${scheme}.sock send-proxy-v2 ${protocol}`,
    ]),
  ];
}

function slotSections(features: Features, { slotCount, pools }: Layout): string[] {
  const servers = new Map([...pools.values()].map((pool) => [pool.slot, pool.servers]));
  return Array.from({ length: slotCount }, (_, slot) =>
    section(
      `backend ${slotName(slot)}`,
      [...(servers.get(slot) ?? [])].map(
        ([name, weight]) => `server ${name} ${serverArguments(name, weight, features)}`,
      ),
    ),
  ).flat();
}

function section(head: string, lines: readonly string[]): string[] {
  return [head, ...lines.map((line) => `  ${line}`)];
}

function textOf(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}
