/** Bugs in the holds of a takeover. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'a group returns to Docker while its containers are still stopping',
    needs: ['takeover'],
    path: 'manager/control/takeover/records.ts',
    search: '  return node !== undefined && node.status?.state !== NodeStatusState.DOWN;',
    replace: '  return node !== undefined && task.desiredState <= TaskState.COMPLETE;',
    by: 'cluster',
  },
];
