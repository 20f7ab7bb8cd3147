/**
 * The rules that send a request into the proxy again before it waits, so that it is dropped if its
 * client leaves. HAProxy notices that reliably only once it has connected to a server: until then,
 * 3.0 reads nothing from an HTTP/1 client, and 3.2 misses the close of an HTTP/2 connection behind a body.
 *
 * Each request carries a key, which is in a table for as long as its first hop lasts. Most take HTTP/2.
 * Upgrades and large requests need HTTP/1.1.
 */
import type { Scheme } from './types.ts';

export const hopsTable = 'hops';
export const hopsStore = 'stick-table type string len 64 size 100k expire 1s store conn_cur,gpc0';
export const keyFormat = 'unique-id-format %[var(txn.key)]';
export const spooledMark = 'spooled-';
export const spooledKey: RegExp = new RegExp(`${spooledMark}[0-9a-f-]{36}`);
/** The buffers of the two hops take a body of this size, with any headers. */
export const bufferedBytesMax = 64 * 1024;

export function hopSocket(scheme: Scheme): string {
  return `${scheme}.sock`;
}

export function spoolSocket(scheme: Scheme): string {
  return `spool-${scheme}.sock`;
}

/** The command after which a request no longer waits, because its client could leave unnoticed. */
export function cutOffCommand(key: string): string {
  return `set table ${hopsTable} key ${key} data.gpc0 1`;
}

export const hasKey = '{ fc_pp_unique_id -m found }';
const isLarge = `{ req.hdr_val(content-length) gt ${bufferedBytesMax} }`;
const isChunked = '{ req.fhdr(transfer-encoding) -m found }';
/** HTTP/1.1 cannot carry all answers of gRPC. */
const isUnsized =
  '{ fc_http_major 2 } !{ method GET HEAD OPTIONS CONNECT } !{ req.fhdr(content-length) -m found } ' +
  '!{ req.fhdr(content-type) -i -m beg application/grpc }';
const isFirstHop = '{ var(txn.hops) -m found }';

/** For `http-request`. `hold` is the route's entry for a hold, which begins with the time of its end. */
export function secondHopRules(hold: string): string[] {
  const isInForce = `{ ${hold},field(1,:),set-var(txn.until) -m found } { date(0,ms),sub(txn.until) lt 0 }`;
  return [
    `set-var(txn.hops) int(1) if ${isInForce} !${hasKey}`,
    `unset-var(txn.target) if ${isFirstHop}`,
    // A request without a slot goes to the current worker as the client has sent it.
    'allow unless routed',
  ];
}

/** The condition that the client of a request with a key has left, or could have left unnoticed. */
export const mayBeAbandoned: string =
  `{ fc_pp_unique_id,table_conn_cur(${hopsTable}) eq 0 } || ` +
  `{ fc_pp_unique_id,table_gpc0(${hopsTable}) gt 0 }`;

/**
 * The condition that a request came during a hold, not by the spool, and is too large for the buffers.
 * Only gRPC can be all that. If it has waited for its login service, its client could have left
 * unnoticed.
 */
export const hasOverflowed: string = `${hasKey} !{ fc_pp_unique_id -m beg ${spooledMark} } { req.body_len gt ${bufferedBytesMax} }`;

/**
 * For the backend of the second hop. `h2` are the arguments of a server with HTTP/2. Without a daemon,
 * a request for the spool gets 503.
 */
export function keyedServerLines(scheme: Scheme, h2: string): string[] {
  const hasOwnKey = '{ var(txn.key) -m found }';
  const setKey = (mark: string, kind: string): string =>
    `http-request set-var-fmt(txn.key) ${mark}%[uuid] if ${isFirstHop} ${kind}`;
  const server = (name: string, socket: string): string =>
    `server ${name} unix@/${socket} weight 0 send-proxy-v2 proxy-v2-options unique-id`;
  return [
    'no option redispatch',
    ...[isLarge, isChunked, isUnsized].map((kind) => setKey(spooledMark, kind)),
    setKey('', `!${hasOwnKey}`),
    `http-request track-sc2 var(txn.key) table ${hopsTable}`,
    `use-server spool if { var(txn.key) -m beg ${spooledMark} }`,
    `use-server direct if ${hasOwnKey} { req.fhdr(upgrade) -m found }`,
    `use-server direct-h2 if ${hasOwnKey}`,
    server('spool', spoolSocket(scheme)),
    server('direct', hopSocket(scheme)),
    `${server('direct-h2', hopSocket(scheme))} ${h2}`,
  ];
}
