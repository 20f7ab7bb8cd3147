/** Chooses the task for the logs or the terminal. The choice is part of the address. */
import type { VNode } from 'preact';
import { isUp, phaseOf, runningOf, sortTasks, stateText, taskName } from '../../model/tasks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import type { OfService } from '../parts/status.tsx';

/** The table of tasks has a filter, and links for the others. */
const optionsMax = 100;

export interface OfTask extends OfService {
  /** Empty if the user has not chosen one. */
  readonly taskId: string;
}

export function TaskSelect({
  service,
  taskId,
  tab,
}: OfTask & { readonly tab: 'logs' | 'terminal' }): VNode {
  const { cluster } = useLive();
  const tasks = sortTasks(
    cluster,
    runningOf(cluster, cluster.tasksByService.get(service.ID)),
  ).slice(0, optionsMax);
  const chosen = cluster.rows.task.get(taskId);
  if (chosen !== undefined && !tasks.includes(chosen)) tasks.push(chosen);
  return (
    <select
      aria-label="Task"
      value={taskId}
      onChange={(event) =>
        location.replace(href('services', service.Name, tab, event.currentTarget.value))
      }
    >
      <option value="">{tab === 'logs' ? 'All tasks' : 'Any running task'}</option>
      {tasks.map((task) => {
        const phase = phaseOf(cluster, task);
        return (
          <option key={task.ID} value={task.ID}>
            {taskName(cluster, task)} on {cluster.nameOf('node', task.NodeID)}
            {!isUp(phase) && ` (${stateText(task, phase)})`}
          </option>
        );
      })}
    </select>
  );
}
