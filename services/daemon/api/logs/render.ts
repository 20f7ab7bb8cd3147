/** Writes lines of logs as the stock client expects them. */
import { countSpentBuffer } from '#lib/memory/collector';
import { nextTurn } from '#lib/slices';
import { failureDetail, noteDetail } from '#model/logging/answers';
import { endOfLine, type LineRun, splitRun, timeOfLine } from '#model/logging/line-run';
import { headerBytes, type StreamName, writeFrameHead } from '../http/frames.ts';
import type { LogEntry } from './types.ts';

export interface LogFormat {
  /** False for tasks with a terminal, whose output is one raw stream. */
  readonly isFramed: boolean;
  readonly hasTimestamps: boolean;
  readonly hasDetails: boolean;
  /** Whether the details tell the manager's notes from the lines of tasks. */
  readonly marksNotes?: boolean;
}

/** Escapes a text as Go does for a query, because clients split at commas and equals signs. */
function escaped(text: string): string {
  const percentOf = (letter: string): string =>
    `%${letter.charCodeAt(0).toString(16).toUpperCase()}`;
  // A template can cut a character in half, which encodeURIComponent refuses.
  const whole = Buffer.from(text).toString();
  return encodeURIComponent(whole)
    .replace(/[!'()*]/g, percentOf)
    .replaceAll('%20', '+');
}

/** The attributes of a line in Docker's form, sorted by name. */
export function renderAttributes(attributes: Readonly<Record<string, string>>): string {
  const entries = Object.entries(attributes).map(([name, value]) => [
    escaped(name),
    escaped(value),
  ]);
  return entries
    .map((entry) => entry.join('='))
    .sort()
    .join(',');
}

/** The client looks up names by these ids, and fails if one is missing. */
function detailsOf({ task: { id, nodeId, serviceId }, attributes }: LogEntry): string {
  const prefix = 'com.docker.swarm';
  const ids = `${prefix}.node.id=${nodeId},${prefix}.service.id=${serviceId},${prefix}.task.id=${id}`;
  const others = renderAttributes(attributes);
  return others === '' ? ids : `${ids},${others}`;
}

export interface StreamRun extends LineRun {
  readonly stream: StreamName;
}

function prefixBytes(run: LineRun, details: Uint8Array, format: LogFormat): number {
  const timeBytes = format.hasTimestamps ? run.time.length + 1 : 0;
  return (format.isFramed ? headerBytes : 0) + timeBytes + details.length;
}

/**
 * Fills `target` with the lines of a run. A frame must have exactly one line, because the client
 * splits each frame at its first spaces.
 */
function writeRun(target: Buffer, run: StreamRun, details: Uint8Array, format: LogFormat): void {
  const { stream, data, moreLines } = run;
  const prefix = prefixBytes(run, details, format);
  const head = format.isFramed ? headerBytes : 0;
  // The lines move from the end of the target to their places: `copyWithin` needs no view of each.
  let from = target.length - data.length;
  target.set(data, from);
  let at = 0;
  for (let line = 0; line <= moreLines; line++) {
    const end = line === moreLines ? target.length : endOfLine(target, from);
    const length = prefix + end - from;
    if (format.isFramed) writeFrameHead(target, at, stream, length - head);
    if (format.hasTimestamps) target.write(`${timeOfLine(run, line)} `, at + head, 'latin1');
    if (format.hasDetails) target.set(details, at + prefix - details.length);
    target.copyWithin(at + prefix, from, end);
    at += length;
    from = end;
  }
}

/** Each line repeats its details, so a small batch of short lines can be huge as an answer. */
export const chunkBytesMax = 1024 * 1024;

interface Part {
  readonly run: StreamRun;
  readonly details: Uint8Array;
  readonly bytes: number;
}

/** Splits a run so that the prefixes of each part fit into a chunk. */
function* partsOf(whole: StreamRun, details: Uint8Array, format: LogFormat): Generator<Part> {
  const prefix = prefixBytes(whole, details, format);
  const linesMax = Math.max(1, Math.floor(chunkBytesMax / prefix));
  for (let rest: StreamRun | undefined = whole; rest !== undefined;) {
    const halves: readonly [StreamRun, StreamRun] | undefined =
      rest.moreLines < linesMax ? undefined : splitRun(rest, timeOfLine(rest, linesMax - 1));
    const run: StreamRun = halves?.[0] ?? rest;
    yield { run, details, bytes: run.data.length + (run.moreLines + 1) * prefix };
    rest = halves?.[1];
  }
}

function chunkOf(parts: readonly Part[], size: number, format: LogFormat): Uint8Array {
  const target = Buffer.alloc(size);
  let at = 0;
  for (const { run, details, bytes } of parts) {
    writeRun(target.subarray(at, at + bytes), run, details, format);
    at += bytes;
  }
  countSpentBuffer(target);
  return target;
}

/** `detailsFor` returns what stands between the time and the text of each line. */
export async function* renderRuns<T extends StreamRun>(
  runs: readonly T[],
  format: LogFormat,
  detailsFor: (run: T) => string,
): AsyncGenerator<Uint8Array> {
  let parts: Part[] = [];
  let size = 0;
  for (const run of runs) {
    const details = Buffer.from(format.hasDetails ? `${detailsFor(run)} ` : '');
    for (const part of partsOf(run, details, format)) {
      parts.push(part);
      size += part.bytes;
      if (size < chunkBytesMax) continue;
      yield chunkOf(parts, size, format);
      parts = [];
      size = 0;
      await nextTurn();
    }
  }
  if (size > 0) yield chunkOf(parts, size, format);
}

export async function* renderEntries(
  batches: AsyncIterable<readonly LogEntry[]>,
  format: LogFormat,
): AsyncGenerator<Uint8Array> {
  const detailsFor = (entry: LogEntry): string => {
    if (!entry.isNote || !format.marksNotes) return detailsOf(entry);
    return `${detailsOf(entry)}${entry.isFailure ? `,${failureDetail}=1` : ''},${noteDetail}=1`;
  };
  for await (const entries of batches) yield* renderRuns(entries, format, detailsFor);
}
