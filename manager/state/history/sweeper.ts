/**
 * Removes the history of services that are gone. The control API does so with the service, but a
 * deployment keeps it as long as its record, and a leader of an older version leaves it behind.
 */

import { LeaderLoop, type LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx } from '#manager/state/store/types';
import type { Resource } from '#proto/gen/swarm';
import { deployments } from './records.ts';
import { serviceIdOf, serviceRevisions } from './storage.ts';

function releasesHistory({ table, kind, object }: Change): boolean {
  if (table !== 'resource' || kind !== 'remove' || object.kind !== deployments.kind) return false;
  return Object.keys(deployments.of(object).removed).length > 0;
}

function orphansIn(view: ReadTx): Resource[] {
  const kept = new Set(deployments.all(view).flatMap(({ removed }) => Object.keys(removed)));
  return serviceRevisions.resources(view).filter((resource) => {
    const id = serviceIdOf(resource);
    return view.service.get(id) === undefined && !kept.has(id);
  });
}

export function createHistorySweeper(deps: LeaderLoopDeps): LeaderLoop {
  /** Undefined until they were looked for. */
  let orphans: Resource[] | undefined;
  return new LeaderLoop(
    {
      follow: ({ changes }) => {
        if (!changes.some(releasesHistory)) return false;
        orphans = undefined;
        return true;
      },
      collect: () => {
        orphans ??= orphansIn(deps.store.view);
      },
      get hasWork(): boolean {
        return orphans !== undefined && orphans.length > 0;
      },
      fill: (tx, changesMax) => {
        for (const { id } of orphans?.splice(0, changesMax) ?? []) tx.remove('resource', id);
      },
      failed: () => {
        orphans = undefined;
      },
    },
    deps,
  );
}
