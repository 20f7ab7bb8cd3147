/** Bugs in what follows from a node's broken links. */
import type { Mutant } from '../mutant.ts';

const bugs: readonly Omit<Mutant, 'by' | 'needs'>[] = [
  {
    name: 'fitness: the address stays on a node without tunnels',
    path: 'manager/traffic/fitness/address.ts',
    search: 'handicap: isLessFit(node) ? costOf(node) : 0,',
    replace: 'handicap: 0,',
  },
  {
    name: 'fitness: tasks that reach no primary get connections',
    path: 'machine/network/rows/backends.ts',
    search: 'return fit.length > 0 ? fit : endpoints;',
    replace: 'return endpoints;',
  },
  {
    name: 'fitness: a leader with a broken link keeps the lead',
    path: 'manager/traffic/fitness/successor.ts',
    search: 'if (lost.length > 0 && linked !== undefined)',
    replace: 'if (lost.length < 0 && linked !== undefined)',
  },
];

export const mutants: readonly Mutant[] = bugs.map((bug) => ({
  ...bug,
  by: 'cluster',
  needs: ['fitness'],
}));
