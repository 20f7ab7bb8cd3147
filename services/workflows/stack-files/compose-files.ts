/** Reads the Compose files for `stack deploy` and `stack config`. */

import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { explain } from '#lib/errors';
import { Mask } from '#lib/text/mask';
import { passwordsAmong } from '#lib/text/password';
import { decodeText } from '#lib/text/text-file';
import { parseDotEnv } from '#services/shared/compose/document/dot-env';
import { FileVariables } from '#services/shared/compose/document/file-variables';
import { type Findings, noFindings, warningsOf } from '#services/shared/compose/document/findings';
import { type ComposeFile, type Loaded, loadCompose } from '#services/shared/compose/load';
import type { Lookup } from '#services/shared/parse/env-file';
import type { VariableOrigin } from '#services/workflows/deploy/plan/types';
import type { FilesContext } from './context.ts';
import { defaultFiles } from './default-files.ts';
import { findPart } from './parts.ts';
import { type FileReader, StackReader } from './reader.ts';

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

const dotEnvReaders = 'Shoal and docker stack do not read the file; Compose does';

/** Reads the `.env` that Compose reads unasked. The deployment does not use it, and has no doubts. */
function readDotEnv(
  context: FilesContext,
  decrypt: boolean,
  path: string,
  { warnings }: Findings,
): ReadonlyMap<string, string> {
  const { read } = new StackReader({ ...context, note: () => undefined }, decrypt);
  try {
    // No required variable may hide the names.
    return parseDotEnv(textFile(read, path).text, path, { variable: () => 'set' });
  } catch (error) {
    warnings.add(`${explain(error)}. ${dotEnvReaders}`);
    return new Map();
  }
}

function variableWarnings(
  findings: Findings,
  { unread }: VariableOrigin,
  missing: ReadonlySet<string>,
): string[] {
  const unset = [...findings.unset].sort().join(', ');
  const more = unread ? ` (--env-file ${unread.path} reads more)` : '';
  const warnings = unset ? [`Variables without a value count as empty: ${unset}${more}`] : [];
  const names = [...(unread?.values.keys() ?? [])].filter((name) => missing.has(name));
  if (unread === undefined || names.length === 0) return warnings;
  const advice = `Give --env-file ${unread.path} to read it, or --env-file /dev/null to leave it`;
  return [...warnings, `${unread.path} sets ${names.join(', ')}. ${dotEnvReaders}. ${advice}`];
}

async function readFiles(
  context: FilesContext,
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

export interface ReadStack {
  readonly loaded: Loaded;
  readonly variables: VariableOrigin;
  readonly reader: StackReader;
  /** The variables that the files use, and that have a value. */
  readonly values: ReadonlyMap<string, string>;
}

/** What the files themselves spell out stays readable, such as the name of a service. */
function maskOfVariables(
  values: ReadonlyMap<string, string>,
  { inSecrets }: Findings,
  files: readonly ComposeFile[],
): Mask {
  const texts = files.map(({ text }) => text);
  const contents = [...inSecrets].flatMap((name) => values.get(name) ?? []);
  const secrets = [...passwordsAmong(values, []), ...contents];
  // An error may quote one field of a port or a mount.
  return new Mask([...secrets, ...secrets.flatMap((value) => value.split(/[-:/,]/))], texts);
}

/** Prints the warnings and the unset variables, also before an error, which they often explain. */
async function load(
  context: FilesContext,
  reader: StackReader,
  { composeFile, profile, envFile, decrypt = false }: ComposeFlags,
  stack?: string,
): Promise<ReadStack> {
  const paths = composeFile.length > 0 ? composeFile : defaultFiles(context);
  const [first = ''] = paths;
  const { read } = reader;
  const files = await readFiles(context, read, paths);
  const directory = first === '-' ? process.cwd() : dirname(resolve(first));
  const findings = noFindings();
  const [missing, given, empty] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const cut = new Set<string>();
  const isCut = (name: string): boolean =>
    ofFiles
      .lookups()
      .missingIn?.(name)
      ?.holes.some(({ fallback }) => fallback === undefined) === true;
  const values = new Map<string, string>();
  const noted = (name: string, value: string | undefined): string | undefined => {
    if (value === undefined) missing.add(name);
    else if (isCut(name)) cut.add(name);
    else (value === '' ? empty : given).add(name);
    if (value) values.set(name, value);
    return value;
  };
  const ofFiles = new FileVariables({
    variable: (name) => context.variable(name),
    wasEncrypted: reader.wasEncrypted,
    remarks: findings.remarks,
  });
  for (const path of envFile) {
    ofFiles.add(textFile(read, path), (name) => noted(name, context.variable(name)));
  }
  const { variable: lookup, missingIn, isDecrypted } = ofFiles.lookups();
  const variable: Lookup = (name) => noted(name, lookup(name));
  const named = (): string[] => (variable('COMPOSE_PROFILES') ?? '').split(',');
  const outside = {
    variable,
    missingIn,
    resolvePath: (path: string) => resolve(directory, path),
    readFile: read,
    ...(decrypt && { isDecrypted, wasEncrypted: reader.wasEncrypted }),
    findPart,
    stack,
    findings,
  };
  const path = join(directory, '.env');
  const hasEnvFiles = envFile.length > 0;
  const isUnread = !hasEnvFiles && existsSync(path) && statSync(path).isFile();
  const variables: VariableOrigin = {
    hasEnvFiles,
    given,
    empty,
    cut,
    ...(isUnread && { unread: { path, values: readDotEnv(context, decrypt, path, findings) } }),
  };
  try {
    const profiles = profile.length > 0 ? profile : named().map((name) => name.trim());
    return { loaded: loadCompose(files, outside, profiles), variables, reader, values };
  } catch (error) {
    // A password may be a part of a decrypted value, which must be masked as a whole.
    reader.mask().applyToError(error);
    maskOfVariables(values, findings, files).applyToError(error);
    throw error;
  } finally {
    const warnings = [...warningsOf(findings), ...variableWarnings(findings, variables, missing)];
    const [decrypted, passwords] = [reader.mask(), maskOfVariables(values, findings, files)];
    for (const warning of warnings) context.note(`${passwords.apply(decrypted.apply(warning))}\n`);
  }
}

/** Neither its warnings nor its errors quote a decrypted value, or a password from a variable. */
export function readStack(
  context: FilesContext,
  flags: ComposeFlags,
  stack?: string,
): Promise<ReadStack> {
  const reader = new StackReader(context, flags.decrypt === true);
  return load(context, reader, flags, stack).catch((error: unknown) => {
    reader.mask().applyToError(error);
    // A pointer or ciphertext in place of a file explains why that cannot be parsed.
    const causes = reader.doubts.findings().map(({ Text, Remedy }) => `${Text}. ${Remedy}`);
    if (context.checkout === undefined || causes.length === 0) throw error;
    const errors: unknown[] = error instanceof AggregateError ? error.errors : [error];
    throw new AggregateError(
      [...causes.map((text) => new Error(text)), ...errors],
      'the files cannot be read',
    );
  });
}
