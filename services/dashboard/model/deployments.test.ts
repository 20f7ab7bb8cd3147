import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PastDeploymentJson } from '#services/shared/api-types/stacks';
import { deploymentHealth, describing, lastFailure, latest, withId } from './deployments.ts';

function row(fields: Partial<PastDeploymentJson>): PastDeploymentJson {
  const absent = { Deployment: undefined, CreatedAt: undefined, Actor: '', Restored: undefined };
  return { ...absent, Cause: 'deploy', Services: [], Removed: [], ...fields };
}

const old = row({});
const good = row({ ID: 'a', State: 'succeeded', Warnings: [], Commit: '1', Message: 'Open' });
const failed = row({ ID: 'b', State: 'failed', Warnings: [] });
const undone = row({ ID: 'b', Cause: 'rollback', Commit: '1', Message: 'Undo' });
const cancelled = row({ ID: 'c', State: 'failed', Ending: 'cancelled', Warnings: [] });
const waiting = row({ ID: 'd', State: 'running', Phase: 'awaiting-image' });
const byHand = row({ ID: 'e', State: 'failed' });
const all = [old, good, failed, undone, cancelled, waiting, byHand];

test('deploymentHealth: a phase or an ending → its name, and red only for a failure', () => {
  const cancelling = row({ State: 'running', Ending: 'cancelled' });
  assert.deepEqual([failed, cancelled, waiting, cancelling].map(deploymentHealth), [
    { label: 'Failed', tone: 'bad' },
    { label: 'Cancelled', tone: 'idle' },
    { label: 'Awaiting image', tone: 'busy' },
    { label: 'Cancelling', tone: 'busy' },
  ]);
});

test('withId: the link of a problem → the last failed push, with its rollback', () => {
  assert.deepEqual(withId(all, lastFailure), [failed, undone]);
  assert.deepEqual(withId([old, good], lastFailure), []);
});

test('latest: a history → what is under way, the last with its cause, and the named one', () => {
  assert.deepEqual(latest(all, 'c'), [cancelled, waiting, byHand]);
  assert.deepEqual(latest(all.slice(0, 4), undefined), [failed, undone]);
  assert.deepEqual(latest([row({}), old], undefined), [old]);
});

test('describing: a commit that a rollback has restored → its push', () => {
  assert.equal(describing(all, '1'), good);
});
