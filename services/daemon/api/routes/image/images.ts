/** `/images`: the routes for the images of this node; lists, inspects and tags them. */
import { filterInTurns } from '#lib/slices';
import { groupImages, imageSummaryJson, newTagName } from '../../convert/image.ts';
import { historyJson, imageJson } from '../../convert/image-details.ts';
import { contentBytes, manifestsJson } from '../../convert/image-manifests.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { importFiles, load, save } from './archives.ts';
import { layerUsage } from './disk-usage.ts';
import { emitImageEvent } from './events.ts';
import { requestedImage, requireImage, withNames } from './find-image.ts';
import { imageFilter, withMatchingNames } from './image-filters.ts';
import { pull } from './pull.ts';
import { push } from './push.ts';
import { prune, remove } from './remove.ts';
import { search } from './search.ts';
import { composeUsesId, containersByImage } from './users.ts';

const filterKeys = ['before', 'dangling', 'label', 'label!', 'reference', 'since', 'until'];

async function list(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(filterKeys);
  // Clients before API 1.41 send a name as a parameter of its own.
  const patterns = [...filters.get('reference'), ...request.texts('filter').filter(Boolean)];
  const isChosen = await imageFilter(deps, filters, filters.flag('dangling'));
  const { containers, runtime } = deps.backend;
  const records = await runtime.images.list();
  const images = groupImages(records);
  const layers = request.flag('shared-size') ? layerUsage(images) : undefined;
  const chosen = await withMatchingNames(await filterInTurns(images, isChosen), patterns);
  const [hasManifests, hasCounts] = [request.flag('manifests'), request.speaks('1.51')];
  const users = containersByImage(
    hasManifests || hasCounts ? await containers.list() : [],
    records,
  );
  const summaries = chosen.map((image) => {
    const { info } = image;
    const own = users.get(info.configDigest) ?? [];
    // A client that asks for the manifests shows the size as disk usage, beside that of the content.
    const Size = info.sizeBytes + contentBytes(info);
    return {
      ...imageSummaryJson(image),
      SharedSize: layers?.shared(image) ?? -1,
      ...(hasCounts ? { Containers: own.length } : {}),
      ...(hasManifests ? { Size, Manifests: manifestsJson(info, own) } : {}),
    };
  });
  return json(summaries.sort((a, b) => b.Created - a.Created));
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const info = await requestedImage(backend, request);
  const details = imageJson(await withNames(backend, info));
  if (!request.flag('manifests')) return json(details);
  const { containers, runtime } = backend;
  const users = containersByImage(await containers.list(), await runtime.images.list());
  const own = users.get(info.configDigest) ?? [];
  return json(
    composeUsesId(info, own) ? details : { ...details, Manifests: manifestsJson(info, own) },
  );
}

async function tag(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = newTagName(request.text('repo'), request.text('tag'));
  const image = await requireImage(deps.backend, request.param('name'));
  await deps.backend.runtime.images.tag(image.name, name);
  emitImageEvent(deps, 'tag', image.configDigest, name, image.labels);
  return empty(201);
}

async function history({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const info = await requestedImage(backend, request);
  return json(historyJson(await withNames(backend, info)));
}

export const imageRoutes: Routes = [
  route('GET', '/images/json', list, { role: 'viewer' }),
  route('POST', '/images/prune', prune, { role: 'admin' }),
  route('POST', '/images/load', load, { role: 'admin' }),
  route(
    'POST',
    '/images/create',
    (deps, request) => (request.text('fromImage') === '' ? importFiles : pull)(deps, request),
    { role: 'admin' },
  ),
  route('GET', '/images/search', search, { role: 'admin' }),
  route('GET', '/images/get', (deps, request) => save(deps, request, request.texts('names')), {
    role: 'admin',
  }),
  route(
    'GET',
    '/images/{name*}/get',
    (deps, request) => save(deps, request, [request.param('name')]),
    { role: 'admin' },
  ),
  route('POST', '/images/{name*}/push', push, { role: 'admin' }),
  route('GET', '/images/{name*}/json', inspect, { role: 'viewer' }),
  route('GET', '/images/{name*}/history', history, { role: 'admin' }),
  route('POST', '/images/{name*}/tag', tag, { role: 'admin' }),
  route('DELETE', '/images/{name*}', remove, { role: 'admin' }),
];
