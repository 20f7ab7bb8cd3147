/**
 * Reads the variables that a container takes from its secret files. Errors quote nothing of the
 * files, because viewers see them.
 */
import { readFile } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { decodeText } from '#lib/text/text-file';
import { argumentBytesMax, environmentBytesMax } from '#proto/model/limits';
import { variableName } from '#proto/model/settings/container-values';
import type { ContainerRequest, SecretEnvRequest } from '../runtime/types.ts';

function refusal(message: string): ShoalError {
  return new ShoalError('invalid_argument', message);
}

/** As with `--env-file`, a value is the rest of its line. A name alone may be a password. */
function envFileEntries(text: string, what: string): string[] {
  return text.split(/\r\n?|\n/).flatMap((written, index) => {
    const line = written.trimStart();
    if (line === '' || line.startsWith('#')) return [];
    if (line.includes('=') && variableName.test(line.split('=', 1)[0] ?? '')) return [line];
    const advice = 'for a single value, name its variable: VARIABLE=SECRET';
    throw refusal(
      `${what} is read as an env file, but line ${index + 1} is not NAME=VALUE; ${advice}`,
    );
  });
}

/** Returns `NAME=VALUE` entries. `plain` are the container's other variables. */
export function secretEntries(
  { name, secret }: Omit<SecretEnvRequest, 'source'>,
  data: Uint8Array,
  plain: readonly string[],
): string[] {
  const what = name === undefined ? `secret ${secret}` : `secret ${secret} for variable ${name}`;
  const text = decodeText(data, what);
  const entries =
    name === undefined ? envFileEntries(text, what) : [`${name}=${text.replace(/\r?\n$/, '')}`];
  const taken = new Set(plain.map((entry) => entry.split('=', 1)[0]));
  for (const entry of entries) {
    const [key] = entry.split('=', 1);
    if (taken.has(key))
      throw refusal(`variable ${key} has a plain value and one in secret ${secret}: remove one`);
    // The kernel counts the zero byte at the end.
    if (Buffer.byteLength(entry) >= argumentBytesMax)
      throw refusal(
        `${what}: a variable must be shorter than ${argumentBytesMax} bytes; use a file`,
      );
  }
  return entries;
}

/** A later entry replaces an earlier one of the same name. Errors: invalid_argument. */
export async function readSecretEnv({
  secretEnv = [],
  env,
}: Pick<ContainerRequest, 'secretEnv' | 'env'>): Promise<string[]> {
  const entries: string[][] = [];
  let bytes = 0;
  for (const variable of secretEnv) {
    const data = await readFile(variable.source);
    bytes += data.length;
    if (bytes > environmentBytesMax)
      throw refusal(
        `the secrets for variables have more than ${environmentBytesMax} bytes; use files`,
      );
    entries.push(secretEntries(variable, data, env));
  }
  return entries.flat();
}
