/** The steps of `shoal cluster restore` that follow the restore of the state. */
import { ShoalError } from '#lib/errors';
import { withoutEffect } from '#lib/rpc/leader-client';
import { refuseLateMachines, replaceNodes, withMachines } from '#manager/data/rebuild/machines';
import { finish, startTasks, withLoadExec, withLoaded } from '#manager/data/rebuild/phases';
import { beginRecoveries, withOutcomes, withoutVolumes } from '#manager/data/rebuild/recover';
import { planRetry, withRetried } from '#manager/data/rebuild/retry';
import { statusOfRebuild } from '#manager/data/rebuild/status';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import { ownMachine, putRebuild, rebuildIn } from '#model/rebuild/record';
import { openOperations } from '#model/volumes/operations';
import {
  type AdvanceRebuildRequest,
  type Rebuild,
  RebuildPhase,
  type RebuildStatus,
  type RebuildVolume,
  AdvanceRebuildRequestStep as Step,
} from '#proto/gen/swarm';
import { dropNode } from '../node/removal.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { statusOf } from '../volumes/status.ts';
import { requireKeeper } from './keeper.ts';

const { RESTORING, STARTING } = RebuildPhase;
const afterStart: readonly Step[] = [Step.LOAD, Step.LOADED, Step.FINISH];

function requireRebuild(view: ReadTx): Rebuild {
  const rebuild = rebuildIn(view);
  if (rebuild !== undefined) return rebuild;
  throw new ShoalError('not_found', 'no rebuild from a backup target has made this swarm');
}

function start(tx: WriteTx, rebuild: Rebuild, allowsEmpty: boolean, nowMs: number): Rebuild {
  const started = startTasks(tx, rebuild, allowsEmpty);
  for (const node of rebuild.nodes.flatMap(({ id }) => tx.node.get(id) ?? []).filter(isLost))
    dropNode(tx, node, nowMs);
  return started;
}

/** Forgets the machines that have not joined or were removed, so that the user can name others. */
function replanned(view: ReadTx, rebuild: Rebuild, machines: Record<string, string>): Rebuild {
  const nodes = rebuild.nodes.map((node) => {
    if (view.node.get(node.successorId) !== undefined) return node;
    return { ...node, successorId: '', machine: node.machine === ownMachine ? ownMachine : '' };
  });
  return withMachines(withOutcomes(view, { ...rebuild, nodes }), machines);
}

/** A repeated command begins with the step PLAN, whose result the user sees before anything goes on. */
async function retriedFor(
  deps: ControlDeps,
  { step, skippedVolumes }: AdvanceRebuildRequest,
  signal: AbortSignal,
): Promise<readonly RebuildVolume[]> {
  const { view } = deps.store;
  const stored = requireRebuild(view);
  if (step !== Step.PLAN || stored.phase !== RESTORING) return [];
  const rebuild = withoutVolumes(withOutcomes(view, stored), skippedVolumes);
  return planRetry(view, rebuild, () => requireKeeper(deps).repositories, signal);
}

/** A step whose phase is over changes nothing, so that a repeated command can make all steps again. */
function advance(
  { clock, random }: ControlDeps,
  tx: WriteTx,
  request: AdvanceRebuildRequest,
  retried: readonly RebuildVolume[],
): Rebuild {
  const { step, machines, name, skippedVolumes, allowsEmpty } = request;
  const [rebuild, nowMs] = [requireRebuild(tx), clock.now()];
  const isRestoring = rebuild.phase === RESTORING;
  if (isRestoring && afterStart.includes(step)) {
    throw new ShoalError('failed_precondition', 'the tasks of the rebuild have not started yet');
  }
  switch (step) {
    case Step.PLAN:
      if (!isRestoring) refuseLateMachines(rebuild, machines);
      return withoutVolumes(
        isRestoring ? withRetried(tx, replanned(tx, rebuild, machines), retried) : rebuild,
        skippedVolumes,
      );
    case Step.REPLACE:
      return isRestoring ? replaceNodes(tx, rebuild, machines) : rebuild;
    case Step.IMAGE:
      return rebuild;
    case Step.RECOVER:
      return isRestoring ? beginRecoveries(tx, rebuild, { nowMs, random }) : rebuild;
    case Step.START:
      return isRestoring ? start(tx, rebuild, allowsEmpty, nowMs) : rebuild;
    case Step.LOAD:
      return withLoadExec(rebuild, request);
    case Step.LOADED:
      return withLoaded(rebuild, name);
    case Step.FINISH:
      return rebuild.phase === STARTING ? finish(tx, rebuild, nowMs) : rebuild;
  }
}

export function rebuildHandlers(
  deps: ControlDeps,
): Pick<ControlHandlers, 'getRebuild' | 'advanceRebuild'> {
  const { store } = deps;
  const status = (): RebuildStatus => {
    const { view } = store;
    const rebuild = requireRebuild(view);
    const operations = rebuild.phase === RESTORING ? openOperations(view) : [];
    const shown = operations.map((operation) => statusOf(deps, operation));
    return { ...statusOfRebuild(view, rebuild), operations: shown };
  };
  return {
    getRebuild: async () => status(),
    advanceRebuild: async (request, { signal }) => {
      if (request.step === Step.IMAGE) {
        requireRebuild(store.view);
        const images = deps.imageBackups?.();
        if (images === undefined)
          throw withoutEffect(new ShoalError('unavailable', 'the leader is not ready: try again'));
        await images.restore(request.name, signal);
      }
      const retried = await retriedFor(deps, request, signal);
      await store.update((tx) => putRebuild(tx, advance(deps, tx, request, retried)));
      return status();
    },
  };
}
