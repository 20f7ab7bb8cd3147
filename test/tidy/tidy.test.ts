import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { areaOf, mayImport } from './layers.ts';
import { makeSource, readSources } from './source.ts';
import { tidy } from './tidy.ts';

const root = join(import.meta.dirname, '..', '..');
const head = '/** What it is for. */\n';

function messages(path: string, text: string): string[] {
  return tidy([makeSource(path, text)]).map((finding) => finding.message);
}

describe('tidy', () => {
  const cases: [string, string, string, RegExp | undefined][] = [
    [
      'agent imports manager',
      'agent/agent.ts',
      "import { x } from '#manager/state/store/types';",
      /may not import manager\/state\/store/,
    ],
    [
      'scheduler imports orchestrator',
      'manager/tasks/scheduler/a.ts',
      "import { x } from '#manager/tasks/orchestrator/x';",
      /may not import/,
    ],
    [
      'manager folder imports a lower group',
      'manager/data/volumes/a.ts',
      "import { x } from '#manager/tasks/scheduler/x';",
      undefined,
    ],
    [
      'manager folder imports a higher group',
      'manager/state/places/a.ts',
      "import { x } from '#manager/tasks/scheduler/x';",
      /places may not import manager\/tasks\/scheduler/,
    ],
    [
      'manager folder without a row imports another',
      'manager/health/new/a.ts',
      "import { x } from '#manager/state/store/types';",
      /new may not import/,
    ],
    [
      'part imports an inner file of the store',
      'manager/control/a.ts',
      "import { x } from '#manager/state/store/table';",
      /is private to manager\/state\/store/,
    ],
    [
      'agent imports containerd',
      'agent/task/a.ts',
      "import { x } from '#machine/containerd/containerd';",
      /is private to machine\/containerd/,
    ],
    [
      'agent imports the containerd client',
      'agent/task/a.ts',
      "import { x } from '#machine/containerd-client/connection';",
      /is private to machine\/containerd-client/,
    ],
    [
      'machine folder imports a lower one',
      'machine/containers/a.ts',
      "import { x } from '../network/names.ts';",
      undefined,
    ],
    [
      'machine folder imports a type of a higher one',
      'machine/network/a.ts',
      "import type { X } from '../containers/health.ts';",
      /machine\/network may not import machine\/containers/,
    ],
    [
      'machine folder imports one of its row',
      'machine/logs/a.ts',
      "import { x } from '#machine/volumes/volumes';",
      /machine\/logs may not import machine\/volumes/,
    ],
    [
      'machine folder imports the whole machine',
      'machine/builds/a.ts',
      "import type { X } from '../core.ts';",
      /may not import machine$/,
    ],
    [
      'machine folder without a row imports another',
      'machine/new/a.ts',
      "import { x } from '../images/types.ts';",
      /machine\/new may not import machine\/images/,
    ],
    [
      'machine folder imports one without a row',
      'machine/builds/a.ts',
      "import { x } from '../new/a.ts';",
      /may not import machine\/new/,
    ],
    [
      'part imports the store types',
      'manager/control/a.ts',
      "import { x } from '#manager/state/store/types';",
      undefined,
    ],
    [
      'core imports node',
      'manager/state/raft/consensus/a.ts',
      "import { x } from 'node:fs';",
      /may not import node:fs/,
    ],
    [
      'core imports lib/clock',
      'manager/state/raft/consensus/a.ts',
      "import { x } from '#lib/clock';",
      /raft core/,
    ],
    [
      'cli imports the agent',
      'services/cli/a.ts',
      "import { x } from '#agent/agent';",
      /may not import agent/,
    ],
    [
      'relative import leaves the area',
      'manager/control/a.ts',
      "import { x } from '../../lib/clock.ts';",
      /starts with #/,
    ],
    [
      'product code imports test support',
      'manager/control/a.ts',
      "import { x } from './testing/fixture.ts';",
      /test support/,
    ],
    [
      'test support imports test support',
      'manager/control/testing/a.ts',
      "import { x } from '#manager/state/store/testing/test-store';",
      undefined,
    ],
    ['wall clock', 'manager/control/a.ts', 'const now = Date.now();', /Clock/],
    ['timer', 'agent/agent.ts', 'setTimeout(f, 1);', /Clock/],
    ['barrel', 'agent/a.ts', "export * from './b.ts';", /name what is exported/],
    ['exponential pattern', 'agent/a.ts', 'const p = /^(?:-*[a-z]+)*$/;', /exponential/],
    ['quadratic pattern', 'manager/a.ts', 'const p = /=+$/;', /quadratic/],
    ['quadratic pattern on text of this node', 'agent/a.ts', 'const p = /=+$/;', undefined],
    ['linear pattern', 'manager/a.ts', 'const p = /^[a-z](?:[-a-z]*[a-z])?$/;', undefined],
    ['index file', 'lib/index.ts', '', /no index files/],
  ];
  for (const [name, path, line, expected] of cases) {
    test(`rules: ${name} → ${expected === undefined ? 'allowed' : 'found'}`, () => {
      const found = messages(path, `${head}${line}\n`);
      if (expected === undefined) assert.deepEqual(found, []);
      else assert.match(found.join('\n'), expected);
    });
  }

  test('sizes: a file without a head comment, too long or too wide → found', () => {
    assert.match(messages('lib/a.ts', 'const a = 1;\n').join(), /what the file is for/);
    assert.match(messages('lib/a.ts', head + 'x;\n'.repeat(600)).join(), /at most 500/);
    assert.match(messages('lib/a.ts', `${head}${'x'.repeat(101)}\n`).join(), /at most 100/);
  });
});

test('tidy: the agent loads node:fs, directly or through other files → a finding; only types → none', () => {
  const helpers = [
    makeSource('lib/a.ts', `${head}import { b } from './b.ts';`),
    makeSource('lib/b.ts', `${head}import { rm } from 'node:fs/promises';`),
  ];
  const found = (text: string): string =>
    tidy([makeSource('agent/agent.ts', head + text), ...helpers])
      .map(({ message }) => message)
      .join();
  assert.match(found("import { spawn } from 'node:child_process';"), /loads node:child_process:/);
  assert.match(found("import { a } from '#lib/a';"), /^loads lib.a.ts → lib.b.ts → node:fs/);
  assert.equal(found("import type { A } from '#lib/a';"), '');
});

test('tidy: daemon code imports node:child_process → a finding; lib/process or only types → none', () => {
  const found = (path: string, what = '{ spawn }'): string =>
    tidy([makeSource(path, `${head}import ${what} from 'node:child_process';`)])
      .map(({ message }) => message)
      .join();
  for (const path of ['lib/files/a.ts', 'machine/edge/a.ts', 'services/daemon/a.ts']) {
    assert.equal(found(path), 'start programs with lib/process');
  }
  assert.equal(found('lib/process/start.ts'), '');
  assert.equal(found('machine/edge/a.ts', 'type { ChildProcess }'), '');
});

test('tidy: files import each other, if only for a type → a finding; a diamond → none', () => {
  const found = (last: string): string =>
    tidy([
      makeSource('lib/a.ts', `${head}import { b } from './b.ts';\nimport { c } from './c.ts';`),
      makeSource('lib/b.ts', `${head}import { c } from './c.ts';`),
      makeSource('lib/c.ts', head + last),
    ])
      .map(({ message }) => message)
      .join();
  assert.match(found("import type { B } from './b.ts';"), /cycle: lib.b.ts → lib.c.ts → lib.b.ts$/);
  assert.equal(found(''), '');
});

test('tidy: a decision by the words of a sentence → refused outside the reader of older ones', () => {
  for (const code of [
    'status?.err.endsWith(note)',
    "(Status.Err ?? '').startsWith('waiting')",
    "/^waiting/.exec(\n  status?.err ?? '',\n)",
    'sentence.test(lack)',
    "messageOf(error).includes('out of sequence')",
    "error.message === 'page not found'",
  ]) {
    assert.match(
      messages('manager/health/explain/a.ts', head + code).join(),
      /decide by a code/,
      code,
    );
    assert.deepEqual(messages('model/reasons/legacy.ts', head + code), []);
  }
  assert.deepEqual(
    messages('manager/health/explain/a.ts', `${head}err === '' || reason === 'full'`),
    [],
  );
});

test('layers: any two folders that have layers → at most one may import the other', () => {
  const areas = [...new Set(readSources(root).map(({ path }) => areaOf(path)))].filter((area) =>
    /^(model|manager|machine|services)/.test(area),
  );
  const mutual = areas.flatMap((a) =>
    areas.filter((b) => a < b && mayImport(a, b) && mayImport(b, a)).map((b) => `${a} ⇄ ${b}`),
  );
  assert.deepEqual(mutual, ['services/daemon/api ⇄ services/shared/api-types']);
});

test('layers: an import between folders → allowed only downwards, and only with a row', () => {
  const cases: readonly (readonly [from: string, to: string, isAllowed: boolean])[] = [
    ['model/volumes', 'model/base', true],
    ['model/settings/types', 'model/edge', false],
    ['model/volumes', 'model/edge', false],
    ['model/new', 'model/base', false],
    ['model/checks', 'model/new', false],
    ['model/checks', 'manager/model', false],
    ['manager/state/store', 'manager/model/rehearsal', true],
    ['manager/state/raft', 'manager/model', false],
    ['services/shared/client', 'services/workflows/deploy', false],
    ['services/workflows/upkeep', 'services/workflows/drain', true],
    ['services/workflows/upkeep', 'services/cli/terminal', false],
    ['services/workflows/new', 'services/workflows/deploy', false],
    ['services/daemon/git', 'services/daemon/api/routes', true],
    ['services/daemon/api/routes', 'services/daemon/node', false],
    ['services/daemon', 'services/cli', false],
    ['services/daemon/takeover', 'services/takeover', false],
    ['services/cli/commands', 'services/workflows/deploy', true],
    ['services/cli/doctor', 'services/daemon/node', false],
    ['services/cli/commands', 'services/takeover/move', false],
    ['services/new', 'lib', false],
  ];
  for (const [from, to, isAllowed] of cases) {
    const found = messages(`${from}/a.ts`, `${head}import type { B } from '#${to}/b';\n`);
    assert.equal(found.length === 0, isAllowed, `${from} imports ${to}: ${found}`);
  }
});

test('tidy: only the manager needs a file of the model → a finding; the agent too, indirectly → none', () => {
  const found = (agentImports: string): string =>
    tidy([
      makeSource('model/base/a.ts', head),
      makeSource('model/node/b.ts', `${head}import { a } from '../base/a.ts';`),
      makeSource('manager/c.ts', `${head}import { a } from '#model/base/a';`),
      makeSource('agent/d.ts', head + agentImports),
      makeSource('agent/d.test.ts', "import { a } from '#model/base/a';"),
    ])
      .map(({ path, message }) => `${path}: ${message}`)
      .join();
  assert.match(found(''), /^model.base.a.ts: only the manager uses this[^,]*$/);
  assert.equal(found("import { b } from '#model/node/b';"), '');
});
