/** The files of one build. No name or link in them leads to other files of the node. */
import { type FileHandle, mkdir, open, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join, normalize } from 'node:path';
import { ShoalError } from '#lib/errors';
import { type IgnoreRules, ignoreFileName, parseIgnoreFile } from '#lib/files/dockerignore';
import { treeDigest } from '#lib/files/tree-digest';
import { atPath, entryPath, fromBytes, toBytes } from '#lib/files/walk';
import { decodeText } from '#lib/text/text-file';
import { unpack } from '../../containers/archive/unpack.ts';
import { instructionsBytesMax } from '../dockerfile/parse.ts';

/** The names under which to look for the Dockerfile `wanted`, which is empty for the default. */
export function dockerfileNames(wanted: string): readonly string[] {
  const name = wanted || 'Dockerfile';
  return basename(name) === 'Dockerfile' ? [name, join(dirname(name), 'dockerfile')] : [name];
}

export function noDockerfile(wanted: string): ShoalError {
  const message = `Cannot locate specified Dockerfile: ${wanted || 'Dockerfile'}`;
  return new ShoalError('invalid_argument', message);
}

/** The digests of paths that have been read since the files last changed. */
export interface KnownDigests {
  get(path: string): string | undefined;
  set(path: string, digest: string): void;
}

export class BuildContext {
  readonly path: string;
  readonly #digests: KnownDigests | undefined;

  constructor(path: string, digests?: KnownDigests) {
    this.path = path;
    this.#digests = digests;
  }

  async unpack(archive: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await mkdir(this.path);
    await this.withRoot((directory) => {
      const root = { directory, mountPaths: [], close: () => Promise.resolve() };
      // With the client's owners, the cache would differ from user to user.
      const options = { target: '/', keepsKinds: false, owner: { uid: 0, gid: 0 } };
      return unpack(root, archive, options, signal);
    });
  }

  /**
   * Reads the Dockerfile. Clients send it and .dockerignore even if they are ignored; then both are
   * removed here, so that no COPY finds them.
   */
  async takeDockerfile(wanted: string): Promise<string> {
    for (const name of dockerfileNames(wanted)) {
      const text = await this.readText(name);
      if (text === undefined) continue;
      const rules = await this.ignoreRules();
      for (const path of [normalize(name), ignoreFileName].filter(rules.ignores)) {
        await atPath(this.path, toBytes(path), false, (place) =>
          rm(entryPath(place.directory, place.name)),
        );
      }
      return text;
    }
    throw noDockerfile(wanted);
  }

  async ignoreRules(): Promise<IgnoreRules> {
    return parseIgnoreFile((await this.readText(ignoreFileName)) ?? '');
  }

  /** A directory of this context as a context; undefined if there is none. */
  below(path: string): Promise<BuildContext | undefined> {
    return atPath(this.path, toBytes(`${path}/`), true, async (place) => {
      return new BuildContext(join(this.path, fromBytes(place.path)));
    });
  }

  /** The path from the root of the context without links; undefined if it does not exist. */
  resolve(path: string): Promise<string | undefined> {
    return atPath(this.path, toBytes(path), true, async (place) => fromBytes(place.path));
  }

  /** Whether a relative path, as a byte string, leads to a regular file without any link. */
  async isPlainFile(path: string): Promise<boolean> {
    const found = await atPath(
      this.path,
      path,
      false,
      (place, stats) => stats.isFile() && place.path,
    );
    return found === `/${path}`;
  }

  /** A digest of the names, modes and contents at a path; undefined if it does not exist. */
  digest(path: string, signal: AbortSignal): Promise<string | undefined> {
    return atPath(this.path, toBytes(path), true, async (place) => {
      const digest =
        this.#digests?.get(place.path) ??
        (await treeDigest(join(toBytes(this.path), place.path), signal));
      this.#digests?.set(place.path, digest);
      return digest;
    });
  }

  async withRoot<T>(work: (directory: FileHandle) => Promise<T>): Promise<T> {
    const directory = await open(this.path);
    try {
      return await work(directory);
    } finally {
      await directory.close();
    }
  }

  /** A Dockerfile or a list of patterns; undefined if it does not exist. */
  readText(path: string): Promise<string | undefined> {
    return atPath(this.path, toBytes(path), true, async ({ directory, name, stats }) => {
      if (stats?.isFile() !== true || stats.size > instructionsBytesMax) {
        const message = `${path} must be a file of at most ${instructionsBytesMax} bytes`;
        throw new ShoalError('invalid_argument', message);
      }
      return decodeText(await readFile(entryPath(directory, name)), path);
    });
  }
}
