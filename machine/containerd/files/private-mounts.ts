/**
 * Mounts in a mount namespace of their own. No other program sees them, and the kernel removes them
 * with the last descriptor, even after a crash of this process.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { promisify } from 'node:util';
import { ShoalError } from '#lib/errors';

const run = promisify(execFile);
/** A mount takes milliseconds, unless the server of a remote file system is silent. */
const mountWaitMsMax = 10_000;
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

/** Mounts each source with everything that is mounted below it. */
const bindScript = `
while [ $# -gt 0 ]; do
  mount -o "$1" -- "$2" "$3" || exit 1
  shift 3
done`;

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
    const unshare = ['--mount', '--propagation', 'slave', '--'];
    const script = 'mount "$@" && echo mounted && exec cat';
    const child = spawn('unshare', [...unshare, 'sh', '-c', script, 'sh', ...args, point], {
      cwd: folder,
      stdio: 'pipe',
      timeout: mountWaitMsMax,
      killSignal: 'SIGKILL',
    });
    const ended = new Promise((resolve) => child.once('close', resolve));
    try {
      await mounted(child);
      const process = `/proc/${child.pid}`;
      const namespace = await open(`${process}/ns/mnt`, 'r');
      try {
        const flags = pathOnly | constants.O_DIRECTORY;
        return new PrivateMounts(await open(`${process}/root${point}`, flags), namespace);
      } catch (error) {
        await namespace.close();
        throw error;
      }
    } finally {
      child.stdin.end();
      await ended;
    }
  }

  /** Adds mounts below the root. Errors: unavailable. */
  async bind(mounts: readonly BindMount[]): Promise<void> {
    if (mounts.length === 0) return;
    const args = mounts.flatMap(({ source, target, isReadOnly }) => [
      `rbind,${safeOptions}${isReadOnly ? ',ro' : ''}`,
      source,
      target,
    ]);
    const namespace = `--mount=/proc/${process.pid}/fd/${this.#namespace.fd}`;
    try {
      const options = { timeout: mountWaitMsMax };
      await run('nsenter', [namespace, '--', 'sh', '-c', bindScript, 'sh', ...args], options);
    } catch (cause) {
      throw cannotMount((cause as { stderr?: string }).stderr ?? '', cause);
    }
  }

  async close(): Promise<void> {
    await this.root.close();
    await this.#namespace.close();
  }
}

/** Resolves once the program has mounted. */
async function mounted(child: ChildProcess): Promise<void> {
  const { stdout, stderr } = child;
  let reason = '';
  stderr?.on('data', (chunk: Buffer) => {
    reason += chunk.toString();
  });
  child.stdin?.on('error', () => undefined);
  const failed = new Promise<never>((_, reject) => {
    child.once('error', (cause) => reject(cannotMount('', cause)));
    child.once('close', () => reject(cannotMount(reason, undefined)));
  });
  if (stdout !== null) await Promise.race([once(stdout, 'data'), failed]);
}

function cannotMount(output: string, cause: unknown): ShoalError {
  const [line = ''] = output.trim().split('\n');
  const reason = line || 'mount did not answer';
  const message = `the files of the container cannot be mounted: ${reason}`;
  return new ShoalError('unavailable', message, { cause });
}
