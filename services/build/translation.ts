/** What the rewriting of a Dockerfile gets from its build, and what it gives buildah. */
import type { Platform } from '#agent/containerd/registry/platform';
import type { BuildContext } from './context/context.ts';
import type { ImageSource } from './dockerfile/plan.ts';
import type { BaseImage, Rendered } from './dockerfile/render.ts';
import type { BuildRequest, Report } from './types.ts';

/** Call one method at a time, because each reports its progress. */
export interface BuildSources {
  /** Pulls the image if necessary, and puts it into buildah's storage. */
  image(source: ImageSource): Promise<BaseImage>;
  /**
   * The files of a key of `namedContexts`, or of the main context if `name` is undefined. Call it
   * once for each, with all paths and patterns that the build reads there; undefined for all files.
   * The result may have more. It is part of the cache, so it must not be changed.
   */
  files(name: string | undefined, paths: readonly string[] | undefined): Promise<BuildContext>;
  /** Undefined if the client has none with this id. */
  secret(id: string): Promise<Uint8Array | undefined>;
  /** Whether the client forwards an ssh agent with this id. If so, buildah gets it under that id. */
  agent(id: string): Promise<boolean>;
}

export interface TranslationInput {
  readonly text: string;
  readonly request: BuildRequest;
  readonly nodePlatform: Platform;
  readonly sources: BuildSources;
  /** An empty directory for generated files, on the disk of the contexts. The build removes it. */
  readonly scratch: string;
  /** Differs from build to build. */
  readonly unique: string;
  readonly report: Report;
  readonly signal: AbortSignal;
}

export interface Translation extends Rendered {
  /** Directories that the text names in `--from=NAME` and `from=NAME`. buildah can only read them. */
  readonly directories: ReadonlyMap<string, string>;
  /** By the id in the text, which has no commas, spaces or `=`. They stay in memory. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** Whether a step runs a command, and so needs a network. */
  readonly runsCommands: boolean;
}
