/**
 * Runs a program with its own processes and its own small file system in memory. The kernel removes
 * both when the program or the daemon ends, so no checkout, key or process is left behind.
 */
import type { Command } from '#lib/process/programs';
import { type ProgramResult, runProgram } from '#lib/process/run';
import { inShell, sh } from '#lib/process/script';
import { gitLimits } from '#model/git/limits';
import { sandbox } from '#model/git/order';

export interface SandboxOptions {
  /** The content of the files in the home directory, by name. */
  readonly files: Readonly<Record<string, string>>;
  /** The path of the API's socket outside. */
  readonly socket?: string;
  readonly input?: string;
  readonly searchPath: string;
  /** The daemon's SHOAL_CODE_CACHE. */
  readonly codeCache?: string | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

const { root, home, checkout, userId } = sandbox;
const capacity = `size=${gitLimits.checkoutMiB}m,nr_inodes=${gitLimits.checkoutFiles}`;

/**
 * The input begins with a line for each file, and an empty one. ssh needs its user in /etc/passwd.
 * The shell stays the first process, as root: a change of the user would undo `--kill-child`.
 */
const script = sh`
mount -n -t tmpfs -o ${capacity},mode=750,gid=${userId},nosuid,nodev,noexec shoal-git ${root}
umask 022
mkdir ${home} ${checkout}
echo 'shoal-git:x:${userId}:${userId}::${home}:/bin/sh' >${root}/passwd
mount -n --bind ${root}/passwd /etc/passwd
if [ "$1" ]; then : >${sandbox.socket}; mount -n --bind "$1" ${sandbox.socket}; fi
shift
umask 077
while read -r name text && [ "$name" ]; do printf '%b\\n' "$text" >"${home}/$name"; done
umask 022
chown -R ${userId}:${userId} ${home} ${checkout}
cd ${checkout}
setpriv --no-new-privs "$@"
exit`;

/** Put it before a command that does not give up root by itself. */
export const withoutRoot: Command = [
  'setpriv',
  `--reuid=${userId}`,
  `--regid=${userId}`,
  '--clear-groups',
];

/** Rejects with the signal's reason. */
export async function runInSandbox(
  command: Command,
  options: SandboxOptions,
): Promise<ProgramResult> {
  const { files, socket = '', input = '', searchPath, deadlineMs, signal } = options;
  const lines = Object.entries(files).map(
    ([name, text]) => `${name} ${text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`,
  );
  const result = await runProgram(
    [
      'unshare',
      '--pid',
      '--kill-child',
      '--mount-proc',
      ...inShell(['sh', '-e'], script),
      'sh',
      socket,
      ...command,
    ],
    {
      ...{ lifetime: 'with daemon', memory: 'ordinary', deadlineMs, signal },
      env: {
        PATH: searchPath,
        HOME: home,
        SHOAL_CODE_CACHE: options.codeCache ?? '',
        GIT_CONFIG_NOSYSTEM: '1',
        GIT_TERMINAL_PROMPT: '0',
      },
      input: `${lines.join('')}\n${input}`,
    },
  );
  signal.throwIfAborted();
  return result;
}
