/**
 * Removes the history of services that are gone. The control API does so with the service, but a
 * leader of an older version leaves it behind.
 */
import { LeaderLoop, type LeaderLoopDeps } from '#manager/loop/leader-loop';
import type { Resource } from '#proto/gen/swarm';
import { serviceIdOf, serviceRevisions } from './storage.ts';

export function createHistorySweeper(deps: LeaderLoopDeps): LeaderLoop {
  /** Undefined until they were looked for. This leader adds none, so once is enough. */
  let orphans: Resource[] | undefined;
  return new LeaderLoop(
    {
      follow: () => false,
      collect: () => {
        const { view } = deps.store;
        orphans ??= serviceRevisions
          .resources(view)
          .filter((resource) => view.service.get(serviceIdOf(resource)) === undefined);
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
