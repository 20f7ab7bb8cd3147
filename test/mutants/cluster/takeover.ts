/** Bugs in the leader's part of a takeover. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'a group returns to Docker while its containers are still stopping',
    needs: ['takeover'],
    path: 'manager/control/takeover/records.ts',
    search: '  return !isLost(view.node.get(task.nodeId));',
    replace:
      '  return view.node.get(task.nodeId) !== undefined && task.desiredState <= TaskState.COMPLETE;',
    by: 'cluster',
  },
];
