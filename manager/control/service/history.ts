/** The reads that tell a service's past, and why its tasks do not run. */
import { explainService } from '#manager/health/explain/explain';
import { planRollback } from '#manager/state/history/rollback';
import { judgedRevisions } from '#manager/tasks/orchestrator/update/outcome';
import type { Service } from '#proto/gen/swarm';
import { requireStored } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { statusOf } from './status.ts';

type Methods = 'listServiceRevisions' | 'getRollbackSpec' | 'getServiceExplanation';

export function historyHandlers(deps: ControlDeps): Pick<ControlHandlers, Methods> {
  const { store, clock, agentOf } = deps;
  const find = (id: string): Service => requireStored(store.view, 'service', id);
  return {
    listServiceRevisions: async ({ serviceId }) => ({
      revisions: judgedRevisions(store.view, find(serviceId), clock.now()),
    }),
    getRollbackSpec: async (request) => planRollback(store.view, find(request.serviceId), request),
    getServiceExplanation: async ({ serviceId }) => {
      const { view } = store;
      const scope = { view, service: find(serviceId), nowMs: clock.now() };
      return explainService(scope, statusOf(view, serviceId), agentOf);
    },
  };
}
