import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Api } from '#services/shared/client/api';
import { Run } from './run.ts';

test('the result cannot be stored → the deployment succeeds, with a warning', async () => {
  const notes: string[] = [];
  const post = async (target: string): Promise<void> => {
    if (target.endsWith('/1')) throw new Error('no leader');
  };
  const context = {
    client: () => ({ post }) as unknown as Api,
    print: () => {},
    note: (text: string) => void notes.push(text),
    nowMs: () => 0,
    sleep: async () => {},
    onInterrupt: () => () => {},
  };
  const past = { services: [], removed: [], records: [], unnumbered: [], deployments: [] };
  const run = await Run.begin(context, past, { stack: 's', restored: 0, removed: [], changes: [] });
  assert.equal(await run.carryOut({}, async () => 'done'), 'done');
  assert.match(notes.join(''), /^warning: .* deployment 1 as interrupted.*: no leader\n$/);
});
