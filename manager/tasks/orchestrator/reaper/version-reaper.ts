/**
 * Deletes replaced versions of secrets and configs that nothing uses any more. One that has just
 * become unused is kept for a while, because a client that removes a stack deletes it itself.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { serviceRevisions } from '#manager/state/history/storage';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { ReadTx } from '#manager/state/store/types';
import { carriedPathLabel } from '#model/files/carried';
import { replacedName, versionNumber } from '#model/secrets/data-version';
import { hasVariables } from '#model/secrets/decrypted';
import type { Secret, TaskSpec } from '#proto/gen/swarm';
import { carriedVersionsKept, unusedVersionPeriodMs } from '../limits.ts';
import { hasEnded } from '../task.ts';

const tables = ['secret', 'config'] as const;

function dataIdsOf(task: TaskSpec | undefined): string[] {
  const { secrets = [], configs = [], privileges } = task?.container ?? {};
  return [
    ...secrets.map(({ secretId }) => secretId),
    ...configs.map(({ configId }) => configId),
    privileges?.credentialSpec?.config ?? '',
  ];
}

/** The newest versions of carried files stay for `stack rollback`, as long as the stack has them. */
function keptCarriedVersions(view: ReadTx): string[] {
  const numberOf = ({ spec }: Secret): number => versionNumber(spec?.annotations?.name ?? '');
  const carried = view.secret
    .all()
    .filter(({ spec }) => spec?.annotations?.labels[carriedPathLabel] !== undefined);
  return [...Map.groupBy(carried, replacedName)]
    .filter(([name]) => name !== undefined && view.secret.where('name', name).length > 0)
    .flatMap(([, all]) =>
      all.toSorted((a, b) => numberOf(b) - numberOf(a)).slice(0, carriedVersionsKept),
    )
    .map(({ id }) => id);
}

function usedByRevisions(view: ReadTx, secrets: readonly Secret[]): string[] {
  if (secrets.length === 0) return [];
  const ids = new Set(serviceRevisions.all(view).flatMap(({ spec }) => dataIdsOf(spec?.task)));
  return secrets.map(({ id }) => id).filter((id) => ids.has(id));
}

/**
 * Returns the ids of replaced versions that no service has in its spec or could roll back to, and
 * no task needs. The secrets with a service's decrypted variables are part of its spec: they stay as
 * long as a revision has them, and no longer.
 */
export function unusedVersions(view: ReadTx): readonly string[] {
  const versions = tables.flatMap((table) =>
    view[table].all().filter((object) => replacedName(object) !== undefined),
  );
  const variables = view.secret.all().filter(({ spec }) => hasVariables(spec?.annotations?.labels));
  const candidates = new Set([...versions, ...variables].map(({ id }) => id));
  if (candidates.size === 0) return [];
  const used = new Set([...keptCarriedVersions(view), ...usedByRevisions(view, variables)]);
  const use = (spec: TaskSpec | undefined): void => {
    for (const id of dataIdsOf(spec)) used.add(id);
  };
  for (const { spec, previousSpec, earlierRevision } of view.service.all()) {
    use(spec?.task);
    use(previousSpec?.task);
    use(earlierRevision?.spec?.task);
  }
  for (const task of view.task.all()) if (!hasEnded(task)) use(task.spec);
  return [...candidates].filter((id) => !used.has(id));
}

export class VersionReaper extends ReconcileLoop {
  readonly #deps: RandomLoopDeps;
  /** The versions that were unused at the last check. */
  #unused: ReadonlySet<string> = new Set();

  constructor(deps: RandomLoopDeps) {
    super({ ...deps, round: (signal) => this.#round(signal) });
    this.#deps = deps;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.#deps;
    const unused = unusedVersions(store.view);
    const due = unused.filter((id) => this.#unused.has(id));
    if (due.length > 0 && !signal.aborted) {
      await store.update((tx) => {
        const stillUnused = new Set(unusedVersions(tx));
        for (const id of due.filter((each) => stillUnused.has(each))) {
          tx.remove(tx.secret.get(id) === undefined ? 'config' : 'secret', id);
        }
      });
    }
    this.#unused = new Set(unused);
    return clock.now() + unusedVersionPeriodMs;
  }
}
