/** Removes images: `docker rmi` and `docker image prune`. */

import { unlessCode } from '#lib/errors';
import type { ImageInfo } from '#machine/images/types';
import { groupImages, shortImageName } from '../../convert/image.ts';
import { emitPrune } from '../../events/prune-event.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { layerUsage } from './disk-usage.ts';
import { emitImageEvent } from './events.ts';
import { findDamaged, requestedImage } from './find-image.ts';
import { imageFilter } from './image-filters.ts';
import { forgetTag, refuseCopy } from './remembered.ts';
import { planRemoval } from './removal-plan.ts';
import { imagesOfServices } from './service-images.ts';
import { containersByImage, usedImageIds } from './users.ts';

const pruneFilterKeys = ['dangling', 'label', 'label!', 'until'] as const;

export type Change = { readonly Untagged: string } | { readonly Deleted: string };

/** `reference` is one of the image's names, or its id to remove all of them. */
async function removeImage(
  deps: RouteDeps,
  reference: string,
  { configDigest: id, labels, name }: Pick<ImageInfo, 'configDigest' | 'labels' | 'name'>,
  keepsImage = false,
): Promise<readonly Change[]> {
  const removal = deps.backend.runtime.images.remove(reference, keepsImage);
  // Another request may have removed it in the meantime.
  const { untagged = [], deleted = [] } = (await unlessCode(removal, 'not_found')) ?? {};
  for (const tag of untagged) emitImageEvent(deps, 'untag', id, tag, labels);
  if (deleted.length > 0) emitImageEvent(deps, 'delete', id, name, labels);
  return [
    ...untagged.map((tag) => ({ Untagged: shortImageName(tag) })),
    ...deleted.map((digest) => ({ Deleted: digest })),
  ];
}

export async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { containers, runtime } = deps.backend;
  const wanted = request.param('name');
  const all = await runtime.images.list();
  const damaged = findDamaged(deps.backend, wanted);
  if (damaged !== undefined) {
    const { name } = damaged;
    return json(await removeImage(deps, name, { name, configDigest: name, labels: {} }));
  }
  const forgotten = await forgetTag(deps.backend, wanted, request.signal);
  if (forgotten !== undefined) return json([{ Untagged: shortImageName(forgotten) }]);
  const found = await requestedImage(deps.backend, request, 'platforms');
  const force = request.flag('force');
  const records = all.filter(({ configDigest }) => configDigest === found.configDigest);
  if (!force) refuseCopy(deps.backend, wanted, records);
  const { names, keepsImage } = planRemoval({
    wanted,
    found,
    force,
    records,
    users: containersByImage(await containers.list(), all).get(found.configDigest) ?? [],
  });
  const changes: Change[] = [];
  for (const name of names) changes.push(...(await removeImage(deps, name, found, keepsImage)));
  return json(changes);
}

/** Removes unused images without a tag; with `dangling=false` also those with a tag. */
export async function prune(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const filters = request.filters(pruneFilterKeys);
  const dangling = filters.flag('dangling') === false ? undefined : true;
  const isChosen = await imageFilter(deps, filters, dangling);
  const named = await imagesOfServices(deps, request.signal);
  const records = await backend.runtime.images.list();
  // Read last, to include every user that has found an image on this node until now.
  const used = usedImageIds(await backend.containers.list(), backend.tasks(), records);
  const all = groupImages(records);
  const rest = new Set(all);
  const changes: Change[] = [];
  for (const image of all) {
    const { info } = image;
    if (used.has(info.configDigest) || named.has(info.configDigest) || !isChosen(image)) continue;
    changes.push(...(await removeImage(deps, info.configDigest, info)));
    rest.delete(image);
  }
  const reclaimed = layerUsage(all, records).total - layerUsage([...rest], records).total;
  emitPrune(deps, 'image', reclaimed);
  return json({ ImagesDeleted: changes.length === 0 ? null : changes, SpaceReclaimed: reclaimed });
}
