/** `/shoal/v1/services/{id}/rebalance`: previews, starts and cancels moves of tasks to emptier nodes. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { planJson, rebalanceJson } from '../../convert/scaling.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';
import { resolveService } from './resolve.ts';

const pattern = '/shoal/v1/services/{id}/rebalance';

async function preview({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const { id } = await resolveService(control, request, request.param('id'));
  const { moves, truncated } = await control.getRebalancePlan(
    { serviceId: id },
    callOptions(request),
  );
  return json(planJson(moves, truncated));
}

function parallelismOf(request: ApiRequest): number {
  const text = request.text('parallelism');
  if (/^\d{0,15}$/.test(text)) return Number(text);
  const message = `invalid parallelism ${JSON.stringify(text)}: want a whole number`;
  throw new ShoalError('invalid_argument', message);
}

async function change(
  { backend }: RouteDeps,
  request: ApiRequest,
  cancel: boolean,
): Promise<Answer> {
  const parallelism = parallelismOf(request);
  const control = backend.swarm.control();
  const { id } = await resolveService(control, request, request.param('id'));
  const query = { serviceId: id, parallelism, cancel };
  const { status } = await control.rebalanceService(query, callOptions(request));
  return json(rebalanceJson(must(status, 'control returns the status')));
}

export const rebalanceRoutes: Routes = [
  route('GET', pattern, preview, {
    role: 'viewer',
    description: 'Lists the moves that a rebalancing would make.',
  }),
  route('POST', pattern, (deps, request) => change(deps, request, false), {
    role: 'operator',
    description: 'Starts to rebalance the tasks of a service.',
  }),
  route('DELETE', pattern, (deps, request) => change(deps, request, true), {
    role: 'operator',
    description: 'Cancels a rebalancing.',
  }),
];
