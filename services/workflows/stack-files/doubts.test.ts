import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { isHarmful } from '#model/base/finding';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { Client } from '#services/shared/client/client';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import { errorText } from '#services/workflows/deploy/history/run';
import type { Finding } from '#services/workflows/deploy/plan/types';
import { deployStack } from '#services/workflows/deploy/stack/deploy';
import type { StackSource } from '#services/workflows/deploy/stack/source';
import { sourceOf } from './source.ts';

type Files = Readonly<Record<string, string>>;
const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 9\n`;
const nothing = (): undefined => undefined;
const idOf = ({ Kind, Name }: Finding): string => `${Kind} ${Name}`;
let directory = '';
let notes = '';
let harness: Harness;

/** In the text, `%` stands for `$`. A file `vars` is an --env-file. */
function load(keys: string, files: Files, top = ''): Promise<StackSource> {
  const all = { ...files, 'c.yml': `services: {web: {image: a, ${keys}}}\n${top}` };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text.replaceAll('%', '$'));
  }
  mkdirSync(join(directory, 'lib/sub'), { recursive: true });
  const context: Loose = {
    checkout: { directory, submodules: ['lib/sub'] },
    variable: nothing,
    note: nothing,
  };
  const envFile = 'vars' in files ? [join(directory, 'vars')] : [];
  return sourceOf(context, 's', {
    composeFile: [join(directory, 'c.yml')],
    envFile,
    profile: [],
    build: true,
  });
}

/** Deploys, and returns the findings. */
async function push(
  keys: string,
  files: Files = {},
  top = '',
  isFromGit = true,
): Promise<string[]> {
  const found: Finding[] = [];
  const client = new Client(`unix://${harness.socketPath}`);
  notes = '';
  const context: Loose = {
    ...{ client: () => client, print: nothing, nowMs: () => 0, onInterrupt: () => nothing },
    sleep: (_: number, signal: AbortSignal) =>
      new Promise((end) => signal.addEventListener('abort', end)),
    note: (text: string) => (notes += text),
    onFinding: (finding: Finding) => found.push(finding),
  };
  const flags = { resolveImage: 'never', detach: true, isFromGit, yes: true };
  await deployStack(context, 's', await load(keys, files, top), flags);
  assert.doesNotMatch(notes + JSON.stringify(found), /hunter/);
  assert.ok(found.every(isHarmful), 'each doubt needs consent');
  return found.map(idOf);
}

async function doubts(keys: string, files: Files): Promise<string[]> {
  const source = await load(keys, files);
  for (const mount of bindMountsOf(source.loaded)) source.files.read(mount.source, []);
  return ((await source.doubts?.()) ?? []).map(idOf).sort();
}

describe('the doubts of a push', () => {
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'shoal-doubts-'));
    harness = await Harness.start();
  });
  afterEach(async () => {
    await harness.stop();
    rmSync(directory, { recursive: true });
  });

  for (const [keys = '', name, top] of [
    ['environment: {A: "%{PW}"}', 'service s_web environment A'],
    ['environment: ["A=db://u:%PW@db"]', 'service s_web environment A'],
    ['environment: {A: "%{PW:-dev}"}', 'service s_web environment A'],
    ['environment: [PW]', 'service s_web environment PW'],
    ['env_file: [{path: e}]', 'service s_web environment A'],
    [`command: "serve --pass '%PW' -v"`, 'service s_web command'],
    ['deploy: {labels: ["a=%PW"]}', 'service s_web deploy.labels a'],
    ['secrets: [a]', 'secret s_a content', 'secrets: {a: {content: "pw=%PW"}}'],
  ]) {
    test(`${keys} loses its variable → a finding, once`, async () => {
      assert.deepEqual(await push(keys, { vars: 'PW=hunter2', e: 'A=%{PW}' }, top), []);
      assert.deepEqual(await push(keys, { vars: '' }, top), [`value-lost ${name} $PW`]);
      assert.deepEqual(await push(keys, { vars: '' }, top), []);
    });
  }

  test('a variable was always empty, and the text around it changes → none', async () => {
    for (const n of [1, 2]) {
      const keys = `environment: {A: "%{X}/v${n}", B: "%{X:-%{N}}"}, command: [a${n}, "%X"]`;
      assert.deepEqual(await push(keys, { vars: `N=${n}` }), []);
    }
  });

  test('a lost value by hand → the same finding', async () => {
    await push('environment: [PW]', { vars: 'PW=hunter2' });
    assert.deepEqual(await push('environment: [PW]', {}, '', false), [
      'value-lost service s_web environment PW $PW',
    ]);
    assert.match(notes, /warning: .* loses its present value/);
  });

  test('an env_file is read in another format, or emptied → findings', async () => {
    await push('env_file: e', { e: 'A="hunter2"' });
    assert.deepEqual(await push('env_file: [{path: e}]'), [
      'value-lost service s_web environment A',
    ]);
    assert.deepEqual(await push('env_file: e', { e: '\n' }), [
      'value-lost service s_web env_file A',
    ]);
  });

  test('a first deployment with an unread .env and a variable in a mount → findings, once', async () => {
    const keys = 'environment: [A, "B=%{B:-b}"], volumes: ["%{PWD}/etc:/a:ro", "/b:/b%{X}:ro"]';
    assert.deepEqual(await push(keys, { '.env': 'A=hunter2\nB=b' }), [
      'env-unread service s_web environment A $A',
      'mount-variable service s_web volumes /a $PWD',
    ]);
    assert.deepEqual(await push(keys), []);
  });

  test('secrets without their real content → findings; an unread .env → none', async () => {
    const files = { a: pointer, b: '\0GITCRYPT\0a', c: 'age-encryption.org/v1\n', '.env': pointer };
    const top = 'secrets: {a: {file: a}, b: {file: b}, c: {file: c}}';
    assert.deepEqual(await push('', files, top), ['lfs-pointer a', 'ciphertext b', 'ciphertext c']);
    await assert.rejects(load('env_file: a', {}), (error) => /Git LFS/.test(errorText(error)));
    await assert.rejects(load('env_file: lib/sub/e', {}), (error) =>
      /submodule/.test(errorText(error)),
    );
  });

  test('a carried folder → what is in it; many pointers have one finding', async () => {
    const files = Object.fromEntries([...'abcd'].map((name) => [`lib/${name}`, pointer]));
    assert.deepEqual(
      await doubts('volumes: ["./lib:/l"]', { ...files, other: pointer, 'lib/e': '\0GITCRYPT\0' }),
      ['ciphertext lib/e', 'lfs-pointer lib', 'submodule-empty lib/sub'],
    );
  });

  test('a build → only what it copies', async () => {
    const [logo, sub] = ['lfs-pointer www/a b.png', 'submodule-empty lib/sub'];
    for (const [steps, ...wanted] of [
      ['COPY . .', logo, sub],
      ['COPY c.yml /www'],
      ['copy --chown=1 \\\r\n# a\r\n ["www/a b.png", "/"]', logo],
      ['ARG D=www\nADD ./%{D}/*.png /', logo],
      ['COPY --exclude=*.png www /'],
      ['RUN --mount=source=lib/sub/src,target=/s make', sub],
      ['RUN <<EOF\nCOPY . .\nEOF'],
      ['COPY . .\nFROM b'],
      ['ONBUILD COPY www /'],
      ['ONBUILD COPY www /\nFROM one', logo],
      ['COPY www/ .\nFROM b\nCOPY --from=one lib /', logo],
    ]) {
      const files = {
        Dockerfile: `FROM a AS one\n${steps}`,
        'www/a b.png': pointer,
        'www/big': pointer,
        '.dockerignore': '**/big',
      };
      assert.deepEqual(await doubts('build: .', files), wanted, steps);
    }
    assert.deepEqual(await doubts('build: lib/sub', {}), [sub]);
  });

  test('a build whose check fails → a finding, or the error of the build', async () => {
    const build = 'build: {context: ., additional_contexts: {more: ./gone}}';
    const source = await load(build, { Dockerfile: 'FROM a\nCOPY --from=more . /' });
    const found = (await source.doubts?.()) ?? [];
    assert.deepEqual(
      found.map(({ Kind, Harm }) => [Kind, Harm]),
      [['unchecked', 'unknown']],
    );
    await assert.rejects(doubts('build: ..', {}), /c\.yml.* leads out of the repository/s);
  });

  test('pull_policy → ignored only if a deployment cannot obey it', async () => {
    assert.deepEqual((await load('pull_policy: always', {})).loaded.warnings, []);
    assert.match((await load('pull_policy: never', {})).loaded.warnings.join(), /pull_policy/);
  });
});
