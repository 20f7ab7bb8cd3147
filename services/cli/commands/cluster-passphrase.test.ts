import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { shoal } from '../testing/shoal.ts';

const answers = {
  'POST /shoal/v1/cluster/backup': { body: 'sealed' },
  'POST /shoal/v1/cluster/restore': { status: 400, body: { message: 'wrong passphrase' } },
};

/** A command that asked again would wait for ever. */
const deadline = { timeout: 60_000 };

describe('the passphrase of a backup', () => {
  let folder: string;
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shoal-cli-'));
    await writeFile(join(folder, 'backup'), 'sealed');
  });
  after(() => rm(folder, { recursive: true }));

  /** Returns the passphrases that the command has sent. */
  async function sentBy(line: string, source: 'file' | 'pipe', input: Buffer): Promise<string[]> {
    await writeFile(join(folder, 'secret'), input);
    const flags = source === 'file' ? ['--passphrase-file', join(folder, 'secret')] : [];
    const words = ['cluster', ...line.split(' '), ...flags, join(folder, 'backup')];
    const { seen } = await shoal(words, { answers, input });
    return seen.map(({ headers }) =>
      Buffer.from(`${headers['shoal-passphrase']}`, 'base64').toString(),
    );
  }

  test('a file with spaces or from Windows → restores through the flag and through a pipe', async () => {
    const files = [
      Buffer.from(' correct horse \n'),
      Buffer.from('\uFEFFcorrect horse \r\n', 'utf16le'),
    ];
    for (const file of files) {
      const tried = await sentBy('restore', 'pipe', file);
      assert.deepEqual(await sentBy('restore', 'file', file), tried);
      for (const source of ['file', 'pipe'] as const) {
        const [used = ''] = await sentBy('backup --force', source, file);
        assert.equal(used.trim(), 'correct horse');
        assert.ok(tried.includes(used), source);
      }
    }
  });

  test('a file whose first line is empty → an error that names the file', async () => {
    const secret = join(folder, 'secret');
    for (const text of ['', '\r\nhorse\r\n']) {
      await writeFile(secret, text);
      for (const line of ['backup --force', 'restore']) {
        const flags = ['--passphrase-file', secret, join(folder, 'backup')];
        const { err } = await shoal(['cluster', ...line.split(' '), ...flags], { answers });
        assert.ok(err.includes(`the first line of ${secret} is empty`), err);
      }
    }
  });

  test('UTF-16 through a pipe → also tries what version 0.5.0 read', async () => {
    const tried = await sentBy('restore', 'pipe', Buffer.from('\uFEFFab\r\n', 'utf16le'));
    assert.ok(tried.includes('\uFFFD\uFFFDa\0b\0'));
  });

  test('a file whose passphrase is not what it looks like → a backup, and a warning', async () => {
    const secret = join(folder, 'secret');
    const words = [
      'cluster',
      'backup',
      '--force',
      '--passphrase-file',
      secret,
      join(folder, 'backup'),
    ];
    for (const [text, encoding, expected] of [
      ['correct hörse\r\n\r\n', 'utf8', /^Keep the passphrase/],
      ['correct hörse\n', 'latin1', /^warning.*not UTF-8/],
      ['correct horse', 'utf16le', /^warning.*not UTF-8/],
      ['correct horse \n', 'utf8', /^warning.*spaces/],
      ['# a comment\ncorrect horse\n', 'utf8', /^warning: only the first line/],
    ] as const) {
      await writeFile(secret, text, encoding);
      const { code, err } = await shoal(words, { answers });
      assert.match(err, expected);
      assert.equal(code, 0);
    }
  });

  test(
    'Ctrl-C or Ctrl-D at the prompt → ends the command, which sends nothing',
    deadline,
    async () => {
      for (const input of ['correct horse\x03', '\x04']) {
        const words = ['cluster', 'backup', join(folder, 'new')];
        const { code, err, seen } = await shoal(words, { answers, input, isTyped: true });
        assert.deepEqual([code, err, seen], [130, 'Passphrase of the backup: \n', []]);
      }
    },
  );
});
