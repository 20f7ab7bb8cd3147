/** Restores a swarm from a backup target: as it was, or held back for a rebuild. */
import { type RebuildVolume, RebuildVolumeOutcome } from '#proto/gen/swarm';
import type { TargetRestored, TargetRestoreRequest } from '#services/daemon/api/target-restore';
import type { SavedState } from './backup.ts';
import { planRebuild, stepsAfter } from './rebuild-state.ts';
import { fetchState, type TargetStateDeps, warningsOf } from './target-state.ts';

/** `restore` makes this node the manager of the state, and returns its id. */
export async function restoreFromTarget(
  request: TargetRestoreRequest,
  restore: (backup: SavedState) => Promise<string>,
  deps: TargetStateDeps,
  signal: AbortSignal,
): Promise<TargetRestored> {
  const fetched = await fetchState(request, deps, signal);
  const [{ snapshot, head }, { url, rebuild: options }] = [fetched, request];
  if (options === undefined) {
    const { state } = fetched;
    const [warnings, nextSteps] = [warningsOf(state, url), stepsAfter(state)];
    return { snapshot, warnings, nextSteps, nodeId: await restore({ head, state }) };
  }
  const { state, plan, warnings } = await planRebuild(fetched, request, options, deps, signal);
  const { isDryRun, isRehearsal, allowsEmpty, allowsOlder } = options;
  const needsConsent = ({ outcome, passedOver }: RebuildVolume): boolean =>
    (outcome === RebuildVolumeOutcome.LOST && !allowsEmpty) ||
    (passedOver.length > 0 && !allowsOlder && !isRehearsal);
  const isOnlyPlan = isDryRun || plan.rebuild?.volumes.some(needsConsent);
  const nodeId = isOnlyPlan ? '' : await restore({ head, state });
  return { snapshot, plan, nodeId, warnings: [...warningsOf(state, url), ...warnings] };
}
