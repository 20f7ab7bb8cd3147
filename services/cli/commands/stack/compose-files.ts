/** Reads the Compose files for `stack deploy` and `stack config`. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { explain } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { decodeText } from '#lib/text/text-file';
import { addDotEnv, parseDotEnv } from '#services/compose/document/dot-env';
import { type Findings, noFindings, warningsOf } from '#services/compose/document/findings';
import { type ComposeFile, type Loaded, loadCompose } from '#services/compose/load';
import type { Lookup } from '#services/parse/env-file';
import type { Context } from '../../context.ts';
import { defaultFiles } from './default-files.ts';

export interface ComposeFlags {
  readonly composeFile: readonly string[];
  /** Services with profiles need one of these; else COMPOSE_PROFILES counts. */
  readonly profile: readonly string[];
  /** Variables for the files; the user's environment wins. */
  readonly envFile: readonly string[];
}

async function variablesOf(
  context: Context,
  envFiles: readonly string[],
  { remarks }: Findings,
): Promise<Lookup> {
  const values = new Map<string, string>();
  const given = { variable: (name: string) => context.variable(name), remarks };
  for (const name of envFiles) addDotEnv(values, { name, text: await readTextFile(name) }, given);
  return (name) => context.variable(name) ?? values.get(name);
}

/** Warns if the `.env` that Compose reads unasked has one of the `missing` variables. */
async function dotEnvWarnings(path: string, missing: ReadonlySet<string>): Promise<string[]> {
  const readers = 'Shoal and docker stack do not read the file; Compose does';
  const advice = `Give --env-file ${path} to read it, or --env-file /dev/null to leave it`;
  try {
    // Only the names matter, so every variable has a value.
    const values = parseDotEnv(await readTextFile(path), path, { variable: () => 'set' });
    const names = [...values.keys()].filter((name) => missing.has(name));
    return names.length === 0 ? [] : [`${path} sets ${names.join(', ')}. ${readers}. ${advice}`];
  } catch (error) {
    return [`${explain(error)}. ${readers}`];
  }
}

async function readFiles(context: Context, paths: readonly string[]): Promise<ComposeFile[]> {
  const files: ComposeFile[] = [];
  for (const path of paths) {
    if (path !== '-') files.push({ name: path, text: await readTextFile(path) });
    else files.push({ name: 'STDIN', text: decodeText(await buffer(context.input()), 'STDIN') });
  }
  return files;
}

/** Prints the warnings and the unset variables, also before an error, which they often explain. */
export async function readStack(
  context: Context,
  { composeFile, profile, envFile }: ComposeFlags,
  stack?: string,
): Promise<Loaded> {
  const paths = composeFile.length > 0 ? composeFile : defaultFiles(context);
  const [first = ''] = paths;
  const files = await readFiles(context, paths);
  const directory = first === '-' ? process.cwd() : dirname(resolve(first));
  const findings = noFindings();
  const lookup = await variablesOf(context, envFile, findings);
  const missing = new Set<string>();
  const variable: Lookup = (name) => {
    const value = lookup(name);
    if (value === undefined) missing.add(name);
    return value;
  };
  const named = (): string[] => (variable('COMPOSE_PROFILES') ?? '').split(',');
  const outside = {
    variable,
    resolvePath: (path: string) => resolve(directory, path),
    readFile: (path: string) => readFileSync(path),
    stack,
    findings,
  };
  try {
    return loadCompose(
      files,
      outside,
      profile.length > 0 ? profile : named().map((name) => name.trim()),
    );
  } finally {
    const warnings = warningsOf(findings);
    const unset = [...findings.unset].sort().join(', ');
    const usual = join(directory, '.env');
    const isUnread = envFile.length === 0 && existsSync(usual) && statSync(usual).isFile();
    const advice = isUnread ? ` (--env-file ${usual} reads more)` : '';
    if (unset !== '') warnings.push(`Variables without a value count as empty: ${unset}${advice}`);
    if (isUnread) warnings.push(...(await dotEnvWarnings(usual, missing)));
    for (const warning of warnings) context.note(`${warning}\n`);
  }
}
