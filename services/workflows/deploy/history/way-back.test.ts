import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deploymentsOf } from './deployments.ts';
import type { Past } from './past.ts';
import { soundTarget } from './way-back.ts';

function revision(Revision: number, Outcome: string): object {
  return { Revision, Outcome, State: 'updating', Deployment: { Number: Revision } };
}

test('sound target: an update of deployment 2 is still open → 2 counts only if it has succeeded', () => {
  const services = [
    { name: 'db', revisions: [revision(1, 'worked'), revision(2, 'open')] },
    { name: 'web', revisions: [revision(1, 'worked'), revision(3, 'failed')] },
  ].map((history) => ({ ...history, service: { Spec: {} } })) as unknown as Past['services'];
  const targets = ['succeeded', 'detached'].map((second) => {
    const records = ['succeeded', second, 'failed'].map((State, index) => ({
      Number: index + 1,
      State,
      Removed: [],
    })) as unknown as Past['records'];
    return soundTarget({ services, deployments: deploymentsOf(services, records) }, true);
  });
  assert.deepEqual(targets, [2, 1]);
});
