/**
 * Writes the mounts of a RUN step so that buildah gets no path that can lead out of the build. buildah
 * joins `source=` and cache ids to its own directories and follows links on the node.
 *
 * - A path in a context is resolved here.
 * - For a path in a stage or image, a helper stage copies it with COPY, which resolves links inside its
 *   source, and the step mounts that copy.
 * - A writable mount gets such a copy, too, so that no step can put a link where another one looks.
 * - Caches, secrets and ssh agents are named by hashes.
 */
import { posix } from 'node:path';
import { refusal } from '../dockerfile/errors.ts';
import { hashOf, mountText } from '../dockerfile/literal.ts';
import { type Root, shelfName } from '../dockerfile/shelf.ts';
import type { Mount } from './options.ts';

export interface ConfineDeps {
  readonly rootOf: (from: string) => Promise<Root>;
  /** Adds a stage that has only a copy of the mount's source at `path`, and returns its name. */
  readonly addCopy: (mount: Mount, path: string) => Promise<string>;
  readonly signal: AbortSignal;
}

export interface ConfinedMount {
  readonly flag: string;
  /** Changes when the mounted files do. */
  readonly contentKey: string;
}

/** The path of the copy in a helper stage. */
const copyPath = '/source';

/** The id that buildah gets for a secret or an ssh agent. */
export function confinedId(id: string): string {
  return hashOf(id);
}

/** Returns the options for buildah, and the key of the content. */
async function bindOptions(mount: Mount, deps: ConfineDeps): Promise<[string[], string]> {
  const { source, isWritable } = mount;
  const root = await deps.rootOf(mount.from);
  const optionsOf = async (from: string, path: string, isDirect: boolean): Promise<string[]> => [
    ...(isDirect && !isWritable
      ? [`from=${from}`, `source=${path}`]
      : [`from=${await deps.addCopy(mount, copyPath)}`, `source=${copyPath}`]),
    isWritable ? 'rw' : 'ro',
  ];
  if (root.kind === 'image') {
    return [await optionsOf(root.id, source, source === '/'), hashOf(root.id, source)];
  }
  const path = await root.files.resolve(source);
  const digest = path && (await root.files.digest(path, deps.signal));
  if (path === undefined || digest === undefined) {
    throw refusal(`cannot mount ${source}: it is not in ${mount.from || 'the build context'}`);
  }
  // buildah misreads other characters in a flag, but not in COPY. Newer versions open a single file
  // for writing, which fails because the context is read-only.
  const isDirect = !/[^ -~]|[$"'\\,]/.test(path) && (await root.files.below(path)) !== undefined;
  return [await optionsOf(shelfName, posix.join(root.prefix, path), isDirect), digest];
}

/** Errors: invalid_argument if the source does not exist. */
export async function confineMount(mount: Mount, deps: ConfineDeps): Promise<ConfinedMount> {
  const { type, target, id, ownership, sizeBytes } = mount;
  const written = (as: string, options: readonly string[], contentKey = ''): ConfinedMount => ({
    flag: mountText([`type=${as}`, `target=${target}`, ...options]),
    contentKey,
  });
  // A cache that begins with the files of a stage is a copy of them, which no later step sees.
  if (type === 'bind' || mount.from !== '') {
    return written('bind', ...(await bindOptions(mount, deps)));
  }
  const access = mount.isWritable ? [] : ['ro'];
  if (type === 'tmpfs') {
    return written(type, [...access, ...(sizeBytes === 0 ? [] : [`tmpfs-size=${sizeBytes}`])]);
  }
  if (type !== 'cache') return written(type, [`id=${confinedId(id)}`, ...ownership]);
  const sharing = `sharing=${mount.isExclusive ? 'locked' : 'shared'}`;
  return written(type, [`id=${hashOf(id, ownership)}`, sharing, ...ownership, ...access]);
}
