/** Says how the tasks have ended that an update has replaced. Pure. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import { slotOf } from './convergence.ts';
import type { Observation } from './observe.ts';
import { codeOf } from './reasons.ts';

/**
 * A start-first update may complete while its last old task stops. A command waits this long for it,
 * which covers the default grace period.
 */
export const oldTasksMsMax = 12_000;

export interface OldTasks {
  readonly isStopping: boolean;
  readonly warnings: readonly string[];
}

/** The observation must have the tasks of all specs. */
export function judgeOldTasks({ service, allTasks, nodes }: Observation): OldTasks {
  const sinceMs = Date.parse(service.UpdateStatus?.StartedAt ?? '');
  const old = allTasks.filter(
    ({ DesiredState, UpdatedAt }) =>
      DesiredState === 'shutdown' && Date.parse(UpdatedAt) >= sinceMs,
  );
  const ready = new Set(nodes.filter(({ Status }) => Status.State === 'ready').map(({ ID }) => ID));
  const stopping = old.filter(
    ({ Status, NodeID = '' }) => Status.State === 'running' && ready.has(NodeID),
  );
  const { Name } = service.Spec;
  const warning = (text: string, [first, ...others]: readonly TaskJson[]): string[] => {
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return first ? [`old task ${Name}.${slotOf(service, first)}${more}: ${text}`] : [];
  };
  const late = old.filter((task) => codeOf(task) === 'killed');
  const byError = Map.groupBy(late, ({ Status }) => Status.Err ?? '');
  const killed = [...byError].flatMap(([err, tasks]) => warning(err, tasks));
  const open = `still stopping; "shoal service ps ${Name}" will show a kill at the end of its grace period`;
  return { isStopping: stopping.length > 0, warnings: [...killed, ...warning(open, stopping)] };
}
