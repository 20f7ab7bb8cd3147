/**
 * Fluentd's forward protocol, version 1, in MessagePack. A batch of lines is one message in "forward
 * mode", which the server can acknowledge.
 */

import { isUtf8 } from 'node:buffer';
import { decodeMulti, ExtData, encode } from '@msgpack/msgpack';
import { msPerSecond, nsPerMs } from '#lib/time-units';
import type { PartialLine, SentLine } from '../types.ts';

export interface FluentdSource {
  readonly tag: string;
  readonly containerId: string;
  readonly containerName: string;
  /** The labels and variables that the log options select. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly hasNanoseconds: boolean;
}

/** The extension type of a time with nanoseconds. */
const eventTimeType = 0;
const eventTimeBytes = 8;

function timeOf({ timeMs, timeNs }: SentLine, hasNanoseconds: boolean): number | ExtData {
  const seconds = Math.floor(timeMs / msPerSecond);
  if (!hasNanoseconds) return seconds;
  const data = Buffer.alloc(eventTimeBytes);
  data.writeUInt32BE(seconds, 0);
  data.writeUInt32BE((timeMs % msPerSecond) * nsPerMs + timeNs, 4);
  return new ExtData(eventTimeType, data);
}

/** With Docker's names and types. */
function partialFields(partial: PartialLine | undefined): Readonly<Record<string, string>> {
  if (partial === undefined) return {};
  return {
    partial_message: 'true',
    partial_id: partial.id,
    partial_ordinal: String(partial.ordinal),
    partial_last: String(partial.isLast),
  };
}

/** `chunkId` asks for an acknowledgement. */
export function fluentdMessage(
  lines: readonly SentLine[],
  source: FluentdSource,
  chunkId: string | undefined,
): Uint8Array {
  const { tag, containerId, containerName, attributes, hasNanoseconds } = source;
  const entries = lines.map((line) => [
    timeOf(line, hasNanoseconds),
    {
      container_id: containerId,
      // Docker's names begin with a slash here.
      container_name: `/${containerName}`,
      source: line.stream,
      // Bytes that are not text stay as they are.
      log: isUtf8(line.text) ? line.text.toString() : line.text,
      ...attributes,
      ...partialFields(line.partial),
    },
  ]);
  const options = { size: lines.length, ...(chunkId === undefined ? {} : { chunk: chunkId }) };
  return encode([tag, entries, options]);
}

/** Returns the ids of the messages that the server has acknowledged in all its answers so far. */
export function acknowledgedChunks(answers: Uint8Array): readonly unknown[] {
  const ids: unknown[] = [];
  try {
    for (const answer of decodeMulti(answers)) ids.push((answer as { ack?: unknown } | null)?.ack);
  } catch {
    // The last answer is not complete yet.
  }
  return ids;
}
