/** Fetches a context that the client names by URL: a Git repository, an archive or a Dockerfile. */
import { createReadStream } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { removeTrees } from '#lib/disk/remove-trees';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { isArchive, tarHeaderBytes } from '#lib/files/decompress';
import { keptPaths } from '#lib/files/dockerignore';
import { packPaths } from '#lib/files/pack';
import { maskPassword } from '../../images/registry-client/transport/proxy.ts';
import type { Repository } from '../dockerfile/host.ts';
import { outputOf, type StartProgram } from '../program.ts';
import { BuildContext } from './context.ts';

export interface RemoteDeps {
  readonly download: (url: string, signal: AbortSignal) => AsyncIterable<Uint8Array>;
  readonly startProgram: StartProgram;
}

export interface GitSource {
  readonly url: string;
  readonly ref: string;
  readonly directory: string;
}

interface Transfer {
  readonly remote: string;
  readonly context: BuildContext;
  /** A path that does not exist yet. The caller removes it. */
  readonly scratch: string;
  readonly signal: AbortSignal;
}

/** Parses `URL#REF:DIRECTORY`. Undefined if Docker would not take it for a repository. */
export function gitSourceOf(remote: string): GitSource | undefined {
  const [url = '', fragment = ''] = remote.split('#');
  if (!/^(git:\/\/|git@|ssh:\/\/|github\.com\/|https?:\/\/.*\.git$)/.test(url)) return undefined;
  const [ref, directory = ''] = fragment.split(':');
  return { url: url.replace(/^github/, 'https://github'), ref: ref || 'HEAD', directory };
}

/**
 * Moves the login of a URL into git's environment. git writes the URL into `.git`, which
 * `ADD --keep-git-dir` copies into the image.
 */
function withoutLogin(given: string): { url: string; env: Readonly<Record<string, string>> } {
  const [, scheme, login, host, path] = /^(https?:\/\/)([^/]*@)([^/]*\/)(.*)$/.exec(given) ?? [];
  if (login === undefined) return { url: given, env: {} };
  const env = {
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: `url.${scheme}${login}${host}.insteadOf`,
    GIT_CONFIG_VALUE_0: `${scheme}${host}`,
  };
  return { url: `${scheme}${host}${path}`, env };
}

/**
 * Checks a repository out into the new directory `path`, and returns the id of the commit. With
 * `allowsSsh`, git may log in with the node's keys, also for submodules.
 */
export async function checkOut(
  repository: Repository & { readonly allowsSsh?: boolean },
  path: string,
  startProgram: StartProgram,
  signal: AbortSignal,
): Promise<string> {
  const { url, env: login } = withoutLogin(repository.url);
  // A submodule must not name a repository on this node.
  const protocols = repository.allowsSsh ? 'git:http:https:ssh' : 'git:http:https';
  const env = { ...login, GIT_TERMINAL_PROMPT: '0', GIT_ALLOW_PROTOCOL: protocols };
  const git = (...args: string[]): Promise<string> =>
    outputOf(startProgram(['git', '-C', path, ...args], env, signal));
  await mkdir(path);
  await git('init', '--quiet');
  await git('remote', 'add', '--', 'origin', url);
  const wanted = ['--quiet', '--', 'origin', repository.ref];
  // Plain web servers cannot serve a part of the history.
  await git('fetch', '--depth=1', ...wanted).catch(() => git('fetch', ...wanted));
  await git('checkout', '--quiet', 'FETCH_HEAD');
  if (repository.hasSubmodules)
    await git('submodule', '--quiet', 'update', '--init', '--recursive');
  const commit = (await git('rev-parse', 'HEAD')).trim();
  if (!repository.keepsGitDirectory) await removeTrees([join(path, '.git')]);
  return commit;
}

async function clone(
  source: GitSource,
  { scratch, signal }: Transfer,
  deps: RemoteDeps,
): Promise<BuildContext> {
  const repository = { ...source, keepsGitDirectory: false, hasSubmodules: true, allowsSsh: true };
  await checkOut(repository, scratch, deps.startProgram, signal);
  const files = await new BuildContext(scratch).below(source.directory);
  if (files === undefined) throw new Error(`it has no directory ${source.directory}`);
  return files;
}

async function download({ remote, scratch, signal }: Transfer, deps: RemoteDeps): Promise<void> {
  if (!/^https?:\/\//.test(remote)) throw new Error('want an HTTP URL or a Git repository');
  await writeFile(scratch, deps.download(remote, signal));
}

async function keepDownload({ context, scratch }: Transfer, name: string): Promise<void> {
  await mkdir(context.path);
  await rename(scratch, join(context.path, name));
}

async function explained<T>({ remote, signal }: Transfer, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    signal.throwIfAborted();
    const reason = isShoalError(error) ? error.message : explain(error);
    const message = `cannot use the context ${maskPassword(remote)}: ${reason}`;
    throw new ShoalError('invalid_argument', message);
  }
}

/** Fills the main context, and returns its file `dockerfile` if that is given. Errors: invalid_argument. */
export function fetchContext(
  transfer: Transfer & { readonly dockerfile: string | undefined },
  deps: RemoteDeps,
): Promise<string | undefined> {
  const { context, dockerfile, scratch, signal } = transfer;
  const source = gitSourceOf(transfer.remote);
  const take = async (files: BuildContext): Promise<string | undefined> =>
    dockerfile === undefined ? undefined : files.takeDockerfile(dockerfile);
  return explained(transfer, async () => {
    if (source !== undefined) {
      const files = await clone(source, transfer, deps);
      const rules = await files.ignoreRules();
      const text = await take(files);
      const paths = await keptPaths(files.path, rules);
      await files.withRoot((root) => context.unpack(packPaths(root, paths, signal), signal));
      return text;
    }
    await download(transfer, deps);
    if (isArchive(await buffer(createReadStream(scratch, { end: tarHeaderBytes })))) {
      await context.unpack(createReadStream(scratch), signal);
      return take(context);
    }
    await keepDownload(transfer, 'Dockerfile');
    return dockerfile === undefined ? undefined : context.takeDockerfile('');
  });
}

/** As in BuildKit, nothing is ignored, and a download is one file, `context`. Errors: invalid_argument. */
export function fetchNamedContext(transfer: Transfer, deps: RemoteDeps): Promise<void> {
  const source = gitSourceOf(transfer.remote);
  return explained(transfer, async () => {
    if (source !== undefined) {
      return rename((await clone(source, transfer, deps)).path, transfer.context.path);
    }
    await download(transfer, deps);
    await keepDownload(transfer, 'context');
  });
}
