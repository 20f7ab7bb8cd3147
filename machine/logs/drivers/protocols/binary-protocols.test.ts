import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { parseMessagePack } from '../testing/message-pack.ts';
import type { SentLine } from '../types.ts';
import { acknowledgedChunks, fluentdMessage } from './fluentd.ts';
import { journalEntry, journalFieldName, journalFields } from './journald.ts';

const timeMs = Date.UTC(2026, 0, 2, 3, 4, 5, 678);

const anyLine: fc.Arbitrary<SentLine> = fc.record({
  stream: fc.constantFrom('stdout', 'stderr'),
  timeMs: fc.constant(timeMs),
  timeNs: fc.integer({ min: 0, max: 999_999 }),
  text: fc.oneof(
    fc.string({ unit: 'grapheme' }).map((text) => Buffer.from(text)),
    fc.uint8Array({ maxLength: 70_000 }).map((bytes) => Buffer.from(bytes)),
  ),
  partial: fc.constantFrom(undefined, { id: 'a', ordinal: 2, isLast: false }),
});

describe('fluentd messages', () => {
  const source = { tag: 'web', containerId: 'c1', containerName: 'w', attributes: { team: 'a' } };

  it('any lines → another decoder reads the same bytes, times and fields', async () => {
    const check = (lines: readonly SentLine[], hasNanoseconds: boolean): void => {
      const message = fluentdMessage(lines, { ...source, hasNanoseconds }, 'id');
      const [tag, entries, options] = parseMessagePack(message) as [string, unknown[][], unknown];
      assert.equal(tag, 'web');
      assert.deepEqual(options, { size: lines.length, chunk: 'id' });
      assert.equal(entries.length, lines.length);
      for (const [index, line] of lines.entries()) {
        const [time, fields] = entries[index] as [unknown, Record<string, unknown>];
        const { log, source: stream, partial_ordinal: ordinal, ...others } = fields;
        const read = typeof log === 'string' ? Buffer.from(log) : log;
        assert.deepEqual(Buffer.from(read as Uint8Array), line.text);
        assert.equal(stream, line.stream);
        assert.equal(ordinal, line.partial === undefined ? undefined : '2');
        assert.equal(others.container_name, '/w');
        assert.equal(others.team, 'a');
        const seconds = Math.floor(timeMs / 1_000);
        const nanoseconds = 678_000_000 + line.timeNs;
        assert.deepEqual(time, hasNanoseconds ? { type: 0, seconds, nanoseconds } : seconds);
      }
    };
    await fc.assert(fc.property(fc.array(anyLine, { maxLength: 20 }), fc.boolean(), check));
  });

  it('answers in parts → the ids of the complete ones', () => {
    const answers = Buffer.concat([encode({ ack: 'one' }), encode({ ack: 'two' })]);
    assert.deepEqual(acknowledgedChunks(answers), ['one', 'two']);
    assert.deepEqual(acknowledgedChunks(answers.subarray(0, -1)), ['one']);
  });
});

/** Reads an entry as the journal does, by systemd's description of the native protocol. */
function parseEntry(bytes: Buffer): Map<string, Buffer> {
  const fields = new Map<string, Buffer>();
  for (let at = 0; at < bytes.length;) {
    const lineEnd = bytes.indexOf(10, at);
    const equals = bytes.subarray(at, lineEnd).indexOf('=');
    if (equals >= 0) {
      fields.set(bytes.toString('utf8', at, at + equals), bytes.subarray(at + equals + 1, lineEnd));
      at = lineEnd + 1;
    } else {
      const start = lineEnd + 9;
      const end = start + Number(bytes.readBigUInt64LE(lineEnd + 1));
      fields.set(bytes.toString('utf8', at, lineEnd), bytes.subarray(start, end));
      assert.equal(bytes[end], 10);
      at = end + 1;
    }
  }
  return fields;
}

describe('journal entries', () => {
  it('any line, any label with line feeds → the journal reads the same values', async () => {
    await fc.assert(
      fc.property(anyLine, fc.string({ unit: 'grapheme' }), (line, label) => {
        const fields = parseEntry(
          journalEntry(line, journalFields({ CONTAINER_NAME: 'web', TEAM: label })),
        );
        assert.deepEqual(fields.get('MESSAGE'), line.text);
        assert.equal(fields.get('TEAM')?.toString(), label);
        assert.equal(fields.get('PRIORITY')?.toString(), line.stream === 'stderr' ? '3' : '6');
        assert.equal(fields.has('CONTAINER_PARTIAL_MESSAGE'), line.partial !== undefined);
        const time = fields.get('SYSLOG_TIMESTAMP')?.toString() ?? '';
        assert.match(time, /^2026-01-02T03:04:05\.678\d{6}Z$/);
      }),
    );
  });

  it('names of labels → letters, digits and underscores', () => {
    assert.equal(journalFieldName('_com.example-a1'), 'COM_EXAMPLE_A1');
    assert.equal(journalFieldName('é'), '');
  });
});
