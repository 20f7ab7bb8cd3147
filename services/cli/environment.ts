/** Reads the variables that `--env` and `--env-file` take from the user's machine. */
import { readTextFile } from '#lib/files/read-text';
import { envEntry, envFileWarnings, parseEnvFile } from '#services/shared/parse/env-file';
import type { Context } from './context.ts';

/** Returns `NAME=VALUE` entries: first those of the files, then the given ones. */
export async function readEnvironment(
  context: Context,
  files: readonly string[],
  entries: readonly string[],
): Promise<string[]> {
  const env: string[] = [];
  for (const file of files) {
    const text = await readTextFile(file);
    env.push(...parseEnvFile(text, file, context.variable));
    for (const warning of envFileWarnings(text, file)) context.note(`${warning}\n`);
  }
  return [...env, ...entries.map((text) => envEntry(text, context.variable))];
}

/** The flags of all commands that start a process in a container. */
export interface ProcessFlags {
  readonly env: readonly string[];
  readonly envFile: readonly string[];
  readonly tty?: boolean;
  readonly user?: string;
  readonly workdir?: string;
}
