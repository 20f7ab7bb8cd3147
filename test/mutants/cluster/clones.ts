/** Bugs that let a copy of a machine act as its node. */
import type { Mutant } from '../mutant.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'the newest session of a node wins, also that of a clone',
    needs: ['clone'],
    path: 'manager/nodes/dispatcher/clones.ts',
    search: 'if (!this.#isTaken(node, claim, before?.isClone === true, nowMs)) {',
    replace: 'if (before === undefined) {',
    by: 'cluster',
  },
];
