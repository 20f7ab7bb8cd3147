import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { type Entry, packEntries } from '#lib/files/pack-entries';
import { backup } from '../../testing/operations.ts';
import { type Answer, shoal } from '../../testing/shoal.ts';

function answerOf(body: Uint8Array, IsDirectory = false): Answer {
  const chosen = JSON.stringify({ Backup: backup, Notes: ['It is old.'], IsDirectory });
  return { body, headers: { 'shoal-backup': encodeURIComponent(chosen) } };
}

function file(name: string, text: string): Entry {
  return { header: { name, size: text.length }, content: [Buffer.from(text)] };
}

function newFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-backup-cp-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

function copy(answer: Answer, ...args: string[]) {
  const answers = { 'GET /shoal/v1/volumes/db/backup/archive': answer };
  return shoal(['backup', 'cp', ...args], { answers });
}

test('backup cp: a file or a folder → lands as with cp, and names its backup', async (t) => {
  const folder = newFolder(t);
  const one = answerOf(await buffer(packEntries([file('a.txt', 'one')])));
  const { seen, err } = await copy(one, 'db:sub/a.txt', folder, '--at', '1h');
  assert.match(seen[0]?.request ?? '', /path=sub\/a.txt&content=1&at=2025-12-31T23:00:00.000Z$/);
  assert.match(err, /^db: backup 1a2b3c4d in offsite is 2 hours old .*\nNote: It is old.\n$/);
  const many = answerOf(await buffer(packEntries([file('./b', 'two')])), true);
  await copy(many, 'db:sub', folder);
  await copy(many, 'db:sub', join(folder, 'new'));
  await copy(many, 'db:sub/.', folder);
  const texts = ['a.txt', 'sub/b', 'new/b', 'b'].map((path) => readFileSync(join(folder, path)));
  assert.equal(texts.join(), 'one,two,two,two');
});

test('backup cp: the download breaks off → the present file stays, and no part of a new one', async (t) => {
  const folder = newFolder(t);
  writeFileSync(join(folder, 'a'), 'present');
  const whole = await buffer(packEntries([file('a', 'x'.repeat(5000))]));
  const broken = { ...answerOf(whole.subarray(0, 2000)), breaksOff: true };
  for (const name of ['a', 'b']) {
    const { code, err } = await copy(broken, 'db:a', join(folder, name));
    assert.deepEqual([code, /the copy is incomplete/.test(err)], [1, true]);
  }
  assert.deepEqual(
    [readdirSync(folder), readFileSync(join(folder, 'a'), 'utf8')],
    [['a'], 'present'],
  );
});

test('backup cp: no path, or a service as the destination → says what to write', async () => {
  assert.match((await copy({}, 'db', '.')).err, /VOLUME:PATH/);
  assert.match((await copy({}, 'db:a', 'web:/srv')).err, /db:a - \| shoal service cp - web:\/srv/);
});

test('backup ls: --files or a path → the files, with control characters escaped', async () => {
  const facts = { Mode: 0o644, UID: 0, GID: 0, ModifiedAt: '2025-12-01T00:00:00.000Z' };
  const lines = [
    { Path: '/', Type: 'directory', Size: 0 },
    { Path: '/a', Type: 'directory', Size: 0 },
    { Path: '/a/b\u001b', Type: 'file', Size: 2000 },
  ].map((one) => `${JSON.stringify({ ...one, ...facts })}\n`);
  const answers = {
    'GET /shoal/v1/volumes/db/backup/files': answerOf(Buffer.from(lines.join(''))),
  };
  for (const args of ['--files db', 'db:/', 'db --files --id 1a2b']) {
    const { out } = await shoal(`backup ls ${args}`.split(' '), { answers });
    assert.match(out, /^MODIFIED +SIZE +PATH\n\S+ +a\/\n2025-12-01T00:00:00Z +2kB +a\/b\\\w+\n$/);
  }
});
