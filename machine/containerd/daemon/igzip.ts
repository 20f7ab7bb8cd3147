/**
 * Lets containerd inflate layers with igzip, which takes half the processor time of pigz.
 * containerd 2 looks for igzip itself. Older versions know only `unpigz`, whose flags igzip shares.
 */
import { mkdir, rm, symlink } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import type { Environment } from '#lib/process/start';
import { ProgramFinder } from '#lib/program-finder';

/** Returns the environment for containerd. If igzip is installed, `directory` gets a link to it. */
export async function withIgzip(environment: Environment, directory: string): Promise<Environment> {
  const paths = environment.PATH?.split(delimiter).map((folder) => resolve(folder, 'igzip'));
  const igzip = await new ProgramFinder(paths ?? [], async (path) => path).find();
  if (igzip === undefined) return environment;
  const link = join(directory, 'unpigz');
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await rm(link, { force: true });
  await symlink(igzip, link);
  return { ...environment, PATH: `${directory}${delimiter}${environment.PATH}` };
}
