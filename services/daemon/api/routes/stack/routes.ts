/** The routes that run the library of deployments in the daemon. It loads at the first call. */
import type { Handler } from '../../http/router.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

function lazy(name: 'history' | 'plan' | 'rollBack' | 'servicePlan'): Handler<RouteDeps> {
  return async (deps, request) => (await import('./handlers.ts'))[name](deps, request);
}

export const stackRoutes: Routes = [
  route('GET', '/shoal/v1/stacks/{name}/history', lazy('history'), {
    role: 'viewer',
    description:
      'Lists the deployments of a stack with their changes, as `stack history` does. `all=1` adds those without a number.',
  }),
  route('POST', '/shoal/v1/services/{id}/plan', lazy('servicePlan'), {
    role: 'operator',
    description:
      'Returns the findings of an update to the spec in the body, and changes nothing. A finding whose `Harm` is not `none` needs consent.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/rollback/plan', lazy('plan'), {
    role: 'operator',
    description:
      'Plans a rollback to deployment `to`. Takes `prune`, `runJobs`, `skipRemoved` and `replaceMissing`.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/rollback', lazy('rollBack'), {
    role: 'operator',
    description:
      'Begins a rollback. Takes the parameters of its plan, and the ID of the plan as `plan`.',
  }),
];
