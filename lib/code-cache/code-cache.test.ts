/** Which cached code a program runs, on a real disk. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, describe, test } from 'node:test';
import { type CacheFile, cacheFolder, filesMax, readCode, writeCode } from './cache-file.ts';
import { compileScript, type ScriptOptions } from './cached-script.ts';

describe('code cache', () => {
  const top = fs.mkdtempSync(join(tmpdir(), 'shoal-code-'));
  after(() => fs.rmSync(top, { recursive: true }));
  const newFolder = (): string => fs.mkdtempSync(join(top, 'case-'));
  const code = { data: Buffer.from('compiled code'), rounds: 2 };

  function written(): CacheFile {
    const path = join(newFolder(), 'made', 'cli-0000000a.code');
    const file = { path, origin: 'source 1 ü', uid: process.geteuid?.() ?? 0 };
    assert.ok(writeCode(file, () => code));
    assert.deepEqual(readCode(file), code);
    return file;
  }

  function program(text: string): ScriptOptions {
    const folder = newFolder();
    const source = { path: join(folder, 'program.js'), part: '0', text, stamp: 'first' };
    return { name: 'cli', source, folder: join(folder, 'cache'), flags: [], roundsMax: 2 };
  }

  /** Returns the script's value, and whether V8 has taken cached code. */
  function run(options: ScriptOptions): [unknown, boolean] {
    const { script, save } = compileScript(options);
    const value: unknown = script.runInThisContext();
    save?.();
    return [value, script.cachedDataRejected === false];
  }

  test('file: cut at any length, or any byte changed → not used', () => {
    const file = written();
    const whole = fs.readFileSync(file.path);
    for (let at = 0; at < whole.length; at++) {
      const changed = whole.map((byte, index) => (index === at ? byte ^ 1 : byte));
      for (const damaged of [whole.subarray(0, at), changed]) {
        fs.writeFileSync(file.path, damaged);
        assert.equal(readCode(file), undefined, `byte ${at}`);
      }
    }
  });

  test('file: of another origin or user, writable by others, or a link → not used', () => {
    const file = written();
    assert.equal(readCode({ ...file, origin: 'source 2 ü' }), undefined);
    assert.equal(readCode({ ...file, uid: file.uid + 1 }), undefined);
    const link = `${file.path}.1`;
    fs.symlinkSync(file.path, link);
    assert.equal(readCode({ ...file, path: link }), undefined);
    for (const mode of [0o620, 0o602]) {
      fs.chmodSync(file.path, mode);
      assert.equal(readCode(file), undefined);
    }
  });

  test('folder: writable by others, or impossible → neither read nor written', () => {
    const file = written();
    fs.chmodSync(dirname(file.path), 0o777);
    assert.equal(readCode(file), undefined);
    let produced = 0;
    const produce = (): typeof code => ({ ...code, rounds: ++produced });
    assert.equal(writeCode(file, produce), false);
    assert.equal(writeCode({ ...file, path: join(file.path, 'a', 'b') }, produce), false);
    assert.equal(produced, 0);
  });

  test('write: fails half way → the former file stays, and nothing else', () => {
    const file = written();
    const isWritten = writeCode(file, () => assert.fail('no memory'));
    assert.equal(isWritten, false);
    assert.deepEqual(readCode(file), code);
    assert.equal(fs.readdirSync(dirname(file.path)).length, 1);
  });

  test('write: too many files → the oldest go, but no foreign one', () => {
    const file = written();
    const folder = dirname(file.path);
    const old = Array.from({ length: filesMax }, (_, index) => `cli-${10_000_000 + index}.code`);
    for (const [index, name] of ['notes.txt', ...old].entries()) {
      fs.writeFileSync(join(folder, name), '');
      fs.utimesSync(join(folder, name), index, index);
    }
    writeCode(file, () => code);
    const kept = ['cli-0000000a.code', ...old.slice(1), 'notes.txt'];
    assert.deepEqual(fs.readdirSync(folder).sort(), kept);
  });

  test('folder: by user and environment → never the home of another user for root', () => {
    const env = { HOME: '/home/ann', XDG_CACHE_HOME: '/caches' };
    assert.equal(cacheFolder(env, 0), '/var/cache/shoal');
    assert.equal(cacheFolder(env, 1000), '/caches/shoal/code');
    assert.equal(cacheFolder({ ...env, XDG_CACHE_HOME: 'a' }, 1000), '/home/ann/.cache/shoal/code');
    assert.equal(cacheFolder({}, 1000), undefined);
    assert.equal(cacheFolder({ SHOAL_CODE_CACHE: '/mine' }, 0), '/mine');
    assert.equal(cacheFolder({ ...env, SHOAL_CODE_CACHE: 'off' }, 0), undefined);
  });

  test('script: runs again → cached, and saved only in the first rounds', () => {
    const options = program('6 * 7');
    assert.deepEqual(run(options), [42, false]);
    assert.notEqual(compileScript(options).save, undefined);
    assert.deepEqual(run(options), [42, true]);
    assert.equal(compileScript(options).save, undefined);
  });

  test('script: other source of the same length, or other flags → compiled again', () => {
    const first = program('6 * 8');
    run(first);
    const options = { ...first, source: { ...first.source, text: '6 * 9' } };
    assert.deepEqual(run(options), [54, false]);
    assert.deepEqual(run({ ...options, flags: ['--jitless'] }), [54, false]);
    assert.deepEqual(run(options), [54, true]);
  });

  test('script: two parts of one file → each keeps its code', () => {
    const one = program('6 * 11');
    const other = { ...one, source: { ...one.source, part: '1', text: '6 * 12' } };
    const values = [one, other, one, other].map(run);
    assert.deepEqual(values.flat(), [66, false, 72, false, 66, true, 72, true]);
  });

  test('script: without a folder → runs, and saves nothing', () => {
    const options = { ...program('6 * 10'), folder: undefined };
    assert.deepEqual(run(options), [60, false]);
    assert.equal(compileScript(options).save, undefined);
  });
});
