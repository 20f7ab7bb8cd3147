/** Gets the Dockerfile and the contexts of one build from where its request says they are. */
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { assert } from '#lib/assert';
import { removeTrees } from '#lib/disk/remove-trees';
import { ignoreFileName, ignorePatterns } from '#lib/files/dockerignore';
import type { Results } from '../buildah/results.ts';
import type { BuildRequest, ClientDirectory, ContextSource, FileFilter, Report } from '../types.ts';
import type { Workspace } from '../workspace.ts';
import { BuildContext, dockerfileNames, noDockerfile } from './context.ts';
import type { DirectoryCopies } from './copies.ts';
import { receiveDirectory, type TransferLimits } from './receive.ts';
import { fetchContext, fetchNamedContext, type RemoteDeps } from './remote.ts';

export interface SourcesDeps extends RemoteDeps {
  readonly request: Pick<BuildRequest, 'context' | 'dockerfile' | 'namedContexts'>;
  readonly workspace: Pick<Workspace, 'id' | 'disk' | 'memory' | 'defer'>;
  readonly copies: DirectoryCopies;
  readonly results: Results;
  readonly report: Report;
  readonly signal: AbortSignal;
}

/** These only stop a client that sends without end. The disk is the usual limit. */
const contextLimits: TransferLimits = {
  entriesMax: 5_000_000,
  bytesMax: 1024 ** 4,
  advice: `leave files out with ${ignoreFileName}`,
};

/** For a Dockerfile and .dockerignore, with the links and directories that lead to them. */
const textLimits: TransferLimits = {
  entriesMax: 1_000,
  bytesMax: 4 * 1024 * 1024,
  advice: `the Dockerfile and ${ignoreFileName} must be small text files`,
};

/** The paths travel in the headers of a call. For longer lists, the client sends all files. */
const pathsLengthMax = 8 * 1024;

/** The paths for the client's filter, which takes none for all files. */
export function filterPaths(paths: readonly string[]): readonly string[] {
  const relative = [...new Set(paths.map((path) => posix.resolve('/', path).slice(1)))].sort();
  // The client turns them into patterns: it trims those, and `!` and `\` have a meaning there.
  const isSafe = relative.every((path) => !/^$|^[!\s]|\s$|\\/.test(path));
  return isSafe && relative.join('').length <= pathsLengthMax ? relative : [];
}

export class Sources {
  readonly #deps: SourcesDeps;
  /** Those that are complete, by name. The main context has none. */
  readonly #contexts = new Map<string | undefined, BuildContext>();
  /** By the path of a context. */
  readonly #stamps = new Map<string, string>();
  /** The text of DOCKERFILE.dockerignore, which replaces .dockerignore. */
  #ownIgnoreFile: string | undefined;
  #count = 0;

  constructor(deps: SourcesDeps) {
    this.#deps = deps;
  }

  /** Call it first. It also loads the main context, unless that is a client's directory. */
  async dockerfile(): Promise<string> {
    const { request, report } = this.#deps;
    const { context, dockerfile } = request;
    const name = dockerfile.name || 'Dockerfile';
    await report({ kind: 'work', title: `load build definition from ${name}` });
    const from = dockerfile.from ?? (context.kind === 'directory' ? context : undefined);
    const inContext = await this.#loadPacked(from === undefined ? dockerfile.name : undefined);
    let text = from?.kind === 'text' ? from.text : inContext;
    if (from?.kind === 'directory') text = await this.#receiveDockerfile(from, name);
    assert(text !== undefined, 'one of the sources has the Dockerfile');
    await report({ kind: 'dockerfile', name, text });
    return text;
  }

  /** `name` is undefined for the main context. `paths` are those that the build reads. */
  async files(name: string | undefined, paths: readonly string[]): Promise<BuildContext> {
    const { request } = this.#deps;
    const known = this.#contexts.get(name);
    if (known !== undefined) return known;
    const source = name === undefined ? request.context : request.namedContexts.get(name);
    assert(source !== undefined && source.kind !== 'image' && source.kind !== 'built', 'has files');
    const context = await this.#load(name, source, paths);
    this.#contexts.set(name, context);
    return context;
  }

  /** Changes whenever the files of a client's directory do. Undefined for other directories. */
  stampOf(path: string): string | undefined {
    return this.#stamps.get(path);
  }

  /** Loads the main context if it cannot be filtered. Returns its file `dockerfile`, if given. */
  async #loadPacked(dockerfile: string | undefined): Promise<string | undefined> {
    const { request, signal } = this.#deps;
    const source = request.context;
    if (source.kind === 'directory') return undefined;
    const context = new BuildContext(this.#newPath('disk'));
    this.#contexts.set(undefined, context);
    if (source.kind === 'remote') {
      const scratch = this.#newPath('disk');
      const transfer = { remote: source.url, dockerfile, context, scratch, signal };
      const text = await fetchContext(transfer, this.#deps);
      // buildx reads the policy of a local directory itself.
      const policy = `${request.dockerfile.name || 'Dockerfile'}.rego`;
      if ((await context.resolve(policy)) !== undefined) {
        const warning = `${policy} is not applied: the node's builder has no build policies`;
        await this.#deps.report({ kind: 'warning', text: warning });
      }
      return text;
    }
    await context.unpack(source.archive, signal);
    return dockerfile === undefined ? undefined : context.takeDockerfile(dockerfile);
  }

  async #load(
    name: string | undefined,
    source: ContextSource,
    paths: readonly string[],
  ): Promise<BuildContext> {
    const { report, signal } = this.#deps;
    const title = name === undefined ? 'load build context' : `load context ${name}`;
    if (source.kind === 'directory' && paths.length > 0) {
      const ownText = name === undefined ? this.#ownIgnoreFile : undefined;
      const excludes = ignorePatterns(ownText ?? (await this.#receiveIgnoreFile(source, name)));
      await report({ kind: 'work', title });
      return this.#receiveFiles(source, excludes, filterPaths(paths));
    }
    const context = new BuildContext(this.#newPath('disk'));
    if (source.kind === 'directory') {
      await mkdir(context.path);
      return context;
    }
    await report({ kind: 'work', title });
    if (source.kind === 'archive') {
      await context.unpack(source.archive, signal);
    } else {
      const scratch = this.#newPath('disk');
      await fetchNamedContext({ remote: source.url, context, scratch, signal }, this.#deps);
    }
    return context;
  }

  async #receiveFiles(
    source: ClientDirectory,
    excludes: readonly string[],
    paths: readonly string[],
  ): Promise<BuildContext> {
    const { copies, workspace } = this.#deps;
    const lease = source.key === '' ? undefined : copies.lease(source.key);
    if (lease !== undefined) workspace.defer(lease.release);
    const root = lease?.path ?? this.#newPath('disk');
    try {
      return await this.#receive(source, { excludes, paths }, root, contextLimits);
    } catch (error) {
      // The incomplete copy may be what has filled the disk.
      await removeTrees([root]);
      throw error;
    }
  }

  async #receiveDockerfile(source: ClientDirectory, name: string): Promise<string> {
    const names = dockerfileNames(name);
    const ignoreFile = `${name}${ignoreFileName}`;
    const files = await this.#receiveTexts(source, [...names, ignoreFile]);
    this.#ownIgnoreFile = await files.readText(ignoreFile);
    for (const each of names) {
      const text = await files.readText(each);
      if (text !== undefined) return text;
    }
    throw noDockerfile(name);
  }

  async #receiveIgnoreFile(source: ClientDirectory, name: string | undefined): Promise<string> {
    const title = `load ${ignoreFileName}${name === undefined ? '' : ` of context ${name}`}`;
    await this.#deps.report({ kind: 'work', title });
    const files = await this.#receiveTexts(source, [ignoreFileName]);
    return (await files.readText(ignoreFileName)) ?? '';
  }

  #receiveTexts(source: ClientDirectory, paths: readonly string[]): Promise<BuildContext> {
    return this.#receive(source, { excludes: [], paths }, this.#newPath('memory'), textLimits);
  }

  async #receive(
    source: ClientDirectory,
    filter: FileFilter,
    root: string,
    limits: TransferLimits,
  ): Promise<BuildContext> {
    const { workspace, results, report, signal } = this.#deps;
    const unique = `${workspace.id}-${this.#count++}`;
    const transfer = { source, filter, root, unique, limits, report, signal };
    const { context, stamp } = await receiveDirectory(transfer);
    this.#stamps.set(context.path, stamp);
    return new BuildContext(context.path, {
      get: (path) => results.get(`${stamp}${path}`),
      set: (path, digest) => results.set(`${stamp}${path}`, digest),
    });
  }

  #newPath(place: 'disk' | 'memory'): string {
    return join(this.#deps.workspace[place], `source-${this.#count++}`);
  }
}
