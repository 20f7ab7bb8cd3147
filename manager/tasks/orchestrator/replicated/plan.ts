/**
 * Plans a replicated service: as many filled slots as it has replicas, each with one active task
 * that has the current spec. The plan depends only on the stored objects and the time.
 */

import { isSideBySide } from '#model/release/release';
import { desiredReplicas } from '#model/scaling/replicas';
import { runEarlierRevision } from '../depends-on/earlier.ts';
import { checkDependencies } from '../depends-on/plan.ts';
import { Draft } from '../draft.ts';
import { awaitEndOfJob, removeTasksOfJob } from '../jobs/former-job.ts';
import type { Plan, PlanInput } from '../plan.ts';
import { abortFailedRelease } from '../release/abort.ts';
import { planCanary } from '../release/plan.ts';
import { keepReplicas, retireDiscarded } from '../release/sides.ts';
import { restartTasks, startPreparedTasks } from '../restart/restart.ts';
import { adoptSpec } from '../update/adopt.ts';
import { useProbations } from '../update/probation.ts';
import { rollOut } from '../update/roll-out.ts';
import { stopFailedUpdate } from '../update/stop-failed.ts';
import { noteNewData } from '../update/way-back.ts';
import { advanceDrains } from './drain.ts';
import { advanceMoves, dropMoves } from './moves.ts';
import { scale } from './scale.ts';

export function planReplicated(info: PlanInput): Plan {
  const draft = new Draft(info, 'by-number');
  useProbations(draft);
  noteNewData(draft);
  removeTasksOfJob(draft);
  checkDependencies(draft);
  awaitEndOfJob(draft);
  if (abortFailedRelease(draft)) return draft.finish();
  retireDiscarded(draft);
  if (isSideBySide(draft.service)) {
    dropMoves(draft);
    planCanary(draft);
    return draft.finish();
  }
  adoptSpec(draft);
  if (draft.service.earlierRevision !== undefined) {
    dropMoves(draft);
    runEarlierRevision(draft, (side) => keepReplicas(side, desiredReplicas(draft.service)));
    return draft.finish();
  }
  advanceDrains(draft);
  const moving = advanceMoves(draft);
  const before = draft.slots().map(({ key }) => key);
  if (draft.waitReason === undefined && stopFailedUpdate(draft, before)) return draft.finish();
  for (const key of before) restartTasks(draft, key, true);
  const keys = scale(draft, desiredReplicas(draft.service) - info.omittedSlots);
  rollOut(
    draft,
    keys.filter(({ slot }) => !moving.includes(slot)),
  );
  // After the update, which may retire the tasks that a held one replaces.
  for (const key of keys) startPreparedTasks(draft, key);
  return draft.finish();
}
