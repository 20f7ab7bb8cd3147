/** Reads the options of the Docker Engine on this machine: `info`, flags, file and environment. */
import { readdir, readFile, readlink, realpath, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { isSystemError } from '#lib/disk/problem';
import { isShoalError, messageOf, unlessMissing } from '#lib/errors';
import type { Fields } from '#lib/objects';
import { parsePairs } from '#lib/text/units';
import { proxiesOf } from '#services/daemon/options/adopt-file';
import { readConfigFile } from '#services/daemon/options/config-file';
import { parseObject } from '#services/daemon/options/daemon-json';
import { problemsOf, usualPaths } from '#services/daemon/options/load';
import type { Client } from '#services/shared/client/client';
import type { Finding } from '../finding.ts';
import { parseDockerdFlags } from './dockerd-flags.ts';
import { type EngineOptions, type OptionsInfo, translateOptions } from './translate.ts';

export interface FoundOptions extends EngineOptions {
  /** The Engine's config file; empty if it is unknown. */
  readonly path: string;
}

export interface SystemPaths {
  readonly proc: string;
  /** The file that dockerd reads without `--config-file`. */
  readonly configFile: string;
}

type ProcessOptions = Omit<FoundOptions, 'info'>;

const systemPaths: SystemPaths = { proc: '/proc', configFile: usualPaths.docker };

async function wordsOf(path: string): Promise<string[]> {
  return (await readFile(path, 'utf8')).split('\0').slice(0, -1);
}

/** The folders below /proc of all processes named dockerd. */
async function findEngines(proc: string): Promise<string[]> {
  const found: string[] = [];
  for (const pid of (await readdir(proc)).filter((name) => /^\d+$/.test(name))) {
    const name = await unlessMissing(readFile(join(proc, pid, 'comm'), 'utf8'), 'ESRCH');
    if (name?.trim() === 'dockerd') found.push(join(proc, pid));
  }
  return found;
}

/** Reads the files as the process sees them: an Engine in a container has others than this node. */
async function readProcess(folder: string, usualFile: string): Promise<ProcessOptions> {
  const flags = parseDockerdFlags((await wordsOf(join(folder, 'cmdline'))).slice(1));
  let found: ProcessOptions = { settings: flags.settings, proxies: {}, path: '', problem: '' };
  try {
    const path = resolve(await readlink(join(folder, 'cwd')), flags.configFile ?? usualFile);
    const proxies = proxiesOf(parsePairs(await wordsOf(join(folder, 'environ'))));
    found = { ...found, path, proxies };
    const seen = join(folder, 'root', path);
    if (flags.configFile === undefined && !(await unlessMissing(stat(seen)))) return found;
    const file: Fields = parseObject(await readConfigFile(seen), path);
    return { ...found, settings: { ...file, ...flags.settings } };
  } catch (error) {
    if (!isSystemError(error) && !isShoalError(error, 'invalid_argument')) throw error;
    return { ...found, problem: messageOf(error) };
  }
}

/** With `userns-remap`, the directory in `info` is one below the data root. */
async function hasRoot({ settings }: ProcessOptions, { DockerRootDir }: OptionsInfo) {
  const named = String(settings['data-root'] || settings.graph || '/var/lib/docker');
  const real = (await unlessMissing(realpath(named), 'EACCES')) ?? resolve(named);
  return [DockerRootDir, DockerRootDir.replace(/\/\d+\.\d+$/, '')].includes(real);
}

/** Whether the process has the same root directory as this one. */
async function isOnHost(folder: string): Promise<boolean> {
  const [own, its] = [await stat('/'), await unlessMissing(stat(join(folder, 'root')), 'EACCES')];
  return its === undefined || (own.dev === its.dev && own.ino === its.ino);
}

export async function readEngineOptions(
  engine: Pick<Client, 'get'>,
  { proc, configFile }: SystemPaths = systemPaths,
): Promise<FoundOptions> {
  const info = await engine.get<OptionsInfo>('/info');
  const candidates: (ProcessOptions & { readonly isOnHost: boolean })[] = [];
  for (const folder of await findEngines(proc)) {
    const found = await unlessMissing(readProcess(folder, configFile), 'ESRCH');
    // A file that cannot be read may name the data root.
    if (found === undefined || (found.problem === '' && !(await hasRoot(found, info)))) continue;
    candidates.push({ ...found, isOnHost: await isOnHost(folder) });
  }
  // Engines in containers, as for CI, have the usual data root too.
  const rankOf = (each: (typeof candidates)[number]): number =>
    (each.isOnHost ? 0 : 2) + (each.problem === '' ? 0 : 1);
  const [best] = candidates.sort((a, b) => rankOf(a) - rankOf(b));
  const problem = `no process dockerd on this machine has the data root ${info.DockerRootDir}`;
  return { info, ...(best ?? { settings: {}, proxies: {}, path: '', problem }) };
}

/** Reports the options of the Engine that Shoal would not take over. Changes nothing. */
export async function optionFindings(engine: Client): Promise<Finding[]> {
  return [...translateOptions(await readEngineOptions(engine), problemsOf).findings];
}
