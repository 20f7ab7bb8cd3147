/** `docker push`: pushes one tag, or all tags of a repository. */

import { ShoalError } from '#lib/errors';
import { repositoryOf } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import { parseImageReference } from '#model/base/image-reference';
import { fullImageName, shortImageName } from '../../convert/image.ts';
import { type Answer, jsonLine } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { registryAuth } from '../registry-auth.ts';
import { emitImageEvent } from './events.ts';
import { checkPlatform, platformParams, tagsOfRepository } from './find-image.ts';
import { progressAnswer, withProgress } from './progress.ts';

async function imagesToPush(
  { backend }: RouteDeps,
  request: ApiRequest,
  name: string,
): Promise<readonly ImageInfo[]> {
  const all =
    request.text('tag') === '' ? await tagsOfRepository(backend, request.param('name')) : [];
  if (all.length > 0) return all;
  const image = await backend.runtime.images.find(name);
  if (image !== undefined) return [image];
  const message = `An image does not exist locally with the tag: ${shortImageName(name)}`;
  throw new ShoalError('not_found', message);
}

async function* pushLines(deps: RouteDeps, request: ApiRequest): AsyncGenerator<string, void> {
  const { backend, clock } = deps;
  const { signal } = request;
  const wanted = fullImageName(request.param('name'), request.text('tag'));
  if (wanted.includes('@')) {
    throw new ShoalError('invalid_argument', 'cannot push a digest reference: give a tag');
  }
  const auth = registryAuth(request);
  const [platform = ''] = platformParams(request);
  yield jsonLine({ status: `The push refers to repository [${repositoryOf(wanted)}]` });
  for (const { name, labels } of await imagesToPush(deps, request, wanted)) {
    await checkPlatform(backend, name, platform);
    const { digest, size } = yield* withProgress(clock, signal, (onProgress) =>
      backend.imageTransfers.push(name, auth, signal, onProgress),
    );
    emitImageEvent(deps, 'push', shortImageName(name), name, labels);
    const { tag } = parseImageReference(name);
    yield jsonLine({ status: `${tag}: digest: ${digest} size: ${size}` });
    yield jsonLine({ progressDetail: {}, aux: { Tag: tag, Digest: digest, Size: size } });
  }
}

export function push(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return progressAnswer(pushLines(deps, request));
}
