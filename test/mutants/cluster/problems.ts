/** Bugs in the list of problems: it lacks a failure, or keeps one that is over. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';

export const mutants: readonly Mutant[] = [
  {
    ...{ by, needs: ['long crash loop'], path: 'manager/problems/services.ts' },
    name: 'a crash loop counts as a slow start',
    search: 'if (finding.needsAction || finding.isOutOfMemory) return true;',
    replace: 'if (finding.isOutOfMemory) return true;',
  },
  {
    ...{ by, needs: ['long power cut'], path: 'manager/problems/nodes.ts' },
    name: 'a node that has returned stays in the list of problems',
    search: 'return isKnown ? [] : [undecided(id)];',
    replace: 'return [undecided(id)];',
  },
];
