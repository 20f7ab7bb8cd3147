/** `/commit`: makes an image of a container. */

import { isShoalError } from '#lib/errors';
import type { ContainerInfo } from '#machine/runtime/types';
import { fullImageName, shortImageName } from '../../convert/image.ts';
import { Reader } from '../../convert/reader.ts';
import { type ConfigJson, changeConfig } from '../../convert/run/image-changes.ts';
import { type Answer, json } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { emitImageEvent } from '../image/events.ts';
import { inspected } from './containers.ts';
import { requireContainer } from './find.ts';

/** The fields of a container's configuration that an image has, too. */
const imageFields = [
  ...['User', 'ExposedPorts', 'Env', 'Entrypoint', 'Cmd', 'Volumes', 'WorkingDir', 'Labels'],
  ...['StopSignal', 'Healthcheck', 'OnBuild', 'Shell'],
];

/** Empty if the image gets no name. */
function nameOf(request: ApiRequest): string {
  const [repository, tag] = [request.text('repo'), request.text('tag')];
  if (repository === '') return '';
  if (repository.includes('@')) throw new HttpError(400, 'cannot import digest reference');
  return fullImageName(repository, tag);
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}

/** The container's configuration with that of the request's body, if there is one. */
async function configOf(request: ApiRequest, config: ConfigJson): Promise<ConfigJson> {
  const body = await request.json();
  const input = typeof body === 'object' && body !== null ? new Reader(body, '') : undefined;
  const entries = imageFields.flatMap((field) => {
    const wanted = input?.raw(field);
    const value = isEmpty(wanted) ? config[field] : wanted;
    return isEmpty(value) ? [] : [[field, value] as const];
  });
  return Object.fromEntries(entries);
}

/** False if the container has ended in the meantime. */
async function tryPause(
  { backend, events }: RouteDeps,
  container: ContainerInfo,
): Promise<boolean> {
  try {
    await backend.containers.pause(container.id);
    events.emitContainer('pause', container);
    return true;
  } catch (error) {
    if (isShoalError(error, 'failed_precondition')) return false;
    throw error;
  }
}

async function commit(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const name = nameOf(request);
  const container = await requireContainer(backend, request.text('container'));
  const { shown } = await inspected(backend, container);
  const [author, comment] = [request.text('author'), request.text('comment')];
  const config = changeConfig(await configOf(request, shown.Config), request.texts('changes'));
  const createdBy = container.commandLine.join(' ');
  const { id, state } = container;
  const wantsPause = state === 'running' && (request.text('pause') === '' || request.flag('pause'));
  const pauses = wantsPause && (await tryPause(deps, container));
  try {
    const wanted = { name, author, comment, createdBy, config };
    const imageID = await backend.containers.commit(id, wanted, request.signal);
    emitImageEvent(deps, 'create', imageID, imageID);
    if (name !== '') emitImageEvent(deps, 'tag', imageID, name);
    deps.events.emitContainer('commit', container, {
      comment,
      imageID,
      imageRef: shortImageName(name),
    });
    return json({ Id: imageID }, 201);
  } finally {
    if (pauses) {
      await backend.containers.resume(id);
      deps.events.emitContainer('unpause', container);
    }
  }
}

export const commitRoutes: Routes = [route('POST', '/commit', commit, { role: 'admin' })];
