/** Bugs in the list of problems: it lacks a failure, or keeps one that is over. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';

export const mutants: readonly Mutant[] = [
  {
    ...{ by, needs: ['long crash loop'], path: 'manager/health/problems/services.ts' },
    name: 'a crash loop counts as a slow start',
    search: 'if (diagnosis.needsAction || diagnosis.isOutOfMemory) return true;',
    replace: 'if (diagnosis.isOutOfMemory) return true;',
  },
  {
    ...{ by, needs: ['long power cut'], path: 'manager/health/problems/nodes.ts' },
    name: 'a node that has returned stays in the list of problems',
    search: 'return isKnown ? [] : [undecided(id)];',
    replace: 'return [undecided(id)];',
  },
  {
    ...{ by, needs: ['clients'], path: 'manager/health/problems/track.ts' },
    name: 'a start that hangs excuses failing requests',
    search: 'if (atMs >= sighting.overdueMs) ripe',
    replace: 'if (false) ripe',
  },
  {
    ...{ by, needs: ['clients'], path: 'manager/health/problems/route-traffic.ts' },
    name: 'each burst of failing requests is judged alone',
    search: 'bursts.length < returnsMin',
    replace: 'true',
  },
  {
    ...{ by, needs: ['clients'], path: 'manager/health/problems/routes.ts' },
    name: 'a new leader forgets that failing requests come in bursts',
    search: 'Math.max(found?.calmMs ?? 0, listed?.calmMs ?? 0)',
    replace: 'found?.calmMs ?? 0',
  },
  {
    ...{ by, needs: ['clients'], path: 'agent/edge/backend-watch.ts' },
    name: 'long polls count as failing requests',
    search: 'answers: undefined,',
    replace: 'answers: SILENT,',
  },
  {
    ...{ by, needs: ['clients'], path: 'manager/health/explain/failures.ts' },
    name: 'a worker that exits after its run counts as failing',
    search: 'return ranMs >= realRunMsMin;',
    replace: 'return false;',
  },
];
