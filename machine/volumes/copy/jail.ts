/**
 * Runs a program in a root that has only the system's programs and the directories of a pass. A
 * symbolic link that a container plants during the copy, or that another node sends, then leads
 * nowhere. The kernel ends all of its processes and mounts when it is killed or the daemon dies.
 */
import { spawn } from 'node:child_process';
import { lstat, mkdir, readlink, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Duplex, Readable, Writable } from 'node:stream';
import { ownerOnly } from '#lib/disk/disk';
import { ShoalError, unlessMissing } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';

/** The programs of a pass must lie in these directories. */
export const programDirectories = ['/usr/local/bin', '/usr/bin', '/bin'] as const;
const systemDirectories = ['usr', 'bin', 'lib', 'lib64'];
const environment = {
  PATH: [...programDirectories, '/usr/sbin', '/sbin'].join(':'),
  LC_ALL: 'C',
};
const killedCode = 137;

/** The directories of the host that the program sees, by their names in its root. */
export interface JailMounts {
  /** Read-only. */
  readonly from?: string;
  readonly to?: string;
  readonly work?: string;
}

export interface JailRequest {
  readonly command: readonly string[];
  readonly mounts: JailMounts;
  /** Tasks wait for the program. Otherwise it leaves them the processors and the disk. */
  readonly isUrgent: boolean;
}

export interface Jailed {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** The program's descriptor 3. */
  readonly socket: Duplex;
  /** The exit code, once no process is left and the outputs are read. */
  readonly ended: Promise<number>;
}

/**
 * A bind mount leaves out what is mounted below its source. glibc needs /proc to change modes, and
 * older kernels cannot limit it to the processes, so they do without.
 */
const enter = `
root=$1; shift
bind() { mount --no-mtab --bind -o "nodev,nosuid,$1" -- "$2" "$root/$3"; }
bind ro "$root" .
while [ "$1" != -- ]; do bind "$1" "$2" "$3"; shift 3; done; shift
mount --no-mtab -t proc -o ro,subset=pid proc "$root/proc" 2>/dev/null || true
exec chroot "$root" "$@"`;

export class Jail {
  readonly #root: string;
  /** The arguments of `bind` for the system's directories. */
  readonly #system: readonly string[];

  private constructor(root: string, system: readonly string[]) {
    this.#root = root;
    this.#system = system;
  }

  /** Makes the mount points in `root`, which must not exist. */
  static async create(root: string): Promise<Jail> {
    const directories = ['from', 'to', 'work', 'proc', 'dev'];
    const system: string[] = [];
    await mkdir(root, { recursive: true, mode: ownerOnly.directory });
    for (const name of systemDirectories) {
      const status = await unlessMissing(lstat(`/${name}`));
      if (status?.isSymbolicLink()) await symlink(await readlink(`/${name}`), join(root, name));
      if (status?.isDirectory() !== true) continue;
      directories.push(name);
      system.push('ro', `/${name}`, name);
    }
    for (const name of directories) await mkdir(join(root, name));
    // The shell opens it for commands in the background.
    await writeFile(join(root, 'dev/null'), '');
    return new Jail(root, system);
  }

  /** `ended` rejects with the reason of the signal, which kills the program. */
  start({ command, mounts, isUrgent }: JailRequest, signal: AbortSignal): Jailed {
    signal.throwIfAborted();
    const binds = Object.entries(mounts).flatMap(([name, path]) => [
      name === 'from' ? 'noexec,ro' : 'noexec',
      path,
      name,
    ]);
    const args = [
      ['--pdeathsig=KILL'],
      // The daemon is protected when memory runs out; a copy must not inherit that.
      ['choom', '--adjust=0', '--'],
      isUrgent ? [] : ['nice', '-n', '10', 'ionice', '--ignore', '-c', '2', '-n', '7'],
      ['unshare', '--pid', '--kill-child', '--mount', '--propagation=slave'],
      ['sh', '-ec', enter, 'sh', this.#root, ...this.#system, ...binds, '--', ...command],
    ].flat();
    const child = spawn('setpriv', args, {
      cwd: '/',
      env: environment,
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    });
    const ended = new Promise<number>((resolve, reject) => {
      const kill = (): void => {
        child.kill('SIGKILL');
        // Only standard error stays open, which tells when the last process has ended.
        for (const index of [0, 1, 3]) child.stdio[index]?.destroy();
      };
      signal.addEventListener('abort', kill, { once: true });
      child.on('error', (cause) => {
        const message = `setpriv of util-linux cannot be run: ${cause.message}`;
        reject(new ShoalError('unavailable', message));
      });
      child.on('close', (code) => {
        signal.removeEventListener('abort', kill);
        if (signal.aborted) reject(signal.reason);
        else resolve(code ?? killedCode);
      });
    });
    const { stdin, stdout, stderr } = child;
    const socket = child.stdio[3] as Duplex;
    // A program that ends early closes them, and its exit code tells why.
    for (const stream of [stdin, socket]) stream.on('error', () => undefined);
    return { stdin, stdout, stderr, socket, ended: ignoreRejection(ended) };
  }
}
