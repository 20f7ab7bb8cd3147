/**
 * Mounts in a mount namespace of their own. No other program sees them, and the kernel removes them
 * with the last descriptor, even after a crash of this process.
 */
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { explain, ShoalError } from '#lib/errors';
import { mustRun, ProgramFailure } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { withUnshared } from '#lib/process/unshare';

/** A mount takes milliseconds, unless the server of a remote file system is silent. */
const mountJob = { ...smallJob, deadlineMs: 10_000 };
/** O_PATH: neither reads the directory nor needs rights for that. */
const pathOnly = 0o10000000;

export interface FirstMount {
  /** The working directory for relative paths in the options. */
  readonly folder: string;
  /** For mount(8). */
  readonly args: readonly string[];
}

export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
}

/** A container may create a device file, but this process must never open it by mistake. */
export const safeOptions = 'nodev,nosuid,noexec';

export class PrivateMounts {
  /** The mounted directory. */
  readonly root: FileHandle;
  /** Keeps the namespace. */
  readonly #namespace: FileHandle;

  private constructor(root: FileHandle, namespace: FileHandle) {
    this.root = root;
    this.#namespace = namespace;
  }

  /** Mounts at `point`, which may be the same directory for all namespaces. Errors: unavailable. */
  static async open({ folder, args }: FirstMount, point: string): Promise<PrivateMounts> {
    // Mounts that the node removes meanwhile disappear here, too, but not the other way round.
    const options = ['--mount', '--propagation', 'slave'];
    const mountIn = async (pid: number): Promise<PrivateMounts> => {
      const process = `/proc/${pid}`;
      await mount([`--mount=${process}/ns/mnt`, `--wd=${process}/root${folder}`], [...args, point]);
      const namespace = await open(`${process}/ns/mnt`, 'r');
      try {
        const flags = pathOnly | constants.O_DIRECTORY;
        return new PrivateMounts(await open(`${process}/root${point}`, flags), namespace);
      } catch (error) {
        await namespace.close();
        throw error;
      }
    };
    return withUnshared(options, mountIn).catch((error: unknown) => {
      throw cannotMount(error);
    });
  }

  /** Other processes can enter the namespace by this path. */
  get namespacePath(): string {
    return `/proc/${process.pid}/fd/${this.#namespace.fd}`;
  }

  async close(): Promise<void> {
    await this.root.close();
    await this.#namespace.close();
  }
}

/** Adds a mount to a namespace, with all that is mounted below its source. Errors: unavailable. */
export function bindIn(
  namespace: string,
  { source, target, isReadOnly }: BindMount,
): Promise<void> {
  const options = `rbind,${safeOptions}${isReadOnly ? ',ro' : ''}`;
  return mount([`--mount=${namespace}`], ['-o', options, '--', source, target]).catch(
    (error: unknown) => {
      throw cannotMount(error);
    },
  );
}

/** Runs mount(8) in another namespace. `place` has the options for nsenter(1). */
async function mount(place: readonly string[], args: readonly string[]): Promise<void> {
  await mustRun(['nsenter', ...place, '--', 'mount', ...args], mountJob);
}

function cannotMount(cause: unknown): ShoalError {
  const output = cause instanceof ProgramFailure ? cause.result.stderr : explain(cause);
  const [line = ''] = output.trim().split('\n');
  const reason = line || 'mount did not answer';
  const message = `the files of the container cannot be mounted: ${reason}`;
  return new ShoalError('unavailable', message, { cause });
}
