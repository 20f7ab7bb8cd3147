import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('a manager without a vote → pending in node ls, and node promote says that it waits', async () => {
  const node = {
    ...{ ID: 'n', Version: { Index: 1 }, Description: { Hostname: 'm2' } },
    ...{ Spec: { Role: 'manager', Availability: 'active' }, Status: { State: 'ready' } },
  };
  const answers = {
    'GET /nodes/m2': { body: node },
    'GET /nodes': { body: [node] },
    'GET /info': { body: { Swarm: { NodeID: 'other' } } },
  };
  assert.match((await shoal(['node', 'promote', 'm2'], { answers })).out, /m2 waits to become/);
  assert.match((await shoal(['node', 'ls'], { answers })).out, /m2 +Ready +Active +Pending/);
});
