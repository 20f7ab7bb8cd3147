/** Bugs in copies of stacks and in drills. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';

export const mutants: readonly Mutant[] = [
  {
    ...{
      by,
      needs: ['copies', 'deploy in or beside a copy'],
      path: 'manager/data/copies/removal.ts',
    },
    name: 'a copy of a stack is removed by the prefix of its names',
    search: '.filter((object) => object.copyId === copyId)',
    replace: '.filter(({ spec }) => spec?.annotations?.name.startsWith(stack))',
    also: [
      {
        path: 'manager/data/copies/removal.ts',
        search: '{ id: copyId }: StackCopy',
        replace: '{ stack }: StackCopy',
      },
    ],
  },
  {
    ...{ by, needs: ['copies', 'run a drill'], path: 'manager/data/copies/drills.ts' },
    name: 'a drill begins before the copy of the last one is gone',
    search: 'job === undefined || earlier.length > 0',
    replace: 'job === undefined',
  },
];
