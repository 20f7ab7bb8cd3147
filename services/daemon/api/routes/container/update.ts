/** `POST /containers/{id}/update`: changes limits and restart policy of a standalone container. */

import { ShoalError } from '#lib/errors';
import { ignoredLimits } from '#machine/oci/limits';
import { Reader } from '../../convert/reader.ts';
import { obsoleteLimits } from '../../convert/run/resources.ts';
import { changeSettings } from '../../convert/run/update.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { orConflict } from './attach.ts';
import { requireContainer } from './find.ts';

async function update(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const body = await requiredJson(request);
  const container = await requireContainer(backend, request.param('id'));
  const service = container.labels['com.docker.swarm.service.name'];
  if (service !== undefined && !backend.containers.isStandalone(container.id)) {
    throw new ShoalError(
      'unimplemented',
      `container ${container.name} belongs to service ${service}: change the limits of all its ` +
        `containers with "docker service update --limit-memory … ${service}"`,
    );
  }
  const { resources } = await orConflict(
    backend.containers.standalone.update(container.id, (now) => changeSettings(body, now)),
  );
  deps.events.emitContainer('update', container);
  const ignored = ignoredLimits(resources, backend.runtime.features);
  return json({ Warnings: [...ignored, ...obsoleteLimits(new Reader(body, ''))] });
}

export const updateRoutes: Routes = [
  route('POST', '/containers/{id}/update', update, { role: 'admin' }),
];
