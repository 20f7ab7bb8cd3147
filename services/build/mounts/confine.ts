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
import { copyText, hashOf, mountText } from '../dockerfile/literal.ts';
import { type Root, shelfName } from '../dockerfile/shelf.ts';
import type { Mount } from './options.ts';

export interface ConfineDeps {
  readonly rootOf: (from: string) => Promise<Root>;
  /** Adds a stage that runs only this line, and returns its name. */
  readonly addHelper: (text: string, mount: Mount) => string;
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

async function bindOptions(mount: Mount, deps: ConfineDeps): Promise<[string[], string]> {
  const root = await deps.rootOf(mount.from);
  const access = mount.isWritable ? 'rw' : 'ro';
  const direct = (from: string, path: string): string[] => [
    `from=${from}`,
    `source=${path}`,
    access,
  ];
  const copied = (from: string, path: string): string[] => {
    const line = { from, paths: [path], destination: copyPath, owner: '', mode: undefined };
    return direct(deps.addHelper(copyText(line), mount), copyPath);
  };
  if (root.kind === 'image') {
    const write = mount.isWritable || mount.source !== '/' ? copied : direct;
    return [write(root.id, mount.source), hashOf(root.id, mount.source)];
  }
  const path = await root.files.resolve(mount.source);
  const digest = path && (await root.files.digest(path, deps.signal));
  if (path === undefined || digest === undefined) {
    const where = mount.from || 'the build context';
    throw refusal(`cannot mount ${mount.source}: it is not in ${where}`);
  }
  // buildah misreads other characters in a flag, but not in COPY. Newer versions open a single file
  // for writing, which fails because the context is read-only.
  const isDirect = !/[^ -~]|[$"'\\,]/.test(path) && (await root.files.below(path)) !== undefined;
  const write = isDirect && !mount.isWritable ? direct : copied;
  return [write(shelfName, posix.join(root.prefix, path)), digest];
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
