/** Reads the options of shoald from its command line and its config file. Changes nothing. */
import { existsSync, readFileSync } from 'node:fs';
import { decodeText } from '#lib/text/text-file';
import { readConfigFile } from './config-file.ts';
import { mergeOptions, parseConfigFile } from './daemon-json.ts';
import { checkPaths } from './docker-paths.ts';
import { type Environment, type Flags, flagsOf } from './flags.ts';
import { OptionReader } from './option-reader.ts';
import type { Values } from './options.ts';

export interface ConfigPaths {
  /** Read if it exists and `--config-file` names no other. */
  readonly own: string;
  /** Read only on request: a Docker Engine on the same machine may depend on its options. */
  readonly docker: string;
}

export const usualPaths: ConfigPaths = {
  own: '/etc/shoal/daemon.json',
  docker: '/etc/docker/daemon.json',
};

export interface LoadedOptions {
  readonly flags: Flags;
  /** The config file that was read; undefined for none. */
  readonly path: string | undefined;
  /** The options of the command line and of the file. */
  readonly values: Values;
  /** What the operator should know: one sentence for each option that has no effect. */
  readonly notes: readonly string[];
}

/** Docker's port for the API without TLS. */
const plainPort = 2375;

const readFile = (name: string): string => decodeText(readFileSync(name), name);

/** Why the daemon would not start with these values; empty if it would. */
export function problemsOf(values: Values): readonly string[] {
  const read = new OptionReader({ values });
  flagsOf(read, { environment: {}, readFile });
  return read.problems;
}

/** Throws `invalid_argument` with all problems of the options. */
export async function loadOptions(
  commandLine: Values,
  environment: Environment,
  paths = usualPaths,
): Promise<LoadedOptions> {
  const named = commandLine['config-file'];
  const path = typeof named === 'string' ? named : [paths.own].find(existsSync);
  const file = path === undefined ? undefined : parseConfigFile(await readConfigFile(path), path);
  const given = file ? mergeOptions(commandLine, file) : { values: commandLine };
  const read = new OptionReader(given);
  const flags = flagsOf(read, { environment, readFile });
  checkPaths(read, flags);
  read.finish();
  const notes = Object.entries(file?.ignored ?? {}).map(
    ([key, reason]) => `"${key}" in ${path} is ignored: ${reason}`,
  );
  if (path === undefined && existsSync(paths.docker)) {
    notes.push(`${paths.docker} is not read: to use its settings, copy it to ${paths.own}`);
  }
  if (flags.network?.addresses.some(({ port }) => port === plainPort)) {
    notes.push(`port ${plainPort} takes only clients with TLS and a certificate, unlike dockerd's`);
  }
  return { flags, path, values: given.values, notes };
}
