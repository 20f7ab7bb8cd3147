/** `shoal cp` and `shoal service cp`: files out of and into containers, by the rules of `docker cp`. */

import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import { messageOf } from '#lib/errors';
import { unpackPortably } from '#lib/files/unpack-portably';
import { warningText } from '#lib/text/warning';
import { chunksOf, hasStatus, path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { isLocalDirectory, localTarget, packLocal } from './copy-local.ts';
import { type CopyTarget, planCopy, remotePath, sourceName, standardStream } from './copy-plan.ts';

export interface CopyFlags {
  readonly archive?: boolean;
  readonly followLink?: boolean;
  readonly keepNewer?: boolean;
}

interface RemoteStat {
  readonly mode: number;
  readonly linkTarget: string;
  /** Whether both the daemon and the container's node obey `keepNewer`. */
  readonly canKeepNewer: boolean;
}

/** Kinds of files in the numbers of Go. */
const directoryBit = 2 ** 31;
const linkBit = 2 ** 27;
const hasBit = ({ mode }: RemoteStat, bit: number): boolean => Math.floor(mode / bit) % 2 === 1;

function statOf({ headers }: IncomingMessage): RemoteStat {
  const text = String(headers['x-docker-container-path-stat']);
  const canKeepNewer = headers['shoal-keep-newer'] === 'yes';
  return { ...JSON.parse(Buffer.from(text, 'base64').toString()), canKeepNewer };
}

/** The files of a container, through `…/archive` of the API. */
class RemoteFiles {
  readonly #context: Context;
  readonly #route: string;

  constructor(context: Context, route: string) {
    this.#context = context;
    this.#route = route;
  }

  /** Undefined if nothing is there. */
  async stat(path: string): Promise<RemoteStat | undefined> {
    try {
      const answer = await this.#context.client().open('HEAD', this.#route, { query: { path } });
      answer.resume();
      return statOf(answer);
    } catch (error) {
      if (hasStatus(error, 404)) return undefined;
      // This answer has no text.
      throw new Error(await this.#reason(path), { cause: error });
    }
  }

  async *read(path: string): AsyncGenerator<Uint8Array> {
    const query = { path };
    const answer = await this.#context.client().open('GET', this.#route, { query });
    try {
      yield* chunksOf(answer);
    } catch (cause) {
      throw new Error(`the copy is incomplete: ${await this.#reason(path)}`, { cause });
    }
  }

  /** What the daemon answers to another request, after one that failed without a reason. */
  async #reason(path: string): Promise<string> {
    try {
      const query = { path };
      (await this.#context.client().open('GET', this.#route, { query })).destroy();
      return 'the log of shoald says why';
    } catch (error) {
      return messageOf(error);
    }
  }

  async write(
    directory: string,
    archive: AsyncIterable<Uint8Array>,
    { archive: isArchive, keepNewer }: CopyFlags,
  ): Promise<void> {
    if (keepNewer === true && (await this.stat(directory))?.canKeepNewer === false) {
      throw new Error('--keep-newer needs a daemon of Shoal');
    }
    const copyUIDGID = isArchive === true ? 'true' : undefined;
    const query = { path: directory, noOverwriteDirNonDir: 'true', copyUIDGID, keepNewer };
    await this.#context.client().put(this.#route, { query, stream: archive });
  }
}

async function copyOut(
  context: Context,
  files: RemoteFiles,
  source: string,
  target: string,
  { followLink }: CopyFlags,
): Promise<void> {
  const found = await files.stat(source);
  const isFollowed = followLink === true && found !== undefined && hasBit(found, linkBit);
  const real = isFollowed ? found.linkTarget : source;
  if (target === standardStream) return context.write(files.read(real));
  const stat = isFollowed ? await files.stat(real) : found;
  // The answer says what is missing.
  if (stat === undefined) await files.read(real).next();
  const isDirectory = stat !== undefined && hasBit(stat, directoryBit);
  const name = sourceName(source, posix.resolve('/', source));
  const plan = planCopy({ name, isDirectory }, await localTarget(target));
  const archive = files.read(isDirectory ? `${real}/.` : real);
  const warn = (text: string): void => context.note(warningText(text));
  await unpackPortably(archive, { ...plan, isDirectory }, warn);
}

async function remoteTarget(files: RemoteFiles, path: string): Promise<CopyTarget> {
  const found = await files.stat(path);
  const isLink = found !== undefined && hasBit(found, linkBit);
  const real = isLink ? found.linkTarget : path;
  const stat = isLink ? await files.stat(real) : found;
  if (stat === undefined) return { path: real, kind: undefined };
  return { path: real, kind: hasBit(stat, directoryBit) ? 'directory' : 'file' };
}

async function copyIn(
  context: Context,
  files: RemoteFiles,
  source: string,
  path: string,
  flags: CopyFlags,
): Promise<void> {
  const target = await remoteTarget(files, path);
  if (source === standardStream) {
    if (target.kind !== 'directory') throw new Error(`destination ${path} must be a directory`);
    return files.write(target.path, context.input(), flags);
  }
  const isFollowed = flags.followLink === true;
  const isDirectory = await isLocalDirectory(source, isFollowed);
  const name = sourceName(source, posix.resolve(source));
  const plan = planCopy({ name, isDirectory }, target);
  await files.write(plan.directory, packLocal(source, plan.name, isDirectory, isFollowed), flags);
}

/** `routeOf` returns the route of the files for a name in front of a colon. */
export async function copy(
  context: Context,
  [source, target]: readonly [string, string],
  flags: CopyFlags,
  routeOf: (name: string) => string | Promise<string>,
): Promise<void> {
  const [from, to] = [remotePath(source), remotePath(target)];
  if (from !== undefined && to !== undefined) {
    throw new Error('copying between containers is not supported: copy to this machine first');
  }
  if (from !== undefined) {
    if (flags.keepNewer === true) throw new Error('--keep-newer only copies into a container');
    const files = new RemoteFiles(context, await routeOf(from.name));
    await copyOut(context, files, from.path, target, flags);
  } else if (to !== undefined) {
    const files = new RemoteFiles(context, await routeOf(to.name));
    await copyIn(context, files, source, to.path, flags);
  } else {
    throw new Error('one of the paths must be in a container: NAME:PATH');
  }
}

export function addCopyFlags(command: ShoalCommand): ShoalCommand {
  return command
    .argument('<source>', 'A local path, NAME:PATH, or - for a tar archive on STDIN')
    .argument('<destination>', 'A local path, NAME:PATH, or - for a tar archive on STDOUT')
    .option('-a, --archive', "Give the files to the container's user")
    .option('--keep-newer', 'Replace only those files in the container that are older')
    .option('-L, --follow-link', 'Follow a symbolic link at the end of the source');
}

export function copyCommands(context: Context): ShoalCommand[] {
  const copying = new ShoalCommand('cp').description('Copy files into or out of a container');
  addCopyFlags(copying)
    .examples('shoal cp web:/etc/nginx/nginx.conf .', 'shoal cp site/. web:/srv')
    .action((source: string, target: string, flags: CopyFlags) =>
      copy(context, [source, target], flags, (name) => path`/containers/${name}/archive`),
    );
  return [copying];
}
