/** Finds the Compose files of a command without `-c`. */

import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { FilesContext } from './context.ts';

/** In the order in which Compose prefers them. */
const usualNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/**
 * Says which files it takes. Unlike Compose, it reads no override file, which usually has the
 * settings of a developer's machine, and no file of a parent directory.
 */
export function defaultFiles(
  { variable, note }: Pick<FilesContext, 'variable' | 'note'>,
  directory = '.',
): readonly string[] {
  const separator = variable('COMPOSE_PATH_SEPARATOR') || delimiter;
  const named = (variable('COMPOSE_FILE') ?? '').split(separator).filter((path) => path !== '');
  if (named.length > 0) {
    note(`Using ${named.join(', ')} from COMPOSE_FILE\n`);
    return named;
  }
  const existing = (names: readonly string[]): string[] =>
    names.map((name) => join(directory, name)).filter((path) => existsSync(path));
  const [file, ...others] = existing(usualNames);
  if (file === undefined) {
    const problem = `this directory has none of ${usualNames.join(', ')}`;
    throw new Error(`Specify a Compose file (with --compose-file): ${problem}`);
  }
  note(`Using ${file}${others.length === 0 ? '' : `, not ${others.join(', ')}`}\n`);
  for (const override of existing(usualNames.map((name) => name.replace('.', '.override.')))) {
    note(`${override} is not read: add it with -c ${file} -c ${override}\n`);
  }
  return [file];
}
