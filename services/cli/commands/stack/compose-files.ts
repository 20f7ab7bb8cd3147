/** Reads the Compose files for `stack deploy` and `stack config`. */

import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { explain } from '#lib/errors';
import { decodeText } from '#lib/text/text-file';
import { addDotEnv, parseDotEnv } from '#services/compose/document/dot-env';
import { type Findings, noFindings, warningsOf } from '#services/compose/document/findings';
import { type ComposeFile, type Loaded, loadCompose } from '#services/compose/load';
import type { Lookup } from '#services/parse/env-file';
import type { Context } from '../../context.ts';
import { defaultFiles } from './default-files.ts';
import { findPart } from './files/parts.ts';
import { type FileReader, fileReader } from './files/reader.ts';

export interface ComposeFlags {
  readonly composeFile: readonly string[];
  /** Services with profiles need one of these; else COMPOSE_PROFILES counts. */
  readonly profile: readonly string[];
  /** Variables for the files; the user's environment wins. */
  readonly envFile: readonly string[];
  readonly decrypt?: boolean;
}

function textFile(read: FileReader, name: string): ComposeFile {
  return { name, text: decodeText(read(name), name) };
}

function variablesOf(
  context: Context,
  envFiles: readonly ComposeFile[],
  { remarks }: Findings,
): Lookup {
  const values = new Map<string, string>();
  const given = { variable: (name: string) => context.variable(name), remarks };
  for (const file of envFiles) addDotEnv(values, file, given);
  return (name) => context.variable(name) ?? values.get(name);
}

/** Warns if the `.env` that Compose reads unasked has one of the `missing` variables. */
function dotEnvWarnings(read: FileReader, path: string, missing: ReadonlySet<string>): string[] {
  const readers = 'Shoal and docker stack do not read the file; Compose does';
  const advice = `Give --env-file ${path} to read it, or --env-file /dev/null to leave it`;
  try {
    // Only the names matter, so every variable has a value.
    const values = parseDotEnv(textFile(read, path).text, path, { variable: () => 'set' });
    const names = [...values.keys()].filter((name) => missing.has(name));
    return names.length === 0 ? [] : [`${path} sets ${names.join(', ')}. ${readers}. ${advice}`];
  } catch (error) {
    return [`${explain(error)}. ${readers}`];
  }
}

async function readFiles(
  context: Context,
  read: FileReader,
  paths: readonly string[],
): Promise<ComposeFile[]> {
  const files: ComposeFile[] = [];
  for (const path of paths) {
    if (path !== '-') files.push(textFile(read, path));
    else files.push({ name: 'STDIN', text: decodeText(await buffer(context.input()), 'STDIN') });
  }
  return files;
}

/** Prints the warnings and the unset variables, also before an error, which they often explain. */
export async function readStack(
  context: Context,
  { composeFile, profile, envFile, decrypt = false }: ComposeFlags,
  stack?: string,
): Promise<Loaded> {
  const paths = composeFile.length > 0 ? composeFile : defaultFiles(context);
  const [first = ''] = paths;
  const read = fileReader(context, decrypt);
  const files = await readFiles(context, read, paths);
  const directory = first === '-' ? process.cwd() : dirname(resolve(first));
  const findings = noFindings();
  const lookup = variablesOf(
    context,
    envFile.map((name) => textFile(read, name)),
    findings,
  );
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
    readFile: read,
    findPart,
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
    if (isUnread) warnings.push(...dotEnvWarnings(read, usual, missing));
    for (const warning of warnings) context.note(`${warning}\n`);
  }
}
