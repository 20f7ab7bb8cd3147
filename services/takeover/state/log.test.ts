import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Annotations, Config, ConfigSpec, StoreSnapshot } from '#proto/gen/swarm';
import { crc32c } from './crc32c.ts';
import { Folder, names } from './folder.ts';
import { recordBytesMax } from './limits.ts';
import { recordTypes } from './log-file.ts';
import { problemOf } from './problems.ts';
import { readContent } from './read-state.ts';
import { diskOf, swarmDir } from './testing/memory-folder.ts';
import { action, type Files, LogWriter, logKey, message, seal } from './testing/writer.ts';

const firstLog = `${names.log}/0000000000000000-0000000000000000.wal`;

function config(id: string, name = id): Config {
  return Config.create({
    id,
    spec: ConfigSpec.create({ annotations: Annotations.create({ name }) }),
  });
}

const create = (id: string): Uint8Array => action('create', { config: config(id) });
const rename = (id: string, name: string): Uint8Array =>
  action('update', { config: config(id, name) });
const storeOf = (...ids: string[]): StoreSnapshot =>
  StoreSnapshot.create({ configs: ids.map((id) => config(id)) });

/** Returns the names of the configs, the version, and whether the log is cut. */
async function read(
  source: LogWriter | Files,
  onRead?: (name: string) => void,
  keys = [logKey],
): Promise<string> {
  const files = source instanceof LogWriter ? source.files() : source;
  const folder = new Folder(swarmDir, diskOf(files, onRead));
  const { store, isCut } = await folder.steadily(() => readContent(folder, keys));
  const found = store.configs.map(({ spec }) => spec?.annotations?.name);
  return `${found.join()} @${store.version}${isCut ? ' cut' : ''}`;
}

const bytesOf = (log: LogWriter): Buffer => Buffer.from(log.files().get(firstLog) ?? []);
const only = (bytes: Uint8Array): Files => new Map([[firstLog, bytes]]);
const padded = (bytes: Uint8Array): Buffer => Buffer.concat([bytes], bytes.length + 1024);

function without(log: LogWriter, pattern: RegExp): Files {
  return new Map([...log.files()].filter(([name]) => !pattern.test(name)));
}

describe("Docker's log", () => {
  test('CRC-32C: the check value of RFC 3720, in one piece or two → the same', () => {
    assert.equal(crc32c(Buffer.alloc(32)), 0x8a9136aa);
    assert.equal(crc32c(Buffer.alloc(20), crc32c(Buffer.alloc(12))), 0x8a9136aa);
  });

  test('a repeated index → replaces that entry and all later ones, also in the next file', async () => {
    const log = new LogWriter().entry(create('a')).commit().entry(create('b')).entry(create('c'));
    assert.equal(await read(log), 'a,b,c @3');
    log.nextFile();
    Object.assign(log, { index: 1, term: 2 });
    assert.equal(await read(log.entry(create('d'))), 'a,d @2');
    log.commit().index = 1;
    await assert.rejects(read(log.entry(create('e'))), /replaces the committed entry 2/);
  });

  test('a request that Docker could not apply → skipped as a whole', async () => {
    const log = new LogWriter()
      .entry(create('a'))
      .entry(rename('a', 'x'), create('b'), create('a'));
    log
      .entry(create('c'), rename('gone', 'y'))
      .entry()
      .rawEntry(message([1, 1]), 1);
    assert.equal(await read(log), 'a @5');
  });

  test('a snapshot → earlier entries are not decrypted, and earlier files are not read', async () => {
    const log = new LogWriter();
    log.key = new Uint8Array(32);
    log.entry(create('a')).nextFile().entry(create('b')).commit().key = logKey;
    const files = log.snapshot(storeOf('a', 'b')).entry(rename('b', 'c')).files();
    files.set(firstLog, Buffer.from('damaged')).set(`${names.log}/0.tmp`, Buffer.from('x'));
    assert.equal(await read(files), 'a,c @3');
  });

  test("a leader's snapshot → replaces a follower's entries of an older term", async () => {
    const log = new LogWriter().entry(create('a')).entry(create('lost')).entry(create('stale'));
    Object.assign(log, { index: 2, term: 2 });
    assert.equal(await read(log.snapshot(storeOf('a', 'b')).commit()), 'a,b @2');
  });

  test('entries with two keys, during a rotation → both are tried', async () => {
    const log = new LogWriter().entry(create('a'));
    const pending = new Uint8Array(32).fill(7);
    log.key = pending;
    assert.equal(await read(log.entry(create('b')), undefined, [logKey, pending]), 'a,b @2');
    await assert.rejects(read(log), /does not decrypt it/);
  });

  test('a cut snapshot → the log replaces it if it can', async () => {
    const log = new LogWriter().entry(create('a')).commit().nextFile().snapshot(storeOf('a'));
    const files = log.entry(create('b')).files();
    const [name = '', content] = [...files].find(([each]) => each.endsWith('.snap')) ?? [];
    for (const length of [0, 3, 40]) {
      assert.equal(
        await read(files.set(name, Buffer.from(content ?? []).subarray(0, length))),
        'a,b @2',
      );
    }
    files.delete(firstLog);
    await assert.rejects(read(files), /\.snap: it is cut off/);
  });

  test('a missing file or snapshot → damaged', async () => {
    const log = new LogWriter().entry(create('a')).nextFile().entry(create('b'));
    log.nextFile().entry(create('c'));
    await assert.rejects(read(without(log, /0{16}-/)), /has the entries 1 to 1/);
    await assert.rejects(read(without(log, /0{15}1-/)), /the log before it is missing/);
    await assert.rejects(read(without(log, /wal/)), /the log is missing/);
    const cut = log.files().set(firstLog, bytesOf(log).subarray(0, -9));
    await assert.rejects(read(cut), /the log before it is cut off/);
    await assert.rejects(read(only(Buffer.alloc(100))), /it is empty/);
    log.index = 9;
    await assert.rejects(read(without(log.snapshot(storeOf()), /snap$/)), /the entries 4 to 9/);
  });

  test('the last record is cut at any byte → the state before it', async () => {
    const log = new LogWriter().entry(create('a')).commit();
    const start = bytesOf(log).length;
    const bytes = bytesOf(log.entry(create('b')));
    for (let end = start + 1; end < bytes.length; end++) {
      assert.equal(await read(only(bytes.subarray(0, end))), 'a @1 cut', `${end}`);
      // With fewer zeros than these, only the border of a sector tells a cut from damage.
      if (end > bytes.length - 16) continue;
      assert.equal(await read(only(padded(bytes.subarray(0, end)))), 'a @1 cut', `${end}`);
    }
  });

  test('a changed byte anywhere → an error, never another state', async () => {
    const log = new LogWriter().entry(create('a')).commit().entry(create('b'));
    const bytes = padded(bytesOf(log));
    let ignored = 0;
    for (let at = 0; at < bytesOf(log).length; at++) {
      const byte = bytes.readUInt8(at);
      for (const other of new Set([byte ^ 1, byte ^ (1 << (at % 8)), byte === 0 ? 0xff : 0])) {
        const outcome = await read(only(bytes.with(at, other))).catch(problemOf);
        // Padding has no checksum.
        if (byte === 0 && outcome === 'a,b @2') ignored++;
        else assert.match(`${outcome}`, /^(damaged|unknown)$/, `${other} at ${at}`);
      }
    }
    assert.ok(ignored < 6 * 7 * 3);
  });

  test('a sector of zeros → a cut in the last record, damage before it', async () => {
    const log = new LogWriter().entry(create('a')).entry(rename('a', 'x'.repeat(2_000)));
    assert.equal(await read(only(padded(bytesOf(log).fill(0, 512, 1024)))), 'a @1 cut');
    const later = bytesOf(log.commit()).fill(0, 512, 1024);
    await assert.rejects(read(only(later)), /incomplete, but the log goes on/);
  });

  test('a record longer than the limit → refused before it is read', async () => {
    const length = Buffer.alloc(8);
    length.writeUInt32LE(recordBytesMax * 2 + 16);
    const head = Buffer.from([0x08, 2, 0x10, 1, 0x1a, 0x87, 0x80, 0x80, 0x10]);
    const bytes = Buffer.concat([bytesOf(new LogWriter()), length, head]);
    await assert.rejects(read(only(bytes)), /has 33 MiB, and Shoal reads at most 16 MiB/);
  });

  test('Docker writes during the read → a state that it has had', async () => {
    const log = new LogWriter().entry(create('a'));
    const start = bytesOf(log).length;
    const all = padded(bytesOf(log.entry(create('b')).commit().entry(create('c'))));
    for (const step of [3, 11, 50, 90, 400]) {
      const files: Files = new Map();
      let end = start - step;
      const write = (): void => {
        end += step;
        files.set(firstLog, Buffer.from(all).fill(0, Math.min(Math.max(end, start), all.length)));
      };
      write();
      if (step < 50) end = start + 20;
      assert.match(await read(files, write), /^(a @1|a,b @2|a,b,c @3)( cut)?$/, `${step}`);
    }
  });

  test('Docker replaces the snapshot and removes the log during the read → reads again', async () => {
    const log = new LogWriter().entry(create('a')).snapshot(storeOf('a'));
    const files = log.files();
    log
      .entry(create('b'))
      .nextFile()
      .entry(create('c'))
      .snapshot(storeOf('a', 'b', 'c'));
    const replace = (name: string): void => {
      if (!name.endsWith('1.snap')) return;
      for (const [each, content] of log.files()) files.set(each, content);
      files.delete(firstLog);
      files.delete(name);
    };
    assert.equal(await read(files, replace), 'a,b,c @3');
  });
});

describe('an Engine with unknown features', () => {
  const raw = (type: number, object: Uint8Array, verb = 1): Uint8Array =>
    message([1, verb], [type, object]);
  const service = (...fields: [number, Uint8Array][]): Uint8Array => message([1, 'id'], ...fields);
  const newSpec = message([1, message([1, 'web'])], [2, message([1, message([77, 1])])]);
  const cases: [RegExp, (log: LogWriter) => LogWriter][] = [
    [/a record of type 6/, (log) => log.record(6, message([1, 1]))],
    [/type 3 in .* has the field 4/, (log) => log.record(recordTypes.hardState, message([4, 1]))],
    [/an entry of type 3/, (log) => log.rawEntry(seal(message(), logKey), 3)],
    [/an action of type 4/, (log) => log.entry(raw(3, service(), 4))],
    [/an object of type 12/, (log) => log.entry(raw(12, service()))],
    [/snap has an object of type 11/, (log) => log.entry().snapshot(message([11, service()]))],
    [/encrypted with algorithm 3/, (log) => log.rawEntry(message([1, 3], [2, 'x']))],
    [/a swarm in FIPS mode/, (log) => log.rawEntry(message([1, 2], [2, 'x']))],
    [/service web has the field 3\.2\.1\.77;/, (log) => log.entry(raw(3, service([3, newSpec])))],
  ];
  for (const [pattern, write] of cases) {
    test(`${pattern.source} → refused`, () =>
      assert.rejects(read(write(new LogWriter())), pattern));
  }

  test("in tasks, a node's status, a previous spec or a former version → accepted", async () => {
    const log = new LogWriter().entry(raw(3, service([3, newSpec])));
    log.entry(raw(3, service([6, newSpec]), 2), raw(4, message([1, 'id'], [77, 1])));
    assert.equal(await read(log.entry(raw(2, message([1, 'id'], [5, message([77, 1])])))), ' @3');
  });
});
