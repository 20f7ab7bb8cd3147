/** Finds the installed restic. */
import { isAbsolute, join } from 'node:path';
import { smallJob } from '../process/start.ts';
import { askVersion, ProgramFinder } from '../program-finder.ts';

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

async function examine(path: string): Promise<Program> {
  const options = { ...smallJob, env: {}, deadlineMs: versionDeadlineMs };
  const pattern = /^restic (\d+\.\d+\.\d+)/;
  const { version } = await askVersion(['restic', path, 'version'], pattern, options);
  return { path, version };
}
