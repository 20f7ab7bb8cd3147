/** `/shoal/v1/services/{id}/login`: renews the registry login of a service. */

import { ShoalError } from '#lib/errors';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { registryAuth, registryAuthHeader } from '../registry-auth.ts';
import { callOptions } from './control.ts';
import { resolveService } from './resolve.ts';

async function renew({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const { id, spec } = await resolveService(control, request, request.param('id'));
  if (registryAuth(request) === undefined) {
    const message = `no login for service ${spec?.annotations?.name}: send it in X-Registry-Auth`;
    throw new ShoalError('invalid_argument', message);
  }
  const image = request.text('image') || (spec?.task?.container?.image ?? '');
  const query = { serviceId: id, image, registryAuth: request.header(registryAuthHeader) };
  const { isChanged } = await control.renewServiceLogin(query, callOptions(request));
  return json({ Changed: isChanged });
}

export const loginRoutes: Routes = [
  route('POST', '/shoal/v1/services/{id}/login', renew, {
    role: 'operator',
    description: 'Replaces the registry login of a service, and changes nothing else.',
  }),
];
