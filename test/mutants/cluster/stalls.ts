/** Bugs with disks that hang. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'cluster',
    needs: ['hung disk'],
    name: 'a disk that hangs is no condition',
    path: 'machine/conditions/disk-watch.ts',
    search: '++this.#hangingRounds === stalledRounds',
    replace: 'false',
  },
];
