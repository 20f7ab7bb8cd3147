/** What it takes of a machine to retire its Docker Engine. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { ProgramName } from '#lib/process/programs';
import type { IptablesDeps } from '#machine/network/firewall/iptables';

/** A process named dockerd in the node's own network namespace. */
export interface EngineProcess {
  readonly pid: number;
  /** The paths of its open files, and of the unix sockets on which it listens. */
  readonly paths: readonly string[];
}

export interface Host extends IptablesDeps {
  readonly clock: Clock;
  engines(): Promise<readonly EngineProcess[]>;
  /** Does nothing if the process has ended. */
  signal(pid: number, signal: 'SIGTERM' | 'SIGKILL'): void;
  /** The path without symbolic links; undefined if nothing is there. */
  realPath(path: string): Promise<string | undefined>;
  isExecutable(path: string): Promise<boolean>;
  /** The paths of the files in the directory and below it; none if it does not exist. */
  filesIn(directory: string): Promise<string[]>;
  /** Unmounts and removes the file of a network namespace. */
  deleteNamespace(path: string): Promise<void>;
  /** The header `Server` of the API at a socket; undefined if no program listens there. */
  serverAt(path: string): Promise<string | undefined>;
  /** Puts a symbolic link in the place of `path`, in one step. */
  link(target: string, path: string): Promise<void>;
  /** Makes these addresses the node's for good. Returns them, and those of earlier calls. */
  keepAddresses(addresses: readonly string[]): Promise<readonly string[]>;
}

/** Returns the output of a program. Throws `failed_precondition` with its complaint if it fails. */
export async function mustRun(
  host: Pick<Host, 'runCommand'>,
  program: ProgramName,
  ...args: readonly string[]
): Promise<string> {
  const { code, stdout, stderr } = await host.runCommand(program, args, '');
  if (code === 0) return stdout.trim();
  const reason = stderr.trim().split('\n').at(-1) || `exit code ${code}`;
  throw new ShoalError('failed_precondition', `${program} ${args.join(' ')} failed: ${reason}`);
}
