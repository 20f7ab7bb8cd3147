/**
 * What running a Dockerfile needs from the node. Shoal interprets the file itself, and gives buildah
 * only short files with literal COPY and RUN steps, on which all versions of buildah agree.
 */
import type { Platform } from '../../images/registry-client/platform.ts';
import type { SharedPath } from '../buildah/sandbox.ts';
import type { ImageLayers } from '../buildah/storage.ts';
import type { BuildContext } from '../context/context.ts';
import type { BuildEvent, Report } from '../types.ts';
import type { ImageDocument } from './image-document.ts';

/** Reads what one call of `buildah build` prints. */
export interface OutputReader {
  stdout(lines: readonly string[]): readonly BuildEvent[];
  stderr(lines: readonly string[]): readonly BuildEvent[];
  /** The events of a call that was skipped, because the cache has its result. */
  cached(id: string): readonly BuildEvent[];
  /** Returns the id of the image, or throws the error of the build. */
  finish(code: number): string;
}

/** One call of `buildah build`. It gets no build arguments and no labels. */
export interface BuildahCall {
  readonly text: string;
  readonly context: string;
  /** Directories for `--build-context`, by name. */
  readonly directories: ReadonlyMap<string, string>;
  readonly platform: Platform;
  /** Undefined if no step runs a command. `default` is the network of the request. */
  readonly network: 'default' | 'none' | 'host' | undefined;
  /** Files for `--secret`, by id. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Sockets for `--ssh`, by id. */
  readonly agents: ReadonlyMap<string, string>;
  /** The program for `--runtime`. It calls runc. */
  readonly runtime: string;
  /** What buildah must see besides the paths above. */
  readonly shared: readonly SharedPath[];
  readonly output: OutputReader;
  /** Is called if buildah has run and kept each step. Returns whether the result is right. */
  readonly review: () => Promise<boolean>;
}

export interface Repository {
  readonly url: string;
  /** A branch, tag or commit; `HEAD` for the default branch. */
  readonly ref: string;
  readonly keepsGitDirectory: boolean;
  readonly hasSubmodules: boolean;
}

/** Ids of images are those of the build cache, without `sha256:`. All calls end with the build. */
export interface BuildHost {
  /** Empty directories of this build. `memory` is on a tmpfs. */
  readonly scratch: { readonly disk: string; readonly memory: string };
  readonly report: Report;
  readonly signal: AbortSignal;
  /** Finds or pulls an image, and copies it into the cache. */
  image(reference: string, platform: Platform | undefined): Promise<string>;
  /**
   * The main context, or a named one that is not an image. Called at most once for each. `paths` are
   * the absolute paths and patterns that the steps read; `/` stands for all files.
   */
  files(name: string | undefined, paths: readonly string[]): Promise<BuildContext>;
  /** The socket of the client's ssh agent; undefined if it forwards none with this id. */
  agent(id: string): Promise<string | undefined>;
  /**
   * Names the last build that ran a step without the cache; undefined if none has. If `renews`, that
   * is this build from now on. `step` is a hash.
   */
  generation(step: string, renews: boolean): Promise<string | undefined>;
  /** Returns the id of the image. */
  build(call: BuildahCall): Promise<string>;
  /** Takes the beginnings of ids. Undefined for an image whose layers cannot be found. */
  layersOf(ids: readonly string[]): Promise<readonly (ImageLayers | undefined)[]>;
  documentOf(id: string): Promise<ImageDocument>;
  /** Adds an image whose layers the cache has already, and returns its id. Idempotent. */
  store(document: ImageDocument): Promise<string>;
  /** Lends the files of an image for reading. */
  withFiles<T>(id: string, work: (files: BuildContext) => Promise<T>): Promise<T>;
  /** Checks a repository out into the new directory `path`, and returns the id of the commit. */
  clone(repository: Repository, path: string): Promise<string>;
  download(url: string): AsyncIterable<Uint8Array>;
}
