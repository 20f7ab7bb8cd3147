/** Reads the variables that a container takes from its secret files. */
import { readFile } from 'node:fs/promises';
import { refuseLargeSecrets, secretEntries } from '#model/secrets/entries';
import type { ContainerRequest } from '../runtime/types.ts';

const nameOf = (entry: string): string | undefined => entry.split('=', 1)[0];

/**
 * A later entry replaces an earlier one of the same name. A plain variable, as from `service run
 * --env`, comes before them all. Errors: invalid_argument.
 */
export async function readSecretEnv({
  secretEnv = [],
  env,
}: Pick<ContainerRequest, 'secretEnv' | 'env'>): Promise<string[]> {
  const entries: (readonly string[])[] = [];
  let bytes = 0;
  for (const variable of secretEnv) {
    const data = await readFile(variable.source);
    bytes += data.length;
    refuseLargeSecrets(bytes);
    entries.push(secretEntries(variable, data, []).entries);
  }
  const plain = new Set(env.map(nameOf));
  return entries.flat().filter((entry) => !plain.has(nameOf(entry)));
}
