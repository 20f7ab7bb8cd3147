/** Reads and changes `config.json`, which Shoal shares with Docker's client. */
import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { type Fields, isObject } from '#lib/objects';
import { jsonProblem } from '#lib/text/json-problem';
import { saveFile } from './save-file.ts';

/** The file has more keys, which a change keeps. */
export interface DockerConfig {
  /** By server. The entry of a login that a credential helper holds is empty. */
  readonly auths?: Readonly<Record<string, Fields>> | null;
  readonly credsStore?: string | null;
  readonly credHelpers?: Readonly<Record<string, string>> | null;
  readonly currentContext?: string | undefined;
}

export function configFile(folder: string): string {
  return join(folder, 'config.json');
}

function problemOf(config: unknown): string | undefined {
  if (!isObject(config)) return 'it must be an object';
  const isText = (value: unknown): boolean => typeof value === 'string';
  const isMapOf = (value: unknown, isValid: (each: unknown) => boolean): boolean =>
    isObject(value) && Object.values(value).every(isValid);
  if (!isMapOf(config.auths ?? {}, isObject)) return '"auths" must map servers to objects';
  if (!isMapOf(config.credHelpers ?? {}, isText)) return '"credHelpers" must map servers to names';
  return isText(config.credsStore ?? '') ? undefined : '"credsStore" must be a name';
}

/** A missing or empty file has no settings. */
export async function readDockerConfig(folder: string): Promise<DockerConfig> {
  const file = configFile(folder);
  return parseDockerConfig((await unlessMissing(readTextFile(file))) ?? '', file);
}

/** `source` names the text in errors. */
export function parseDockerConfig(text: string, source: string): DockerConfig {
  let config: unknown;
  try {
    config = text.trim() === '' ? {} : JSON.parse(text);
  } catch (error) {
    throw new Error(`${source} is not valid JSON: ${jsonProblem(error as SyntaxError)}`);
  }
  const problem = problemOf(config);
  if (problem !== undefined) throw new Error(`${source} is not valid: ${problem}`);
  return config as DockerConfig;
}

/** `change` returns the keys to replace. If the file is a link, the link stays. */
export async function changeDockerConfig(
  folder: string,
  change: (config: DockerConfig) => DockerConfig,
): Promise<void> {
  const config = await readDockerConfig(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const file = (await unlessMissing(realpath(configFile(folder)))) ?? configFile(folder);
  await saveFile(file, `${JSON.stringify({ ...config, ...change(config) }, null, '\t')}\n`);
}
