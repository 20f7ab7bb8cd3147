/** Finds a container by id, name or id prefix, and checks its state. */

import { ShoalError } from '#lib/errors';
import { isAlive } from '#machine/containers/volume-heirs';
import type { ContainerInfo } from '#machine/runtime/types';
import type { Backend } from '../../backend.ts';
import { HttpError } from '../../http/http-error.ts';

const fullIdPattern = /^[0-9a-f]{64}$/;

/**
 * Programs look their container up by its hostname. The ended and the prepared containers of the
 * replica have that, too. If two run, as in a start-first update, the one that is starting asks.
 */
export function findByAlias(
  containers: readonly ContainerInfo[],
  wanted: string,
): ContainerInfo | undefined {
  const named = containers
    .filter(({ request }) => request.idAlias === wanted)
    .sort((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt));
  return named.findLast(isAlive) ?? named.at(-1);
}

/** Throws `not_found`, or `invalid_argument` if several ids have this prefix. */
export async function requireContainer(backend: Backend, wanted: string): Promise<ContainerInfo> {
  const { containers: all } = backend;
  // The usual case. A list takes longer the more containers there are.
  const known = fullIdPattern.test(wanted) ? await all.inspect(wanted) : undefined;
  if (known !== undefined) return known;
  const containers = await all.list();
  const name = wanted.startsWith('/') ? wanted.slice(1) : wanted;
  const exact =
    containers.find(({ id }) => id === wanted) ??
    containers.find((container) => container.name === name) ??
    findByAlias(containers, wanted);
  if (exact !== undefined) return exact;
  const matches = containers.filter(({ id }) => id.startsWith(wanted));
  const [match] = matches;
  if (match === undefined) throw new ShoalError('not_found', `No such container: ${wanted}`);
  if (matches.length > 1) {
    throw new ShoalError('invalid_argument', `multiple IDs found with provided prefix: ${wanted}`);
  }
  return match;
}

/** Throws `HttpError` 409 with Docker's texts unless processes can start in the container. */
export async function requireRunning(backend: Backend, wanted: string): Promise<ContainerInfo> {
  const container = await requireContainer(backend, wanted);
  const { id, state } = container;
  if (state === 'running') return container;
  if (state !== 'paused') throw new HttpError(409, `Container ${id} is not running`);
  throw new HttpError(409, `Container ${id} is paused, unpause the container before exec`);
}
