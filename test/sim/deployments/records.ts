/** Checks what the managers keep of deployments against what has run. */

import assert from 'node:assert/strict';
import { versionsOfTasks } from '#manager/state/history/deployments';
import { deployments } from '#manager/state/history/records';
import { serviceIdOf, serviceRevisions } from '#manager/state/history/storage';
import type { ReadTx } from '#manager/state/store/types';
import { stack } from './files.ts';
import { replicasOf, type Scene } from './scene.ts';

export function lastNumber(view: ReadTx): number {
  return Math.max(0, ...deployments.all(view).map(({ number }) => number));
}

/**
 * Each task runs what its deployment ran. `scenes` has the result of each that succeeded, and
 * `started` the tasks that the newest one has started, unless that was a rollback.
 */
export function checkVersions(
  view: ReadTx,
  now: Scene,
  scenes: ReadonlyMap<number, { readonly scene: Scene }>,
  started: readonly string[],
): void {
  const versions = versionsOfTasks(view, stack);
  for (const { taskId, service, slot, image, mounts } of now.replicas) {
    const number = versions[taskId] ?? 0;
    const claim = `${service}.${slot} is said to run deployment ${number}`;
    assert.ok(number > 0, claim);
    if (started.includes(taskId)) assert.equal(number, lastNumber(view), claim);
    const scene = scenes.get(number)?.scene;
    if (scene === undefined) continue;
    const [model] = replicasOf(scene, service);
    assert.deepEqual([image, mounts], [model?.image, model?.mounts], claim);
  }
}

/** `pruned` has the number of the deployment that ran when each service went, by its id. */
export function checkRevisions(view: ReadTx, pruned: ReadonlyMap<string, number>): void {
  const numbers = deployments.all(view).map(({ number }) => number);
  const kept = serviceRevisions
    .resources(view)
    .map(serviceIdOf)
    .filter((id) => !view.service.get(id));
  const needed = [...pruned].filter(([, number]) => numbers.includes(number)).map(([id]) => id);
  assert.deepEqual(
    new Set(kept),
    new Set(needed),
    'revisions stay as long as the record of their removal',
  );
}
