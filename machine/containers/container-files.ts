/** Copies files out of and into the containers of this node, like Docker's `archive` calls. */
import { constants, type Stats } from 'node:fs';
import { type FileHandle, open, readdir } from 'node:fs/promises';
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { pack } from '#lib/files/pack';
import { entryPath, fromBytes, type Place, toBytes, walk } from '#lib/files/walk';
import { ignoreRejection } from '#lib/signal';
import { resolveUser } from '../oci/user.ts';
import type { ContainerInfo, ContainerRoot, Runtime } from '../runtime/types.ts';
import { type ContainerMounts, isPluginMount } from '../volumes/plugins/container-mounts.ts';
import { ChildFiles, type FileWork, type OpenFiles } from './archive/child-files.ts';
import { fileError, noSuchFile } from './archive/file-errors.ts';
import { type PathStat, pathStat } from './archive/path-stat.ts';
import { type Owner, unpack, type WriteRequest } from './archive/unpack.ts';

export type { PathStat };

/** A container and its name in error messages. */
export interface Target {
  readonly id: string;
  /** Absent for the container's own name. */
  readonly name?: string;
}

export interface ReadFiles {
  readonly stat: PathStat;
  /** A tar archive. */
  readonly archive: AsyncGenerator<Uint8Array>;
}

/** The files of one container. */
export interface FileAccess {
  /** Errors: not_found. */
  stat(path: string): Promise<PathStat>;
  /**
   * The container's files stay open until the archive is read or `signal` aborts. Errors: not_found;
   * data_loss in the middle of the archive if a file cannot be read.
   */
  read(path: string, signal: AbortSignal): Promise<ReadFiles>;
  /** Errors: not_found, and the texts of Docker and the kernel. */
  write(
    request: WriteRequest,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>;
  /**
   * All files of the container as a tar archive, without its mounts. They stay open until it is read
   * or `signal` aborts.
   */
  readAll(signal: AbortSignal): Promise<AsyncGenerator<Uint8Array>>;
}

export interface ContainerFilesDeps {
  readonly runtime: {
    readonly containers: Pick<Runtime['containers'], 'inspect' | 'openRoot'>;
    readonly images: Pick<Runtime['images'], 'find'>;
  };
  /** Keeps the file systems of these volumes mounted until the result is called. */
  holdVolumes(names: readonly string[]): Promise<() => void>;
  readonly pluginVolumes?: { readonly containers: Pick<ContainerMounts, 'hold'> } | undefined;
}

/** Far more than any real passwd or group file has. */
const userFileBytesMax = 1024 * 1024;

export class ContainerFiles {
  readonly #deps: ContainerFilesDeps;

  constructor(deps: ContainerFilesDeps) {
    this.#deps = deps;
  }

  of(target: Target): FileAccess {
    return {
      stat: (path) => this.#stat(target, path),
      read: (path, signal) => this.#read(target, path, signal),
      write: (request, archive, signal) => this.#write(target, request, archive, signal),
      readAll: (signal) => this.#readAll(target.id, signal),
    };
  }

  async #stat(target: Target, path: string): Promise<PathStat> {
    const opened = await this.#open(target);
    const child = this.#inChild(opened, { kind: 'stat', path });
    if (child !== undefined) return child.stat();
    const { name, root, close } = opened;
    try {
      const { place, stats } = await find(root, name, path);
      return await pathStat(root, path, place, stats).finally(() => place.close());
    } catch (error) {
      throw fileError(error, path);
    } finally {
      await close();
    }
  }

  async #read(target: Target, path: string, signal: AbortSignal): Promise<ReadFiles> {
    const opened = await this.#open(target);
    const child = this.#inChild(opened, { kind: 'read', path }, signal);
    if (child !== undefined) return child.read();
    const { name, root, close } = opened;
    try {
      const wanted = cleanPath(path);
      const { place, stats } = await find(root, name, wanted);
      const end = (): Promise<void> => place.close().finally(close);
      try {
        const stat = await pathStat(root, wanted, place, stats);
        const isFile = place.name !== '.';
        const base = stat.name === '/' ? '' : stat.name;
        const archive = pack(
          { ...place, userNamespace: root.ids?.namespacePath },
          isFile ? undefined : base,
          signal,
        );
        return { stat, archive: closing(archive, end, signal) };
      } catch (error) {
        await place.close();
        throw error;
      }
    } catch (error) {
      await close();
      throw fileError(error, path);
    }
  }

  async #readAll(id: string, signal: AbortSignal): Promise<AsyncGenerator<Uint8Array>> {
    const { directory, ids, close } = await this.#deps.runtime.containers.openRoot(id, 'own');
    try {
      const [name = '.', ...others] = await readdir(entryPath(directory, '.'), 'latin1');
      return closing(
        pack({ directory, name, others, userNamespace: ids?.namespacePath }, undefined, signal),
        close,
        signal,
      );
    } catch (error) {
      await close();
      throw error;
    }
  }

  async #write(
    target: Target,
    { path, belongsToUser, ...rules }: WriteRequest,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const opened = await this.#open(target);
    const child = this.#inChild(opened, { kind: 'write', path, belongsToUser, ...rules }, signal);
    if (child !== undefined) return child.write(archive);
    const { info, name, root, close } = opened;
    try {
      const place = await walk(root.directory, toBytes(cleanPath(path)), true);
      await place.close();
      if (place.stats === undefined) throw noSuchFile(path, name);
      if (!place.stats.isDirectory()) {
        throw new ShoalError('invalid_argument', 'extraction point is not a directory');
      }
      refuseReadOnly(info, fromBytes(place.path));
      const owner = belongsToUser ? await ownerOf(info, root) : undefined;
      const options = { ...rules, target: place.path, owner, isDurable: true };
      await unpack(root, archive, options, signal);
    } catch (error) {
      throw fileError(error, path);
    } finally {
      await close();
    }
  }

  /** Starts the work in a child process if the container has a volume of a plugin. */
  #inChild(opened: OpenFiles, work: FileWork, signal?: AbortSignal): ChildFiles | undefined {
    const hasPlugin = opened.info.request.mounts.some(isPluginMount);
    return hasPlugin && this.#deps.pluginVolumes ? new ChildFiles(opened, work, signal) : undefined;
  }

  /** The `user` of the result's request is that of the image if the container names none. */
  async #open(target: Target): Promise<OpenFiles> {
    const { runtime, holdVolumes, pluginVolumes } = this.#deps;
    const { id } = target;
    const found = await runtime.containers.inspect(id);
    const name = target.name ?? found?.name ?? id;
    if (found === undefined) throw new ShoalError('not_found', `No such container: ${name}`);
    const { request, image, imageId = image } = found;
    const user = request.user || ((await runtime.images.find(imageId))?.config.user ?? '');
    const info = { ...found, request: { ...request, user } };
    const releases = [await pluginVolumes?.containers.hold(info)];
    const release = (): void => {
      for (const each of releases) each?.();
    };
    try {
      const local = request.mounts.filter((mount): boolean => !isPluginMount(mount));
      releases.push(await holdVolumes(local.flatMap(({ volume }) => volume ?? [])));
      const root = await runtime.containers.openRoot(id);
      return { info, name, root, close: () => root.close().finally(release) };
    } catch (error) {
      release();
      throw error;
    }
  }
}

/** Undefined if the container's user is the default one: then the archive decides, as in Docker. */
async function ownerOf(
  { request }: ContainerInfo,
  root: ContainerRoot,
): Promise<Owner | undefined> {
  if (!request.user) return undefined;
  const passwd = await readText(root.directory, '/etc/passwd');
  const group = await readText(root.directory, '/etc/group');
  return resolveUser(request.user, [], { passwd, group });
}

async function find(
  { directory }: ContainerRoot,
  container: string,
  path: string,
): Promise<{ readonly place: Place; readonly stats: Stats }> {
  const place = await walk(directory, toBytes(path), false);
  const { stats } = place;
  if (stats !== undefined) return { place, stats };
  await place.close();
  throw noSuchFile(path, container);
}

/** Absolute and without `..`. What the path says about a directory at its end stays. */
function cleanPath(path: string): string {
  const clean = posix.resolve('/', path);
  if (posix.basename(path) === '.') return posix.join(clean, '/').concat('.');
  return path.endsWith('/') ? posix.join(clean, '/') : clean;
}

/** Calls `end` once, when the iterator ends or `signal` aborts. */
function closing(
  chunks: AsyncGenerator<Uint8Array>,
  end: () => Promise<void>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let ending: Promise<void> | undefined;
  const endOnce = (): Promise<void> => {
    ending ??= end();
    return ending;
  };
  const onAbort = (): void => {
    ignoreRejection(endOnce());
  };
  signal.addEventListener('abort', onAbort, { once: true });
  return (async function* () {
    try {
      yield* chunks;
    } finally {
      signal.removeEventListener('abort', onAbort);
      await endOnce();
    }
  })();
}

/** Throws Docker's errors if files cannot be written at this path. */
function refuseReadOnly({ request }: ContainerInfo, path: string): void {
  const mounts = request.mounts
    .filter(({ type, target }) => type !== 'tmpfs' && isWithin(path, target))
    .sort((a, b) => b.target.length - a.target.length);
  const [mount] = mounts;
  const isReadOnly = mount?.options.includes('ro') ?? request.readOnlyRoot;
  if (!isReadOnly) return;
  const what = mount === undefined ? 'container rootfs' : 'mounted volume';
  throw new ShoalError('invalid_argument', `${what} is marked read-only`);
}

function isWithin(path: string, directory: string): boolean {
  return `${path}/`.startsWith(posix.join(directory, '/'));
}

/** Returns an empty string if there is no such file. */
async function readText(root: FileHandle, path: string): Promise<string> {
  const place = await walk(root, path, true);
  try {
    if (place.stats?.isFile() !== true) return '';
    // The flags keep the open from blocking on a pipe.
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    const file = await open(entryPath(place.directory, place.name), flags);
    try {
      const buffer = Buffer.alloc(Math.min(place.stats.size, userFileBytesMax));
      const { bytesRead } = await file.read(buffer, 0, buffer.length, 0);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  } finally {
    await place.close();
  }
}
