/** Bugs that let a copy of a stack remove or write what belongs to another stack. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';
const needs = ['copies', 'deploy in or beside a copy'];

export const mutants: readonly Mutant[] = [
  {
    ...{ by, needs, path: 'manager/data/copies/removal.ts' },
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
    ...{ by, needs, path: 'machine/containers/mounts.ts' },
    name: 'a node mounts a volume whichever copy of a stack owns it',
    search: '  requireOwner(mount, volume, copyId);\n',
    replace: '',
  },
];
