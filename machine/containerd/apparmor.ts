/** Loads the AppArmor profile of containers into the kernel, if AppArmor is enabled. */
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { ProgramFailure, runProgram } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { appArmorProfileName, renderAppArmorProfile } from './apparmor-profile.ts';

/** Loads a profile into the kernel. Rejects with the reason, or `deadline_exceeded`. */
export type LoadProfile = (profile: string) => Promise<void>;

export interface AppArmorState {
  /** Undefined if containers run without a profile. */
  readonly profile: string | undefined;
  /** Why the profile could not be loaded. */
  readonly warning: string | undefined;
}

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

/** Keeps a profile that is already loaded: it may be Docker's or the operator's own version. */
export async function ensureAppArmor(root: string, load: LoadProfile): Promise<AppArmorState> {
  const enabled = await read(root, 'sys/module/apparmor/parameters/enabled');
  if (enabled?.startsWith('Y') !== true) return { profile: undefined, warning: undefined };
  try {
    const loaded = (await read(root, 'sys/kernel/security/apparmor/profiles')) ?? '';
    if (!loaded.split('\n').some((line) => line.startsWith(`${appArmorProfileName} (`))) {
      const library = join(root, 'etc/apparmor.d');
      const own = (await read(root, 'proc/self/attr/current')) ?? '';
      const profile = renderAppArmorProfile({
        hasAbi3: (await read(library, 'abi/3.0')) !== undefined,
        hasTunables: (await read(library, 'tunables/global')) !== undefined,
        hasBase: (await read(library, 'abstractions/base')) !== undefined,
        ownProfile: own.trim().replace(/ \(\w+\)$/, '') || 'unconfined',
      });
      await loadPatiently(load, profile);
    }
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
