/**
 * Makes HAProxy log the requests that have a service's id in `txn.log`. It puts each line into a ring
 * in its memory, so no request waits for the daemon. A full ring overwrites its oldest lines, or
 * drops new ones if a reader has not taken those yet.
 */

/** Holds about 20,000 lines while the daemon restarts or is busy. */
const ringBytes = 4 * 1024 * 1024;
/** Enough for the longest fields, even if each of their bytes becomes an escape of six. */
const accessLineBytesMax = 10_000;

/** Cuts a client's text and escapes everything but visible ASCII. */
function text(variable: string, bytesMax: number): string {
  return `"%[var(txn.${variable}),bytes(0,${bytesMax}),json]"`;
}

/** `model/edge/access-line.ts` reads them in this order. */
const fields = [
  '%[date(0,ms)]',
  text('host', 253),
  text('method', 32),
  text('sent', 1024),
  '"%[var(txn.client),json]"',
  text('user', 128),
  '"%[fc_http_major]"',
  text('version', 3),
  '%ST',
  '%B',
  '%Ta',
  '"%s"',
  '"%[var(txn.wait)]"',
  '%rt',
];

/** Identifies a line among those of a worker. */
export interface LinePlace {
  readonly timeMs: number;
  /** The number of the request. */
  readonly request: number;
}

export function placeOf(line: string): LinePlace | undefined {
  const [, time, request] = / \[(\d+),.*,(\d+)\]$/.exec(line) ?? [];
  return time === undefined ? undefined : { timeMs: Number(time), request: Number(request) };
}

/** The command that prints the ring, and then each new line. It ends after a day without one. */
export const followAccessLog = 'set timeout cli 86400; show events access -w';

export const accessLogSection: readonly string[] = [
  'ring access',
  '  format raw',
  `  maxlen ${accessLineBytesMax}`,
  `  size ${ringBytes}`,
];

/**
 * For a frontend, before its first rule. HAProxy builds no line for a silent request. It logs failed
 * handshakes and unreadable requests with the level `info`, which the ring does not take.
 */
export const accessLogDefaults: readonly string[] = [
  `log ring@access len ${accessLineBytesMax} local0 notice`,
  `log-format '%[var(txn.log)] [${fields.join(',')}]'`,
  'http-request set-log-level silent',
];

/** For `http-request`, after `txn.log` is set and before any rule answers for the route. */
export const accessLogRules: readonly string[] = [
  'set-log-level notice',
  // The request is gone when HAProxy builds the line.
  // Stored without a conversion to text, a method that HAProxy does not know reads as OPTIONS.
  'set-var(txn.method) method,concat()',
  'set-var(txn.version) req.ver',
].map((rule) => `${rule} if { var(txn.log) -m found }`);
