/**
 * `/images`: lists, inspects, loads and removes the images of this node. See pull.ts for pulling.
 */
import { isShoalError } from '#lib/errors';
import { groupImages, imageSummaryJson, newTagName, shortImageName } from '../../convert/image.ts';
import { historyJson, imageJson } from '../../convert/image-details.ts';
import { type Answer, empty, json, jsonLine, stream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';
import type { RouteDeps } from '../deps.ts';
import { emitImageEvent } from './events.ts';
import { requireImage, withNames } from './find-image.ts';
import { imageFilter } from './image-filters.ts';
import { errorLine, pull } from './pull.ts';
import { prune, remove } from './remove.ts';

const filterKeys = ['before', 'dangling', 'label', 'label!', 'reference', 'since', 'until'];

async function list(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(filterKeys);
  const isChosen = await imageFilter(deps, filters, filters.flag('dangling'));
  const images = groupImages(await deps.backend.runtime.images.list());
  return json(images.filter(isChosen).map(imageSummaryJson));
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const info = await requireImage(backend, request.param('name'));
  return json(imageJson(await withNames(backend, info)));
}

/** Reports an invalid archive in a line of the answer, where Docker's clients look for errors. */
async function load(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  try {
    return stream(linesOf(await loadArchive(deps, request)));
  } catch (error) {
    if (!isShoalError(error) || request.signal.aborted) throw error;
    return stream(linesOf([errorLine(error.message)]));
  }
}

async function loadArchive(
  { backend, events }: RouteDeps,
  request: ApiRequest,
): Promise<readonly string[]> {
  const names = await backend.runtime.images.importArchive(request.body, request.signal);
  for (const name of names) {
    const info = await backend.runtime.images.find(name);
    events.emit({
      type: 'image',
      action: 'load',
      id: info?.configDigest ?? name,
      attributes: { name: shortImageName(name) },
      scope: 'local',
    });
  }
  // Quiet clients get these lines, too: they only opt out of progress, and there is none here.
  return names.map((name) => {
    const what = name.startsWith('sha256:') ? 'Loaded image ID' : 'Loaded image';
    return jsonLine({ stream: `${what}: ${shortImageName(name)}\n` });
  });
}

async function* linesOf(lines: readonly string[]): AsyncGenerator<string> {
  yield* lines;
}

async function tag(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = newTagName(request.text('repo'), request.text('tag'));
  const image = await requireImage(deps.backend, request.param('name'));
  await deps.backend.runtime.images.tag(image.name, name);
  emitImageEvent(deps, 'tag', image.configDigest, name, image.labels);
  return empty(201);
}

async function history({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const info = await requireImage(backend, request.param('name'));
  return json(historyJson(await withNames(backend, info)));
}

export function imageRoutes(deps: RouteDeps): readonly Route[] {
  return [
    { verb: 'GET', pattern: '/images/json', handle: (request) => list(deps, request) },
    { verb: 'POST', pattern: '/images/prune', handle: (request) => prune(deps, request) },
    // There is no build cache, but "docker system prune" calls this at its end.
    {
      verb: 'POST',
      pattern: '/build/prune',
      handle: () => json({ CachesDeleted: null, SpaceReclaimed: 0 }),
    },
    { verb: 'POST', pattern: '/images/load', handle: (request) => load(deps, request) },
    { verb: 'POST', pattern: '/images/create', handle: (request) => pull(deps, request) },
    {
      verb: 'GET',
      pattern: '/images/{name*}/json',
      handle: (request) => inspect(deps, request),
    },
    {
      verb: 'GET',
      pattern: '/images/{name*}/history',
      handle: (request) => history(deps, request),
    },
    { verb: 'POST', pattern: '/images/{name*}/tag', handle: (request) => tag(deps, request) },
    { verb: 'DELETE', pattern: '/images/{name*}', handle: (request) => remove(deps, request) },
  ];
}
