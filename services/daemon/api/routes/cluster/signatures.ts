/** `/shoal/v1/signatures`: what the rules for signed images mean for services and nodes. */
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';
import { resolveService } from './resolve.ts';

async function check({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const name = request.text('service');
  const serviceId = name === '' ? '' : (await resolveService(control, request, name)).id;
  const { warnings } = await control.checkSignatures({ serviceId }, callOptions(request));
  return json({ Warnings: warnings });
}

export const signatureRoutes: Routes = [
  route('POST', '/shoal/v1/signatures/check', check, {
    role: 'admin',
    description:
      'Verifies the images of a `service`, or lists the nodes that cannot verify images in `Warnings`.',
  }),
];
