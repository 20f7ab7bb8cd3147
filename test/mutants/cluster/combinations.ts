/** Bugs that show only when settings of different features meet. */
import type { Mutant } from '../mutant.ts';

const by = 'combinations';

export const mutants: readonly Mutant[] = [
  {
    ...{ by, path: 'manager/scheduler/outgoing.ts', tests: 'manager/scheduler/outgoing' },
    name: 'a start-first update of a service with a volume never ends',
    search: 'nodes.setTask(old, true)',
    replace: 'nodes.setTask({ ...old, desiredState: TaskState.SHUTDOWN })',
    also: [
      {
        path: 'manager/scheduler/outgoing.ts',
        search: 'import type { Task }',
        replace: 'import { type Task, TaskState }',
      },
    ],
  },
  {
    ...{ by, path: 'manager/problems/drains.ts', tests: 'manager/problems/drains' },
    name: 'a drain that cannot finish is not listed',
    search: 'if (obstacle === undefined) return [];',
    replace: 'return [];',
  },
];
