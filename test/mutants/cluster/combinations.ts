/** Bugs that show only when settings of different features meet. */
import type { Mutant } from '../mutant.ts';

const by = 'combinations';

export const mutants: readonly Mutant[] = [
  {
    ...{
      by,
      path: 'manager/tasks/scheduler/outgoing.ts',
      tests: 'manager/tasks/scheduler/outgoing',
    },
    name: 'a start-first update of a service with a volume never ends',
    search: 'nodes.setTask(old, true)',
    replace: 'nodes.setTask({ ...old, desiredState: TaskState.SHUTDOWN })',
    also: [
      {
        path: 'manager/tasks/scheduler/outgoing.ts',
        search: 'import type { Task }',
        replace: 'import { type Task, TaskState }',
      },
    ],
  },
  {
    ...{ by, path: 'manager/health/problems/drains.ts', tests: 'manager/health/problems/drains' },
    name: 'a drain that cannot finish is not listed',
    search: 'if (obstacle === undefined) return [];',
    replace: 'return [];',
  },
  {
    ...{
      by,
      path: 'manager/tasks/scheduler/plan.ts',
      tests: 'manager/tasks/scheduler/volumes/together',
    },
    name: 'replicas that must stay together are spread',
    search: 'hasData && staysTogether(spec)',
    replace: 'false',
  },
  {
    ...{
      by,
      path: 'manager/state/places/homes.ts',
      tests: 'manager/tasks/scheduler/volumes/folder',
    },
    name: 'an update moves a replica away from its bind mount',
    search: 'folderOf(view, task, dockerNodeId)',
    replace: 'undefined',
  },
  {
    ...{
      by,
      path: 'manager/tasks/scheduler/volumes/folder-plan.ts',
      tests: 'manager/tasks/scheduler/volumes/folder',
    },
    name: 'a replica does not wait for the node of its folder',
    search: 'folder?.hasData !== true || homes.mayMove(task)',
    replace: 'folder?.hasData !== true || homes !== undefined',
  },
  {
    ...{
      by,
      path: 'manager/tasks/scheduler/plan.ts',
      tests: 'manager/tasks/scheduler/volumes/removed',
    },
    name: 'a renamed service starts while the old one still writes',
    search: 'removedWriters(task)',
    replace: 'undefined',
  },
  {
    ...{ by, path: 'agent/task/executor/executor.ts', tests: 'agent/worker/routed' },
    name: 'a program that opens its port and dies replaces the old one',
    search: 'starting.probationMs === 0',
    replace: 'true',
  },
];
