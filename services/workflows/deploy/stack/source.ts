/** What a deployment needs from the place where the stack's files are. */
import type { BuildSettings } from '#services/shared/compose/build/settings';
import type { Loaded } from '#services/shared/compose/load';
import type { ProjectFiles } from '../paths/types.ts';
import type { Finding, VariableOrigin } from '../plan/types.ts';

/** Digests of all that decides what a build makes. Equal checkouts give equal ones on every machine. */
export interface BuildSources {
  /** With all files of the build's contexts. Empty if one is remote. */
  readonly whole: string;
  /** With only the files that the Dockerfile copies. */
  readonly copied: string;
  /** Whether the build also depends on something else, such as a URL, or asks to run each time. */
  readonly isVolatile: boolean;
  /** The names of the images that it uses. A `*` stands for an unknown part. */
  readonly bases: readonly string[];
}

export interface StackSource {
  readonly loaded: Loaded;
  readonly files: ProjectFiles;
  readonly variables?: VariableOrigin;
  /** For a push: the files that were read so far, or that builds copy, and lack their real content. */
  doubts?(): Promise<readonly Finding[]>;
  /** Secrets, build secrets, passwords in variables, and the values decrypted so far. Some are very short. */
  secretTexts(): readonly string[];
  /** Returns the headers with the user's login at the registry of the image. */
  loginHeaders(image: string): Promise<Record<string, string>>;
  /** Returns the id of the image. */
  build(settings: BuildSettings, tags: readonly string[]): Promise<string>;
  sourcesOf?(settings: BuildSettings): Promise<BuildSources>;
  /** Throws if the context of the build or its Dockerfile cannot be read. */
  checkBuild(settings: BuildSettings): Promise<unknown>;
}
