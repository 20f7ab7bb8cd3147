/** Bugs that make a rollback or scaling do harm, or let requests fail during planned work. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    name: 'rollouts: a revision that has failed counts as one that has worked',
    needs: ['rollouts'],
    path: 'model/updates/outcome.ts',
    search: 'return outcome === WORKED;',
    replace: 'return outcome === WORKED || outcome === FAILED;',
  },
  {
    by: 'cluster',
    name: 'rollouts: scaling resumes a paused update',
    needs: ['rollouts'],
    path: 'manager/control/service/scaling.ts',
    search: '...scaledLike(scaled.spec, service) };',
    replace: '...scaledLike(scaled.spec, service), updateStatus: undefined };',
  },
];
