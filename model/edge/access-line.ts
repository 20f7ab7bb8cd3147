/**
 * A line of an access log, as HAProxy writes it and as nodes store and send it: a JSON array in
 * ASCII. Each character of its strings stands for one byte. Later versions may add elements at the
 * end. `machine/edge/access-log.ts` has the same order.
 */

import { tryParseJson } from '#lib/objects';
import { isWildcard, wildcardOver } from '../settings/types/route.ts';

export interface AccessLine {
  /** When the request ended, in milliseconds since 1970. */
  readonly timeMs: number;
  /** Host, method and path have only visible ASCII; other bytes are percent-encoded. */
  readonly host: string;
  readonly method: string;
  readonly path: string;
  readonly client: string;
  /** Any text. Empty if unknown. */
  readonly user: string;
  readonly protocol: string;
  /** 0 if the client has left before an answer. */
  readonly status: number;
  /** The size of the answer with its headers. */
  readonly bytes: number;
  readonly durationMs: number;
  /** Empty if the request went to no task. */
  readonly taskId: string;
}

/** Marks a request whose client has left while its route was held. */
export const abandonedWait = 'abandoned';

/** HAProxy's word for a value that is missing. */
const missing = '-';
/** The end of the year 9999. */
const timeMsMax = 253_402_300_799_999;

function textOf(value: unknown): string {
  return typeof value === 'string' && value !== missing ? value : '';
}

function wordOf(value: unknown): string {
  const encoded = (byte: string): string =>
    `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return textOf(value).replace(/[^!-~]/g, encoded);
}

function countOf(value: unknown): number {
  return Number.isSafeInteger(value) ? Math.max(0, Number(value)) : 0;
}

function valuesOf(line: string): readonly unknown[] | undefined {
  const values = tryParseJson(line);
  return Array.isArray(values) && values.length >= 12 ? values : undefined;
}

type Outcome = Pick<AccessLine, 'status' | 'durationMs'>;

function outcomeOf(values: readonly unknown[]): Outcome {
  const [status, , duration, , wait] = values.slice(8);
  return { status: wait === abandonedWait ? 0 : countOf(status), durationMs: countOf(duration) };
}

/** Like `parseAccessLine`, but faster, for searches. */
export function parseOutcome(line: string): Outcome | undefined {
  const values = valuesOf(line);
  return values && outcomeOf(values);
}

/** Returns undefined for a damaged line. */
export function parseAccessLine(line: string): AccessLine | undefined {
  const values = valuesOf(line);
  if (values === undefined) return undefined;
  const [time, host, method, path, client, user, major, version, , bytes, , server] = values;
  const { status, durationMs } = outcomeOf(values);
  return {
    timeMs: Math.min(countOf(time), timeMsMax),
    host: wordOf(host),
    method: wordOf(method),
    path: wordOf(path),
    client: wordOf(client),
    user: Buffer.from(textOf(user), 'latin1').toString(),
    protocol: `HTTP/${major === '2' ? major : wordOf(version)}`,
    status,
    bytes: countOf(bytes),
    durationMs,
    taskId: /^(\w+):/.exec(textOf(server))?.[1] ?? '',
  };
}

/** Whether `pattern` is the host, or the wildcard that stands for it. */
export function coversHost(pattern: string, host: string): boolean {
  return pattern === host || (isWildcard(pattern) && pattern === wildcardOver(host));
}

/** Returns `timeMs` without parsing the rest; 0 for a damaged line. */
export function timeOfLine(line: string): number {
  return Number.parseInt(line.slice(1, 17), 10) || 0;
}

const quote = 34;

/** Returns the host of the line that begins at `start`, without parsing the rest. */
export function hostOfLine(bytes: Buffer, start: number): string {
  const first = bytes.indexOf(quote, start) + 1;
  return bytes.toString('latin1', first, bytes.indexOf(quote, first));
}
