/** Adds the options of a Docker Engine to the config file of the running daemon. */
import { realpath, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { ShoalError, unlessMissing } from '#lib/errors';
import { definedFields } from '#lib/objects';
import type { AdoptedOptions, DockerOptions } from '#services/daemon/api/backend';
import { adopt, adoptableOptions } from './adoption.ts';
import { readConfigFile } from './config-file.ts';
import { configOf, keyOf, parseObject, withOptions } from './daemon-json.ts';
import type { Environment } from './flags.ts';
import { type ConfigPaths, loadOptions, problemsOf, usualPaths } from './load.ts';
import { isOptionName, type Values } from './options.ts';

export interface RunningOptions {
  readonly commandLine: Values;
  readonly environment: Environment;
  /** The options with which the daemon has started. */
  readonly values: Values;
}

const permissionBits = 0o777;

/** Upper case takes precedence, as for dockerd. */
export function proxiesOf(environment: Environment): Values {
  const variable = (name: string): string | undefined =>
    environment[name] || environment[name.toLowerCase()] || undefined;
  return definedFields({
    'http-proxy': variable('HTTP_PROXY'),
    'https-proxy': variable('HTTPS_PROXY'),
    'no-proxy': variable('NO_PROXY'),
  });
}

function wantedOf({ settings }: DockerOptions): Values {
  const { values, problems, ignored } = configOf(settings, '');
  const others = Object.keys(values).filter((name) => !adoptableOptions.some((o) => o === name));
  const refusals = [...others, ...Object.keys(ignored)].map((key) => `"${key}" is not taken over`);
  const all = [...problems, ...refusals];
  if (all.length === 0) return values;
  throw new ShoalError('invalid_argument', `Settings: ${all.join('; ')}`);
}

/** A config file may be a link, which must stay one. */
async function targetOf(path: string): Promise<string> {
  return (await unlessMissing(realpath(path))) ?? resolve(path);
}

/** Throws `invalid_argument`, and changes nothing, if the daemon could not start with its file. */
export async function adoptIntoFile(
  request: DockerOptions,
  { commandLine, environment, values }: RunningOptions,
  disk: Disk,
  paths: ConfigPaths = usualPaths,
): Promise<AdoptedOptions> {
  const wanted = wantedOf(request);
  const current = await loadOptions(commandLine, environment, paths);
  const path = await targetOf(current.path ?? paths.own);
  const json = parseObject(current.path === undefined ? '' : await readConfigFile(path), path);
  const file = configOf(json, path).values;
  const proxies = Object.entries(proxiesOf(environment)).filter(([name]) => !(name in file));
  const fixed = { ...Object.fromEntries(proxies), ...commandLine };
  const { changes, left } = adopt(wanted, { file, fixed, problemsOf });
  const names = Object.keys(changes).filter(isOptionName);
  if (names.length > 0) {
    if (request.dockerFile !== '' && (await targetOf(request.dockerFile)) === path) {
      throw new ShoalError(
        'failed_precondition',
        `cannot add ${names.map(keyOf).join(', ')} to ${path}, which Docker reads too: ` +
          `copy the file to ${paths.own}, and start shoald with the copy`,
      );
    }
    // A proxy's address may hold a password.
    const keepsMode = !names.some((name) => name.endsWith('-proxy'));
    const mode = keepsMode ? (await unlessMissing(stat(path)))?.mode : undefined;
    const text = `${JSON.stringify(withOptions(json, changes), undefined, 2)}\n`;
    await writeDurable(disk, path, text, mode && mode & permissionBits);
  }
  const isInEffect =
    names.length === 0 &&
    adoptableOptions.every((name) => isDeepStrictEqual(values[name], current.values[name]));
  return { path, added: names.map(keyOf), left, isInEffect };
}
