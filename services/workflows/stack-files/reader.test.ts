import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { shoal } from '#services/cli/testing/shoal';
import type { Loose } from '#services/daemon/api/testing/harness';
import { gitToolsPath, skipWithoutGitTools } from '#test/support/git-tools';
import { keyFileOf } from './decrypt.ts';
import { StackReader } from './reader.ts';
import { hasOnlyAgeKeys } from './sops-file.ts';
import { sourceOf } from './source.ts';

const directory = mkdtempSync(join(tmpdir(), 'shoal-decrypt-'));
after(() => rmSync(directory, { recursive: true }));
const tool = (name: string, args: readonly string[], input = ''): string =>
  execFileSync(join(gitToolsPath, name), args, { input, encoding: 'utf8', stdio: 'pipe' });
let key = '';

function write(name: string, data: string | Buffer): string {
  writeFileSync(join(directory, name), data);
  return join(directory, name);
}

function encrypt(name: string, text: string): string {
  const recipient = /age1\w+/.exec(key)?.[0] ?? '';
  return name.endsWith('.age')
    ? tool('age', ['--armor', '--recipient', recipient], text)
    : tool('sops', ['encrypt', '--age', recipient, '--filename-override', name], text);
}

function read(name: string, data: string | Buffer, ageKey = key, decrypts = true): string {
  const context = {
    checkout: { directory, ageKey },
    variable: () => undefined,
    note: () => assert.fail(),
  };
  const reader = new StackReader(context, decrypts);
  const text = String(reader.read(write(name, data)));
  return reader.doubts.findings()[0]?.Remedy ?? text;
}

describe('encrypted files', { skip: skipWithoutGitTools }, () => {
  before(() => {
    process.env.PATH = `${process.env.PATH}:${gitToolsPath}`;
    key = tool('age-keygen', []);
  });

  const samples = {
    'a.env': 'A="ü b"\n',
    'a.yaml': 'a: b\n',
    'a.json': '{\n\t"data": "b"\n}\n',
    'a.ini': '[s]\na = b\n',
    'a.txt': 'one\r\ntwo',
    'a.age': 'one\r\ntwo',
  };
  for (const [name, text] of Object.entries(samples)) {
    test(`${name}, also with the line ends of Windows → the plain text`, () => {
      const cipher = encrypt(name, text);
      assert.equal(read(name, cipher), text);
      assert.equal(read(name, cipher.replaceAll('\n', '\r\n'), key.replaceAll('\n', '\r\n')), text);
    });
  }

  test('a file of sops under another name, in UTF-16 → the plain text', () => {
    const bytes = Buffer.from(`\ufeff${encrypt('a.env', 'A=b\n')}`, 'utf16le');
    assert.equal(read('.env.production', bytes), 'A=b\n');
  });

  test('age under any name, sops with quotes → the plain text; for another key → a doubt', () => {
    const armored = encrypt('a.age', 'pw');
    assert.equal(read('pw.enc', armored), 'pw');
    assert.equal(read('pw', Buffer.from(armored.replace(/^-.*/gm, ''), 'base64')), 'pw');
    assert.equal(
      read('a.env', encrypt('a.env', 'A=b\nC=\n').replace(/=(.*)/g, '="$1"')),
      'A=b\nC=\n',
    );
    assert.match(read('pw.enc', armored, tool('age-keygen', [])), /no key fits/);
  });

  test('a line that was added by hand → its number, and not its text', () => {
    for (const [name, sign] of [
      ['a.env', '='],
      ['a.yaml', ': '],
    ] as const) {
      const cipher = `${encrypt(name, `A${sign}b\n`)}PW${sign}hunter2`;
      const message = `${name} cannot be decrypted: sops refuses it (line ${cipher.split('\n').length} is not encrypted): encrypt it again`;
      assert.throws(() => read(name, cipher), { message });
    }
  });

  test('decrypted values → secret texts, and no quote in errors', async () => {
    const context: Loose = {
      checkout: { directory, ageKey: key },
      variable: () => undefined,
      note: () => undefined,
    };
    const env = write('e.env', encrypt('e.env', 'PW="hunter2" # a\nB_unencrypted=public\n'));
    write('s.json', encrypt('s.json', '{"a": [{"b": "x\\"y"}]}'));
    const load = (keys: string): ReturnType<typeof sourceOf> => {
      const text = `services: {web: {image: a, ${keys}}}\nsecrets: {a: {file: s.json}, b: {content: plain}}`;
      return sourceOf(context, 's', {
        composeFile: [write('c.yml', text)],
        envFile: [env],
        profile: [],
        decrypt: true,
      });
    };
    const source = await load('env_file: e.env');
    const texts = source.secretTexts();
    assert.deepEqual(
      ['hunter2', 'x"y', 'plain', 'public'].map((text) => texts.includes(text)),
      [true, true, true, false],
    );
    assert.deepEqual(source.loaded.decrypted.get('web'), ['PW']);
    await assert.rejects(load('volumes: ["$PW::"]'), /not "\*\*\*::"/);
  });

  test('a wrong key, no key, or a damaged file → refused, without a checksum', () => {
    const [cipher, other] = [encrypt('a.env', 'A=b\nC=d\n'), tool('age-keygen', [])];
    assert.throws(
      () => read('a.env', cipher, other),
      /: a.env cannot be decrypted: no key in --decrypt-secret fits/,
    );
    assert.throws(() => read('a.age', encrypt('a.age', 'b'), other), /age refuses it/);

    assert.match(read('a.env', cipher, key, false), /with --decrypt-secret/);
    assert.throws(() => read('a.env', cipher.replace(/^C=.*\n/m, '')), /\(MAC mismatch\): encrypt/);
    assert.throws(() => read('a.env', cipher.replace(/^sops_.*\n/gm, '')), /sops refuses it/);
    assert.throws(() => read('a.env', `${cipher}sops_pgp__list_0__map_fp=0\n`), /with age alone/);
  });

  test("stack config → decrypts with the user's key, and only warns without --decrypt", async () => {
    const variables = write('v.env', encrypt('v.env', 'TAG=7\n'));
    const before = readFileSync(variables);
    write('web.age', encrypt('web.age', 'TOKEN=open\n'));
    const file = write('c.yml', `services: {web: {image: "web:$TAG", env_file: web.age}}`);
    const env = { SOPS_AGE_KEY_FILE: write('keys.txt', key) };
    const words = ['stack', 'config', '-c', file, '--env-file', variables];
    assert.match((await shoal([...words, '--decrypt'], { env })).out, /web:7.*TOKEN: open/s);
    assert.deepEqual(readFileSync(variables), before);
    write('web.age', '');
    const { code, err } = await shoal(words, { env });
    assert.match(`${code} ${err}`, /^0 .*v.env is encrypted, and is used as it is: add --decrypt/);
  });
});

test('keyFileOf: macOS → the file where sops has it, if that exists', () => {
  const source = { variable: (name: string) => (name === 'HOME' ? directory : undefined) };
  assert.match(keyFileOf(source, 'darwin'), /\.config/);
  const folder = 'Library/Application Support/sops/age';
  mkdirSync(join(directory, folder), { recursive: true });
  assert.equal(write(`${folder}/keys.txt`, ''), keyFileOf(source, 'darwin'));
});

test('hasOnlyAgeKeys: another kind of key, however it is written → false', () => {
  const cases = [
    ['yaml', 'sops: {age: [{enc: a}], kms: [], pgp: null, key_groups: [{age: [{}]}]}', true],
    ['yaml', 'sops: {key_groups: [{kms: [{}]}]}', false],
    ['yaml', 'a: &a {sops: {kms: [{}]}}\n<<: *a', false],
    ['yaml', 'sops: {}\n---\nsops: {later_kind: [{}]}', false],
    ['json', '{"sops": {"kms": [{}]}, "sops": {}}', false],
    ['binary', '{"sops": {}, "S\\u004fPS": {"kms": [{}]}}', false],
    ['dotenv', 'sops_key_groups__list_0__map_age__list_1__map_enc=a', true],
    ['dotenv', 'sops_key_groups__list_0__map_kms__list_0__map_arn=a', false],
    ['ini', 'kms__map_arn = a', false],
  ] as const;
  for (const [format, text, is] of cases) assert.equal(hasOnlyAgeKeys({ format, text }), is, text);
});
