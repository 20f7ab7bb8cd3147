/** Bugs that break a promise about releases. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    name: 'releases: a changed label makes the canary the stable spec',
    needs: ['releases'],
    path: 'manager/control/service/release.ts',
    search: '{ ...previousSpec, replicated } : previousSpec,',
    replace: '{ ...previousSpec, replicated } : before.spec,',
  },
];
