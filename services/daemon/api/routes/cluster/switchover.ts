/** `/shoal/v1/services/{id}/switchover`: makes a database elect another primary. */

import { primaryIdOf } from '#model/probes/primary';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';
import { resolveService } from './resolve.ts';

async function switchOver({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const service = await resolveService(control, request, request.param('id'));
  const taskId = request.text('task') || (primaryIdOf(service) ?? '');
  await control.switchOver({ serviceId: service.id, taskId }, callOptions(request));
  return json({ TaskID: taskId });
}

export const switchoverRoutes: Routes = [
  route('POST', '/shoal/v1/services/{id}/switchover', switchOver, {
    role: 'operator',
    description: 'Replaces the task of the primary, so that another one takes over.',
  }),
];
