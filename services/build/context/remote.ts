/** Fetches a context that the client names by URL: a Git repository, an archive or a Dockerfile. */
import { createReadStream } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { maskPassword } from '#agent/containerd/registry/transport/proxy';
import { removeTrees } from '#agent/volumes/remove-tree';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { isArchive, tarHeaderBytes } from '#lib/files/decompress';
import { keptPaths } from '#lib/files/dockerignore';
import { packPaths } from '#lib/files/pack';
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
  readonly dockerfile: string;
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

async function clone(source: GitSource, transfer: Transfer, deps: RemoteDeps): Promise<string> {
  const { scratch, signal, context } = transfer;
  // A submodule must not name a repository on this node.
  const env = { GIT_TERMINAL_PROMPT: '0', GIT_ALLOW_PROTOCOL: 'git:http:https:ssh' };
  const git = (...args: string[]): Promise<string> =>
    outputOf(deps.startProgram(['git', '-C', scratch, ...args], env, signal));
  await mkdir(scratch);
  await git('init', '--quiet');
  await git('remote', 'add', '--', 'origin', source.url);
  const wanted = ['--quiet', '--', 'origin', source.ref];
  // Plain web servers cannot serve a part of the history.
  await git('fetch', '--depth=1', ...wanted).catch(() => git('fetch', ...wanted));
  await git('checkout', '--quiet', 'FETCH_HEAD');
  await git('submodule', '--quiet', 'update', '--init', '--recursive');
  await removeTrees([join(scratch, '.git')]);
  const files = await new BuildContext(scratch).below(source.directory);
  if (files === undefined) throw new Error(`it has no directory ${source.directory}`);
  const rules = await files.ignoreRules();
  const text = await files.takeDockerfile(transfer.dockerfile);
  const paths = await keptPaths(files.path, rules);
  await files.withRoot((root) => context.unpack(packPaths(root, paths, signal), signal));
  return text;
}

async function download(transfer: Transfer, deps: RemoteDeps): Promise<string> {
  const { remote, scratch, signal, context } = transfer;
  if (!/^https?:\/\//.test(remote)) throw new Error('want an HTTP URL or a Git repository');
  await writeFile(scratch, deps.download(remote, signal));
  const start = await buffer(createReadStream(scratch, { end: tarHeaderBytes }));
  if (isArchive(start)) {
    await context.unpack(createReadStream(scratch), signal);
    return context.takeDockerfile(transfer.dockerfile);
  }
  await mkdir(context.path);
  await rename(scratch, join(context.path, 'Dockerfile'));
  return context.takeDockerfile('');
}

/** Fills the context and returns its Dockerfile. Errors: invalid_argument. */
export async function fetchContext(transfer: Transfer, deps: RemoteDeps): Promise<string> {
  const source = gitSourceOf(transfer.remote);
  try {
    return await (source === undefined ? download(transfer, deps) : clone(source, transfer, deps));
  } catch (error) {
    transfer.signal.throwIfAborted();
    const message = `cannot use the context ${maskPassword(transfer.remote)}: ${isShoalError(error) ? error.message : explain(error)}`;
    throw new ShoalError('invalid_argument', message);
  }
}
