/** Bugs with disks that hang. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    needs: ['hung disk'],
    name: 'a disk that hangs is not reported',
    path: 'machine/conditions/disk-watch.ts',
    search: '++this.#hangingRounds === stalledRounds',
    replace: 'false',
  },
];
