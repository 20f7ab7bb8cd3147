/** Finds the installed restic. */
import { isAbsolute, join } from 'node:path';
import { programAt } from '../process/programs.ts';
import { mustRun } from '../process/run.ts';
import { smallJob } from '../process/start.ts';
import { ProgramFinder } from '../program-finder.ts';

/** Ubuntu 22.04 has 0.12.1. */
export const versionMin = '0.12.0';
/** Earlier versions cannot open the repositories that this one creates by default. */
export const newFormatSince = '0.14.0';
export const repairSince = '0.16.0';
const versionDeadlineMs = 30_000;

export interface Program {
  readonly path: string;
  readonly version: string;
}

export function resticFinder(searchPath: string): ProgramFinder<Program> {
  const directories = searchPath.split(':').filter(isAbsolute);
  return new ProgramFinder(
    directories.map((directory) => join(directory, 'restic')),
    examine,
  );
}

async function examine(path: string): Promise<Program | undefined> {
  const options = { ...smallJob, env: {}, deadlineMs: versionDeadlineMs };
  const answer = await mustRun([programAt('restic', path), 'version'], options).catch(() => '');
  const version = /^restic (\d+\.\d+\.\d+)/.exec(answer)?.[1];
  return version === undefined ? undefined : { path, version };
}
