/** `docker pull`: pulls one image, or all tags of a repository. */

import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { accessDenied } from '#machine/images/registry-client/transport/failure';
import { parseImageReference } from '#model/base/image-reference';
import { isRefusedAs } from '#model/reasons/refusals';
import { fullImageName, shortImageName } from '../../convert/image.ts';
import { type Answer, jsonLine } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { registryAuth } from '../registry-auth.ts';
import { emitImageEvent } from './events.ts';
import { findImage } from './find-image.ts';
import { progressAnswer, withProgress } from './progress.ts';

/** Returns whether the name refers to another image than before. */
async function* pullOne(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
): AsyncGenerator<string, boolean> {
  const { backend, clock } = deps;
  const { signal } = request;
  const platform = request.text('platform');
  const options = platform === '' ? {} : { platform };
  const before = await findImage(backend, name);
  const progress = withProgress(clock, signal, (onProgress) =>
    backend.runtime.images.pull(name, registryAuth(request), signal, onProgress, options),
  );
  // Until there is progress, an error can still be sent with its own HTTP status.
  let step = await progress.next();
  const { path, tag, digest } = parseImageReference(name);
  yield jsonLine({ status: `Pulling from ${path}`, id: tag ?? digest ?? '' });
  for (; !step.done; step = await progress.next()) yield step.value;
  const image = step.value;
  emitImageEvent(deps, 'pull', shortImageName(name), name, image.labels);
  if (image.digest !== '') yield jsonLine({ status: `Digest: ${image.digest}` });
  // Clients send their login with a pull, but not when they create the container.
  try {
    await backend.imageGate?.admit(name, image, { login: registryAuth(request), signal });
  } catch (error) {
    if (!isShoalError(error) || signal.aborted) throw error;
    yield jsonLine({ status: `Warning: ${error.message}` });
  }
  return before?.configDigest !== image.configDigest;
}

/** Without a list of tags this is `latest`, whose pull tells whether the repository exists. */
async function allNames(
  { backend }: RouteDeps,
  request: ApiRequest,
  repository: string,
): Promise<readonly string[]> {
  const listing = backend.imageTransfers.tags(repository, registryAuth(request), request.signal);
  const tags = (await unlessMissing(listing)) ?? [];
  return (tags.length === 0 ? ['latest'] : tags).map((tag) => fullImageName(repository, tag));
}

async function* pullLines(
  deps: RouteDeps,
  request: ApiRequest,
  name: string,
): AsyncGenerator<string, void> {
  const image = request.text('fromImage');
  const { tag, digest } = parseImageReference(image);
  const isAll = (tag ?? digest ?? request.text('tag')) === '';
  let isNewer = false;
  for (const each of isAll ? await allNames(deps, request, image) : [name]) {
    if (yield* pullOne(deps, request, each)) isNewer = true;
  }
  const what = isNewer ? 'Downloaded newer image' : 'Image is up to date';
  yield jsonLine({ status: `Status: ${what} for ${shortImageName(isAll ? image : name)}` });
}

/**
 * Converts a registry's refusal to a 404 with the text of Docker's engine. A 401 would make the
 * docker client ask for a password on the terminal.
 */
function withoutChallenge(error: unknown, name: string): unknown {
  if (!isShoalError(error, 'unauthenticated') && !isShoalError(error, 'permission_denied')) {
    return error;
  }
  const start = isRefusedAs(error, 'registry-denied')
    ? ''
    : `${accessDenied} for ${shortImageName(name)}, repository does not exist or may require 'docker login': `;
  return new ShoalError('not_found', `${start}${error.message}`, { cause: error });
}

export async function pull(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const name = fullImageName(request.text('fromImage'), request.text('tag'));
  try {
    return await progressAnswer(pullLines(deps, request, name));
  } catch (cause) {
    if (isShoalError(cause) || request.signal.aborted) throw withoutChallenge(cause, name);
    const message = `pulling ${shortImageName(name)} failed: ${explain(cause)}`;
    throw new ShoalError('internal', message, { cause });
  }
}
