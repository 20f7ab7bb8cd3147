/** Bugs in the edge of a node, and in the leader's calls to it. */
import type { Mutant } from '../mutant.ts';

const bugs: readonly Omit<Mutant, 'by' | 'needs'>[] = [
  {
    name: 'routes: a node does not report the tasks that have requests',
    path: 'agent/edge/proxy-loop.ts',
    search: 'busyTasks: this.#confirmed?.busyTasks ?? [] };',
    replace: 'busyTasks: [] };',
  },
  {
    name: 'routes: a draining task keeps its weight',
    path: 'agent/edge/plan.ts',
    search: 'answering(inState(ENDPOINT_READY), silentNodes)',
    replace: 'answering(inState(ENDPOINT_READY, ENDPOINT_DRAINING), silentNodes)',
  },
  {
    name: 'routes: a node keeps its keys after the last route',
    path: 'agent/edge/edge.ts',
    search: 'if (table !== undefined && !hasRoutes(table)) this.#setKeys(undefined);',
    replace: 'if (table === undefined) this.#setKeys(undefined);',
  },
  {
    name: 'routes: a node keeps the certificate of a removed route',
    path: 'agent/edge/keys.ts',
    search: 'for (const host of update.removedCertificates) certificates.delete(host);',
    replace: '',
  },
  {
    name: 'routes: a route has no options while one of its tasks starts or drains',
    path: 'agent/edge/plan.ts',
    search: 'previewToken, options, backends, hold };',
    replace:
      'previewToken, backends, hold, options: backends.some(({ weight }) => weight === 0) ? undefined : options };',
  },
  {
    name: 'routes: the requests of a lost task stay open',
    path: 'agent/edge/proxy-loop.ts',
    search: 'if (table !== undefined) await this.#endRequestsOfGoneTasks(table);',
    replace: '',
  },
];

export const mutants: readonly Mutant[] = bugs.map((bug) => ({
  ...bug,
  by: 'cluster',
  needs: ['routes'],
}));
