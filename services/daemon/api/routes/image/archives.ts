/** Images as tar archives: `docker save`, `docker load` and `docker import`. */

import { isShoalError, ShoalError } from '#lib/errors';
import { isIdOf, isTagged } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import { newTagName, shortImageName } from '../../convert/image.ts';
import { changeConfig } from '../../convert/run/image-changes.ts';
import { type Answer, fileStream, jsonLine } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { withUpload } from '../upload.ts';
import { emitImageEvent } from './events.ts';
import { platformParams, requireImage, requirePlatform, tagsOfRepository } from './find-image.ts';
import { errorLine, progressAnswer } from './progress.ts';

/** A repository means all its tags. An id or a digest means the image without a name. */
async function imagesToSave({ backend }: RouteDeps, wanted: string): Promise<readonly ImageInfo[]> {
  const all = await tagsOfRepository(backend, wanted);
  if (all.length > 0) return all;
  const image = await requireImage(backend, wanted);
  const isNamed = isTagged(image) && !isIdOf(image, wanted) && !wanted.includes('@');
  return [isNamed ? image : { ...image, name: image.configDigest }];
}

export async function save(
  deps: RouteDeps,
  request: ApiRequest,
  names: readonly string[],
): Promise<Answer> {
  if (names.length === 0) throw new ShoalError('invalid_argument', 'name an image to save');
  const images = (await Promise.all(names.map((name) => imagesToSave(deps, name)))).flat();
  for (const image of images) requirePlatform(image, image.name, platformParams(request));
  async function* archive(): AsyncGenerator<Uint8Array> {
    const references = new Set(images.map(({ name }) => name));
    yield* deps.backend.imageTransfers.save([...references], request.signal);
    for (const [id, { labels }] of new Map(images.map((image) => [image.configDigest, image]))) {
      emitImageEvent(deps, 'save', id, id, labels);
    }
  }
  return fileStream(archive(), 'application/x-tar');
}

async function* loadLines(deps: RouteDeps, request: ApiRequest): AsyncGenerator<string, void> {
  const { images } = deps.backend.runtime;
  try {
    const names = await withUpload(request, (body) =>
      images.importArchive(body, request.signal, platformParams(request)),
    );
    // Quiet clients get these lines, too: they only opt out of progress, and there is none here.
    for (const name of names) {
      const info = await images.find(name);
      emitImageEvent(deps, 'load', info?.configDigest ?? name, name, info?.labels);
      const what = name.startsWith('sha256:') ? 'Loaded image ID' : 'Loaded image';
      yield jsonLine({ stream: `${what}: ${shortImageName(name)}\n` });
    }
  } catch (error) {
    if (!isShoalError(error) || request.signal.aborted) throw error;
    yield errorLine(error.message);
  }
}

/** Reports an invalid archive in a line of the answer, where Docker's clients look for errors. */
export function load(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return progressAnswer(loadLines(deps, request));
}

/** The source for messages and the image's history, without a password or a signed query. */
function publicSource(source: string): string {
  if (source === '-') return source;
  const url = URL.canParse(source) ? new URL(source) : undefined;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url.origin + url.pathname;
  const want = 'give fromImage to pull, or fromSrc with "-" or an HTTP URL to import';
  throw new ShoalError('invalid_argument', `the image has no usable source: ${want}`);
}

async function* importLines(
  deps: RouteDeps,
  request: ApiRequest,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<string, void> {
  const { imageTransfers } = deps.backend;
  const [source, repository] = [request.text('fromSrc'), request.text('repo')];
  const shown = publicSource(source);
  const wanted = {
    name: repository === '' ? '' : newTagName(repository, request.text('tag')),
    comment: request.text('message') || `Imported from ${shown}`,
    config: changeConfig({}, request.texts('changes')),
    platform: request.text('platform'),
  };
  if (source !== '-') yield jsonLine({ status: `Downloading from ${shown}` });
  const files = source === '-' ? body : imageTransfers.download(source, request.signal);
  const id = await imageTransfers.importFiles(files, wanted, request.signal);
  if (wanted.name !== '') emitImageEvent(deps, 'tag', id, wanted.name);
  emitImageEvent(deps, 'import', id, wanted.name || id);
  yield jsonLine({ status: id });
}

export function importFiles(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return withUpload(request, (body) => progressAnswer(importLines(deps, request, body)));
}
