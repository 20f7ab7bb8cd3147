/** Bugs that stop or endanger updates while a node is away, or that roll back onto changed data. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    name: 'absences: an update waits for a replica without a place',
    needs: ['absences'],
    path: 'manager/tasks/orchestrator/update/progress.ts',
    search: "if (isVacant(slot)) return { kind: 'done' };",
    replace: '',
  },
  {
    by: 'cluster',
    name: 'absences: a member without a place does not count',
    needs: ['absences'],
    path: 'manager/tasks/orchestrator/update/unready.ts',
    search: '(needsAll || !isVacant(slot))',
    replace: '!isVacant(slot)',
  },
  {
    by: 'cluster',
    name: 'absences: an update goes back onto changed data',
    needs: ['absences'],
    path: 'manager/tasks/orchestrator/update/way-back.ts',
    search: "return wayBack.hasNewData ? 'new data' : 'go back';",
    replace: "return 'go back';",
  },
  {
    by: 'cluster',
    name: 'absences: an update that leaves no task pauses',
    needs: ['absences'],
    path: 'manager/tasks/orchestrator/update/way-back.ts',
    search: "if (wayBack === undefined) return 'stay';",
    replace: "if (wayBack === undefined || monitorMs >= 0) return 'stay';",
  },
];
