import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ExplanationJson, RevisionJson } from '#services/shared/api-types/history';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const Changes = [{ Field: 'Labels.a', Kind: 'added', New: 'x\u001b[2J\ny' }] as const;
const revisions: RevisionJson[] = [
  {
    Revision: 1,
    Current: false,
    Cause: 'create',
    Image: `web@sha256:${'a'.repeat(64)}`,
    Changes: [],
  },
  {
    Revision: 3,
    Current: true,
    Actor: 'user:ann',
    Cause: 'rollback',
    Restored: 1,
    Image: 'web',
    Changes: Array.from({ length: 10 }, () => Changes[0]),
  },
];
const Nodes = [{ ID: 'n', Name: 'w1', Detail: 'is hdd' }];
const explanation: ExplanationJson = {
  ID: 'id1',
  Name: 'web',
  Summary: '0 of 30 tasks running',
  Problems: [
    {
      Kind: 'placement',
      NeedsAction: true,
      Reason: 'no suitable node',
      TaskCount: 30,
      Tasks: [{ ID: 't', Name: 'web.1', Node: '' }],
      Refusals: [
        { Condition: 'constraint', Reason: 'needs ssd', NodeCount: 1, OnlyCount: 1, Nodes },
      ],
      Hints: [{ Text: 'Look', Command: 'shoal node ls' }],
    },
  ],
};

function run(...words: readonly string[]): Promise<Outcome> {
  return shoal(['service', ...words, 'web'], {
    answers: {
      'GET /services/web': { body: { ID: 'id1' } },
      'GET /shoal/v1/services/web/history': { body: revisions },
      'GET /shoal/v1/services/web/explain': { body: explanation },
      'POST /shoal/v1/services/id1/rollback': { body: { Changes } },
    },
  });
}

test('service history: a digest, many changes, control characters → a short, harmless table', async () => {
  const { out } = await run('history');
  assert.match(out, /web@a{12}\n3 \* +user:ann +rollback to 1 +Labels\.a.*… and 3 more\n$/s);
  assert.ok(!out.includes('\u001b'));
  assert.equal((await run('history', '--no-trunc')).out.trimEnd().split('\n').length, 12);
  assert.equal(
    (await run('history', '--format', '{{.Revision}} {{.Actor}}')).out,
    '1 \n3 user:ann\n',
  );
});

test('service rollback: --dry-run → prints the changes; --keep-replicas without --to → sends nothing', async () => {
  assert.match((await run('rollback', '--to', '1', '--dry-run')).out, /^Labels\.a: .* \(new\)\n$/);
  const { err, seen } = await run('rollback', '--keep-replicas');
  assert.match(err, /need --to REVISION/);
  assert.deepEqual(seen, []);
});

test('service rollback: the revision cannot be read → no rollback without its check', async () => {
  const answers = {
    'GET /services/web': { body: { ID: 'id1' } },
    'GET /shoal/v1/services/id1/history/1': { status: 500, body: { message: 'failed' } },
    'POST /shoal/v1/services/id1/rollback': { body: { Changes } },
  };
  const { code, seen } = await shoal(['service', 'rollback', '-d', '--to', '1', 'web'], {
    answers,
  });
  assert.deepEqual([code, seen.filter(({ request }) => request.startsWith('POST'))], [1, []]);
});

test('service explain: pending tasks → conditions, nodes and commands', async () => {
  assert.deepEqual((await run('explain')).out.split('\n'), [
    'web: 0 of 30 tasks running',
    '',
    'web.1 and 29 more: no suitable node',
    '  needs ssd',
    '    rules out w1 (is hdd)',
    '  What would help:',
    '  - Look:',
    '      shoal node ls',
    '',
  ]);
});
