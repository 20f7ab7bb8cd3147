/** Restores a swarm from a backup target: as it was, or held back for a rebuild. */
import { RebuildVolumeOutcome } from '#proto/gen/swarm';
import type { TargetRestored, TargetRestoreRequest } from '#services/api/target-restore';
import type { Backup } from './backup-file.ts';
import { planRebuild, stepsAfter } from './rebuild-state.ts';
import { fetchState, type TargetStateDeps, warningsOf } from './target-state.ts';

/** `restore` makes this node the manager of the state, and returns its id. */
export async function restoreFromTarget(
  request: TargetRestoreRequest,
  restore: (backup: Backup) => Promise<string>,
  deps: TargetStateDeps,
  signal: AbortSignal,
): Promise<TargetRestored> {
  const fetched = await fetchState(request, deps, signal);
  const [{ snapshot, head }, { url, rebuild: options }] = [fetched, request];
  if (options === undefined) {
    const { state } = fetched;
    const [warnings, nextSteps] = [warningsOf(state, url), await stepsAfter(state)];
    return { snapshot, warnings, nextSteps, nodeId: await restore({ head, state }) };
  }
  const { state, plan, warnings } = await planRebuild(fetched, request, options, deps, signal);
  const losesData = plan.rebuild?.volumes.some(
    ({ outcome }) => outcome === RebuildVolumeOutcome.LOST,
  );
  const isOnlyPlan = options.isDryRun || (losesData && !options.allowsEmpty);
  const nodeId = isOnlyPlan ? '' : await restore({ head, state });
  return { snapshot, plan, nodeId, warnings: [...warningsOf(state, url), ...warnings] };
}
