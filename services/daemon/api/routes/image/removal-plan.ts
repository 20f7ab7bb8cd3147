/** Decides what `docker rmi` removes, by Docker's rules. Pure. */
import { isIdOf, isTagged, repositoryOf } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { shortImageName } from '../../convert/image.ts';
import { HttpError } from '../../http/http-error.ts';

export interface RemovalInput {
  /** The name or id that the client sent. */
  readonly wanted: string;
  readonly force: boolean;
  /** The record that `wanted` found. */
  readonly found: ImageInfo;
  /** All records of the same image. */
  readonly records: readonly ImageInfo[];
  readonly users: readonly ContainerInfo[];
}

export interface RemovalPlan {
  readonly names: readonly string[];
  /** Whether the image stays without a name, for a running container. */
  readonly keepsImage: boolean;
}

const isAlive = ({ state }: ContainerInfo): boolean => state === 'running' || state === 'paused';

function conflict(what: string, how: 'must' | 'cannot', why: string): HttpError {
  return new HttpError(409, `conflict: unable to ${what} (${how} be forced): ${why}`);
}

const usedBy = ({ name, state }: ContainerInfo): string =>
  `container ${name} (${state}) is using it`;

function planById({ wanted, force, records, users }: RemovalInput): RemovalPlan {
  const what = `delete ${wanted}`;
  const running = users.find(isAlive);
  if (running !== undefined) throw conflict(what, 'cannot', usedBy(running));
  if (!force && users[0] !== undefined) throw conflict(what, 'must', usedBy(users[0]));
  const tags = records.filter(isTagged).map(({ name }) => name);
  if (!force && new Set(tags.map(repositoryOf)).size > 1) {
    const list = tags.map(shortImageName).join(', ');
    throw conflict(what, 'must', `it has names in several repositories: ${list}`);
  }
  return { names: records.map(({ name }) => name), keepsImage: false };
}

function planByName({ force, found, records, users }: RemovalInput): RemovalPlan {
  const siblings = records.filter(({ name }) => repositoryOf(name) === repositoryOf(found.name));
  const others = siblings.filter(({ name }) => name !== found.name);
  // The digests of a repository go with its last tag.
  const removed = isTagged(found) && !others.some(isTagged) ? [found, ...others] : [found];
  const isLast = removed.length === records.length;
  if (isLast && !force && users[0] !== undefined) {
    throw conflict(`remove ${shortImageName(found.name)}`, 'must', usedBy(users[0]));
  }
  return { names: removed.map(({ name }) => name), keepsImage: isLast && users.some(isAlive) };
}

/** The image of a running container always stays. Throws `HttpError` 409. */
export function planRemoval(input: RemovalInput): RemovalPlan {
  return isIdOf(input.found, input.wanted) ? planById(input) : planByName(input);
}
