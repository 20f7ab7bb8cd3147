/** Finds the installed restic, and knows what its version can do. */
import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** Ubuntu 22.04 has 0.12.1. */
export const versionMin = '0.12.0';
const versionDeadlineMs = 30_000;

export interface Program {
  readonly path: string;
  readonly version: string;
}

export function isAtLeast(version: string, wanted: string): boolean {
  const [has, needs] = [version, wanted].map((text) =>
    text.split('.').reduce((sum, part) => sum * 1000 + Number(part), 0),
  );
  return (has ?? 0) >= (needs ?? 0);
}

export class ProgramFinder {
  readonly #directories: readonly string[];
  #known: { readonly identity: string; readonly program: Program } | undefined;

  constructor(searchPath: string) {
    this.#directories = searchPath.split(':').filter((directory) => directory.startsWith('/'));
  }

  /** Returns undefined if there is no working restic. Runs it only when its file has changed. */
  async find(): Promise<Program | undefined> {
    for (const directory of this.#directories) {
      const path = join(directory, 'restic');
      const status = await stat(path).catch(() => undefined);
      if (!status?.isFile()) continue;
      const identity = `${path} ${status.ino} ${status.ctimeMs}`;
      if (this.#known?.identity === identity) return this.#known.program;
      const options = { env: {}, timeout: versionDeadlineMs };
      const answer = await promisify(execFile)(path, ['version'], options).catch(() => undefined);
      const version = /^restic (\d+\.\d+\.\d+)/.exec(answer?.stdout ?? '')?.[1];
      if (version === undefined) continue;
      this.#known = { identity, program: { path, version } };
      return this.#known.program;
    }
    return undefined;
  }
}
