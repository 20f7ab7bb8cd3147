import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adopt } from './adoption.ts';
import { configOf, withOptions } from './daemon-json.ts';
import { problemsOf } from './load.ts';
import { flagsFrom } from './testing/flags.ts';

const json = {
  runtimes: {
    nvidia: { path: 'nvidia-container-runtime', args: [] },
    box: { Path: '/opt/box', runtimeArgs: ['--a=b c'] },
    kata: { runtimeType: 'io.containerd.kata.v2' },
  },
  'default-runtime': 'nvidia',
};

test("runtimes: Docker's entries and the flag → read", () => {
  assert.deepEqual(flagsFrom({ text: JSON.stringify(json) }).defaults.runtimes, {
    configured: [
      { name: 'nvidia', path: 'nvidia-container-runtime', args: [] },
      { name: 'box', path: '/opt/box', args: ['--a=b c'] },
      { name: 'kata', path: '', args: [], shim: 'io.containerd.kata.v2' },
    ],
    defaultName: 'nvidia',
  });
  const args = ['--add-runtime', 'a=/bin/a', '--default-runtime', 'io.containerd.runc.v2'];
  assert.deepEqual(flagsFrom({ args }).defaults.runtimes, {
    configured: [{ name: 'a', path: '/bin/a', args: [] }],
    defaultName: 'runc',
  });
});

test('runtimes: a bad entry in the file → ignored with its cause, and the others count', () => {
  const cases: readonly [string, unknown, RegExp][] = [
    ['a', '/bin/a', /must be like/],
    ['runc', { path: '/a' }, /reserved/],
    ['../a', { path: '/a' }, /not the name of a runtime/],
    ['a', { path: 'bin/a' }, /a needs a path/],
    ['a', { path: 'a', runtimeArgs: '-x' }, /list of strings/],
  ];
  for (const [name, entry, reason] of cases) {
    const file = { runtimes: { [name]: entry, good: { path: 'good' } } };
    assert.match(configOf(file, '').ignored[`runtimes.${name}`] ?? '', reason);
    assert.deepEqual(flagsFrom({ text: JSON.stringify(file) }).defaults.runtimes.configured, [
      { name: 'good', path: 'good', args: [] },
    ]);
  }
  assert.match(configOf({ runtimes: ['a'] }, '').ignored.runtimes ?? '', /must be like/);
});

test('runtimes: an unknown key of an entry → named, and the runtime counts', () => {
  const file = { runtimes: { a: { Path: 'a', runtime_args: ['-x'] } } };
  assert.deepEqual(configOf(file, '').ignored, {
    'runtimes.a.runtime_args': 'a runtime takes only "path" and "runtimeArgs"',
  });
  const { configured } = flagsFrom({ text: JSON.stringify(file) }).defaults.runtimes;
  assert.deepEqual(configured, [{ name: 'a', path: 'a', args: [] }]);
  assert.deepEqual(configOf(json, '').ignored, {});
});

test('runtimes: a bad flag, or a default that cannot run → refused', () => {
  assert.throws(() => flagsFrom({ args: ['--add-runtime', 'a=bin/a'] }), /a needs a path/);
  const cases: readonly [object, RegExp][] = [
    [{ runtimes: { a: { path: 'bin/a' } }, 'default-runtime': 'a' }, /give it a valid entry/],
    [{ ...json, 'default-runtime': 'kata' }, /needs the shim/],
  ];
  for (const [file, reason] of cases) {
    assert.throws(() => flagsFrom({ text: JSON.stringify(file) }), reason);
  }
});

test('runtimes: a takeover → the same keys in the file of shoald', () => {
  const { changes, left } = adopt(configOf(json, '').values, { file: {}, fixed: {}, problemsOf });
  assert.deepEqual([withOptions({}, changes), left], [json, []]);
});
