/** Loads the AppArmor profile of containers into the kernel, if AppArmor is enabled. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { ProgramFailure, runProgram } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { appArmorProfileName, renderAppArmorProfile } from './apparmor-profile.ts';

/** Loads a profile into the kernel. Rejects with the reason, or `deadline_exceeded`. */
export type LoadProfile = (profile: string) => Promise<void>;

export interface AppArmorState {
  /** Undefined if containers run without a profile. */
  readonly profile: string | undefined;
  /** Why the profile could not be loaded or replaced. */
  readonly warning: string | undefined;
}

const libraryFolder = 'etc/apparmor.d';
/** Compiling takes seconds on a slow machine. The daemon waits for it when it starts. */
const loadDeadlineMs = 30_000;
/** A timeout does not show that the profile cannot be loaded, and without it containers get none. */
const loadAttemptsMax = 4;

/** Uses the parser from AppArmor's package. */
export const loadWithParser: LoadProfile = async (profile) => {
  const options = { ...smallJob, input: profile, deadlineMs: loadDeadlineMs };
  // The cache may be on a read-only file system.
  const result = await runProgram(['apparmor_parser', '--skip-cache', '--replace'], options);
  if (result.isLate) {
    throw new ShoalError('deadline_exceeded', `apparmor_parser took over ${loadDeadlineMs} ms`);
  }
  if (result.code !== 0) throw new ProgramFailure('apparmor_parser', result);
};

async function loadPatiently(load: LoadProfile, profile: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await load(profile);
    } catch (error) {
      if (attempt === loadAttemptsMax || !isShoalError(error, 'deadline_exceeded')) throw error;
    }
  }
}

async function read(...path: readonly string[]): Promise<string | undefined> {
  return (await systemDisk.read(join(...path)))?.toString('utf8');
}

/** Whether the file that `pathOf` names for any entry of the folder matches. */
async function hasMatch(folder: string, pathOf: (name: string) => string, pattern: RegExp) {
  for (const name of (await unlessMissing(readdir(folder))) ?? []) {
    // An entry may be a folder, or a process that has just ended.
    const text = await readFile(join(folder, pathOf(name)), 'utf8').catch(() => '');
    if (pattern.test(text)) return true;
  }
  return false;
}

/** The status of a process that is not in a container, where it would have a second pid. */
const engineStatus = /^Name:\tdockerd$.*^NSpid:\t\d+$/ms;
const definition = new RegExp(`^\\s*profile\\s+"?${appArmorProfileName}"?\\s`, 'm');

/** Whether the loaded profile is the operator's, or that of a Docker Engine which still needs it. */
async function isOfOthers(root: string): Promise<boolean> {
  return (
    (await hasMatch(join(root, libraryFolder), (name) => name, definition)) ||
    (await hasMatch(join(root, 'proc'), (pid) => join(pid, 'status'), engineStatus))
  );
}

async function renderFor(root: string): Promise<string> {
  const own = (await read(root, 'proc/self/attr/current')) ?? '';
  return renderAppArmorProfile({
    hasAbi3: (await read(root, libraryFolder, 'abi/3.0')) !== undefined,
    hasTunables: (await read(root, libraryFolder, 'tunables/global')) !== undefined,
    hasBase: (await read(root, libraryFolder, 'abstractions/base')) !== undefined,
    ownProfile: own.trim().replace(/ \(\w+\)$/, '') || 'unconfined',
  });
}

/** Returns a warning if the loaded profile stays although it should not. */
async function replaceProfile(root: string, load: LoadProfile): Promise<string | undefined> {
  try {
    if (!(await isOfOthers(root))) await load(await renderFor(root));
    return undefined;
  } catch (error) {
    return (
      `containers keep the AppArmor profile ${appArmorProfileName} that was loaded earlier, ` +
      `because it cannot be replaced (${explain(error)}); correct that and restart shoald`
    );
  }
}

/**
 * Replaces a profile that an earlier daemon or a stopped Docker Engine has loaded, so that a
 * correction needs no reboot. The kernel applies it to running containers, too.
 */
export async function ensureAppArmor(root: string, load: LoadProfile): Promise<AppArmorState> {
  const enabled = await read(root, 'sys/module/apparmor/parameters/enabled');
  if (enabled?.startsWith('Y') !== true) return { profile: undefined, warning: undefined };
  try {
    const loaded = (await read(root, 'sys/kernel/security/apparmor/profiles')) ?? '';
    if (loaded.split('\n').some((line) => line.startsWith(`${appArmorProfileName} (`))) {
      return { profile: appArmorProfileName, warning: await replaceProfile(root, load) };
    }
    await loadPatiently(load, await renderFor(root));
    return { profile: appArmorProfileName, warning: undefined };
  } catch (error) {
    const remedy = isShoalError(error, 'deadline_exceeded')
      ? 'restart shoald when the machine is less busy'
      : 'install the package apparmor and restart shoald';
    const warning =
      `containers run without AppArmor: the profile ${appArmorProfileName} cannot be loaded ` +
      `(${explain(error)}); ${remedy}`;
    return { profile: undefined, warning };
  }
}
