/** What a deployment needs from the place where the stack's files are. */
import type { BuildSettings } from '#services/compose/build/settings';
import type { Loaded } from '#services/compose/load';
import type { ProjectFiles } from '../paths/types.ts';

export interface StackSource {
  readonly loaded: Loaded;
  readonly files: ProjectFiles;
  /** Returns the headers with the user's login at the registry of the image. */
  loginHeaders(image: string): Promise<Record<string, string>>;
  /** Returns the id of the image. */
  build(settings: BuildSettings, tags: readonly string[]): Promise<string>;
  /** Throws if the context of the build or its Dockerfile cannot be read. */
  checkBuild(settings: BuildSettings): Promise<unknown>;
}
