/** `/containers/{id}/stats`: what a container uses, once or each second. */
import type { ContainerUsage } from '#machine/containers/usage';
import { usageJson } from '../../convert/run/usage.ts';
import { type Answer, json, jsonLine, stream } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { requireContainer } from './find.ts';

async function stats({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const isStream = request.text('stream') === '' || request.flag('stream');
  const isOneShot = request.flag('one-shot');
  if (isStream && isOneShot) {
    throw new HttpError(400, 'cannot have stream=true and one-shot=true');
  }
  const container = await requireContainer(backend, request.param('id'));
  const samples = backend.containers.watchUsage(container.id, request.signal);
  const sampleJson = (usage: ContainerUsage | undefined, previous: ContainerUsage | undefined) => ({
    ...usageJson(container, usage, previous),
    ...(request.speaks('1.52') ? { os_type: 'linux' } : {}),
  });
  if (!isStream) {
    let previous: ContainerUsage | undefined;
    for await (const usage of samples) {
      // Clients compute the use of processors from the difference of two samples.
      if (usage === undefined || isOneShot || previous !== undefined) {
        return json(sampleJson(usage, previous));
      }
      previous = usage;
    }
    return json(sampleJson(undefined, undefined));
  }
  async function* lines(): AsyncGenerator<string> {
    let previous: ContainerUsage | undefined;
    for await (const usage of samples) {
      yield jsonLine(sampleJson(usage, previous));
      previous = usage;
    }
  }
  return stream(lines());
}

export const statsRoutes: Routes = [
  route('GET', '/containers/{id}/stats', stats, { role: 'viewer' }),
];
