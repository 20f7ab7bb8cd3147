import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { unzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { parseGelfOptions } from '#model/logging/gelf-options';
import type { SyslogFormat } from '#model/logging/syslog-options';
import { runs } from '#test/support/runs';
import type { SentLine } from '../types.ts';
import { compressGelf, gelfDatagrams, gelfMessage } from './gelf.ts';
import { syslogFrame, syslogMessage } from './syslog.ts';

const timeMs = Date.UTC(2026, 0, 2, 3, 4, 5, 678);

function lineOf(text: string | Buffer, stream: SentLine['stream'] = 'stdout'): SentLine {
  return { stream, timeMs, timeNs: 901_234, text: Buffer.from(text), partial: undefined };
}

/** Any text of one line, also with characters that the formats use themselves. */
const lineText = fc.string({ unit: 'grapheme', maxLength: 200 }).map((text) => {
  return text.replaceAll('\n', ' ');
});

/** Reads a message by the grammar of RFC 5424, section 6. */
function parseRfc5424(message: string) {
  const match = /^<(\d{1,3})>1 (\S+) (\S+) (\S+) (\S+) (\S+) (-|(?:\[.*?\])+)(?: (.*))?$/su.exec(
    message,
  );
  assert.ok(match, message);
  const [, priority, time, hostname, application, pid, id, , text] = match;
  return { priority: Number(priority), time, hostname, application, pid, id, text };
}

describe('syslog messages', () => {
  const source = { facility: 3, hostname: 'node-1', tag: 'web', pid: 7 };
  const text = (format: SyslogFormat, line = lineOf('hello')): string =>
    syslogMessage(line, { ...source, format }).toString();

  it('each format → its fields', () => {
    const local = new Date(timeMs).toString().slice(16, 24);
    assert.equal(text(''), `<30>Jan  2 ${local} web[7]: hello\n`);
    assert.equal(text('rfc3164'), `<30>Jan  2 ${local} node-1 web[7]: hello\n`);
    assert.equal(text('rfc5424'), '<30>1 2026-01-02T03:04:05Z node-1 web 7 web - hello\n');
    const micro = '<27>1 2026-01-02T03:04:05.678901Z node-1 web 7 web - hello\n';
    assert.equal(text('rfc5424micro', lineOf('hello', 'stderr')), micro);
  });

  it('any text, tag and host name → a parser of RFC 5424 reads them back', async () => {
    await fc.assert(
      fc.property(lineText, fc.string(), fc.string(), (written, tag, hostname) => {
        const named = { ...source, format: 'rfc5424' as const, tag, hostname };
        const parsed = parseRfc5424(syslogMessage(lineOf(written), named).toString().slice(0, -1));
        assert.equal(parsed.text, written);
        assert.equal(parsed.priority, 30);
        assert.equal(parsed.application?.length, tag.length || 1);
      }),
    );
  });

  it('over TLS → the length comes first, except for older formats', () => {
    const message = Buffer.from('é\n');
    assert.equal(syslogFrame(message, 'rfc5424', 'tls').toString(), '3 é\n');
    assert.equal(syslogFrame(message, 'rfc5424', 'tcp').toString(), 'é\n');
    assert.equal(syslogFrame(message, 'rfc3164', 'tls').toString(), 'é\n');
  });

  it('bytes that are not text → unchanged', () => {
    const bytes = Buffer.from([0xff, 0x00, 0x80]);
    const message = syslogMessage(lineOf(bytes), { ...source, format: '' });
    assert.deepEqual(message.subarray(-4), Buffer.from([0xff, 0x00, 0x80, 0x0a]));
  });
});

/** Puts the chunks of one message together, in any order, as a Graylog server does. */
function join(datagrams: readonly Buffer[]): Buffer {
  const [first = Buffer.alloc(0)] = datagrams;
  if (first[0] !== 0x1e || first[1] !== 0x0f) {
    assert.equal(datagrams.length, 1);
    return first;
  }
  const parts: Buffer[] = [];
  for (const datagram of datagrams) {
    assert.deepEqual(datagram.subarray(0, 10), first.subarray(0, 10));
    assert.equal(datagram[11], datagrams.length);
    parts[datagram[10] ?? 0] = datagram.subarray(12);
  }
  return Buffer.concat(parts);
}

describe('gelf messages', () => {
  const settingsOf = (type: string) =>
    parseGelfOptions({ 'gelf-address': 'udp://a:1', 'gelf-compression-type': type });
  const createId = (length: number): Uint8Array => Buffer.alloc(length, 7);

  it('any line, compressed or not, in chunks or not → the server reads the same fields', async () => {
    const types = fc.constantFrom('gzip', 'zlib', 'none');
    await fc.assert(
      fc.property(lineText, fc.integer({ min: 1, max: 60 }), types, (text, times, type) => {
        const line = lineOf(text.repeat(times), 'stderr');
        const message = compressGelf(gelfMessage(line, 'n', { _tag: text }), settingsOf(type));
        const datagrams = gelfDatagrams(message, createId);
        assert.ok(datagrams.every(({ length }) => length <= 1_420));
        const joined = join([...datagrams].reverse());
        const fields = JSON.parse((type === 'none' ? joined : unzipSync(joined)).toString());
        assert.deepEqual(fields, {
          version: '1.1',
          host: 'n',
          short_message: text.repeat(times),
          timestamp: timeMs / 1_000,
          level: 3,
          _tag: text,
        });
      }),
      { numRuns: runs(50) },
    );
  });

  it('more than 128 chunks → none, as no server takes them', () => {
    assert.deepEqual(gelfDatagrams(Buffer.alloc(200_000), createId), []);
  });
});
