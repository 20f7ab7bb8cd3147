/** Bugs in the conditions of nodes: they end before a check has found them gone. */
import type { Mutant } from '../mutant.ts';

const common = { by: 'cluster', needs: ['blocked tunnel'] } as const;

export const mutants: readonly Mutant[] = [
  {
    ...{ ...common, path: 'manager/health/problems/paths.ts' },
    name: 'a new daemon ends the conditions that it has not checked yet',
    search: '[...lacksOf(node.description), ...unconfirmed]',
    replace: 'lacksOf(node.description)',
  },
];
