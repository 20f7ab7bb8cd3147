/** Entries for systemd's journal, in its native protocol: one datagram of fields for each line. */

import { renderFrameTime } from '../../frame.ts';
import type { PartialLine, SentLine } from '../types.ts';

export type JournalFields = Readonly<Record<string, string>>;

/** Only capital letters, digits and underscores, and none of these at the start. */
export function journalFieldName(name: string): string {
  return name
    .toUpperCase()
    .replace(/[^A-Z0-9]/g, '_')
    .replace(/^_+/, '');
}

const lineFeed = 10;
const lengthBytes = 8;

/** A value with a line feed follows its length in binary form. */
function field(name: string, value: Uint8Array): readonly Uint8Array[] {
  if (!value.includes(lineFeed)) return [Buffer.from(`${name}=`), value, Buffer.from('\n')];
  const length = Buffer.alloc(lengthBytes);
  length.writeBigUInt64LE(BigInt(value.length));
  return [Buffer.from(`${name}\n`), length, value, Buffer.from('\n')];
}

const priorities = { stdout: '6', stderr: '3' } as const;

function partialFields(partial: PartialLine | undefined): JournalFields {
  if (partial === undefined) return {};
  return {
    CONTAINER_PARTIAL_ID: partial.id,
    CONTAINER_PARTIAL_ORDINAL: String(partial.ordinal),
    CONTAINER_PARTIAL_LAST: String(partial.isLast),
    ...(partial.isLast ? {} : { CONTAINER_PARTIAL_MESSAGE: 'true' }),
  };
}

/** Renders the fields that all entries of a container have. */
export function journalFields(fields: JournalFields): Buffer {
  return Buffer.concat(
    Object.entries(fields).flatMap(([name, value]) => field(name, Buffer.from(value))),
  );
}

export function journalEntry(line: SentLine, ofContainer: Buffer): Buffer {
  const texts = {
    PRIORITY: priorities[line.stream],
    SYSLOG_TIMESTAMP: renderFrameTime(line),
    ...partialFields(line.partial),
  };
  const ofLine = Object.entries(texts).map(([name, value]) => `${name}=${value}\n`);
  return Buffer.concat([...field('MESSAGE', line.text), ofContainer, Buffer.from(ofLine.join(''))]);
}
