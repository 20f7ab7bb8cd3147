/** Bugs in drains: a task stops before its replacement is ready, or runs twice. */
import type { Mutant } from '../mutant.ts';

const by = 'cluster';
const needs = ['drains'];
const path = 'manager/tasks/orchestrator/replicated/drain.ts';

export const mutants: readonly Mutant[] = [
  {
    ...{ by, needs, path: 'model/volumes/drain.ts' },
    name: 'a drain stops healthy tasks before their replacements run',
    search: 'return !isBound(task, node) && !awaitsMove(task, service, node);',
    replace: 'return false;',
  },
  {
    ...{ by, needs, path },
    name: 'a careful drain stops a task that has nowhere to go',
    search: "const isHopeless = !isCareful && typeof wait === 'object'",
    replace: "const isHopeless = typeof wait === 'object'",
  },
  {
    ...{ by, needs, path },
    name: 'a drain runs a lone worker twice',
    search: 'return mayRunTwice(service.spec, desiredReplicas(service), service.upstream);',
    replace: 'return true;',
  },
];
