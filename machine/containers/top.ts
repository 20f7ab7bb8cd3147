/** Lists the processes of a container with ps(1) of the node, as Docker does. */
import { ShoalError } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';

export interface ProcessTable {
  readonly titles: readonly string[];
  readonly processes: readonly (readonly string[])[];
}

const defaultArgs = '-ef';

/** A heading such as `-o user=PID` would make another column look like the process id. */
const fakeHeading = /\s\S*=\s*PID\S*/;

/** Keeps the rows of these processes. The last column, the command, may contain spaces. */
export function parseProcesses(output: string, pids: ReadonlySet<number>): ProcessTable {
  const [head = '', ...rows] = output.split('\n').filter((line) => line.trim() !== '');
  const titles = head.trim().split(/\s+/);
  const pidColumn = titles.indexOf('PID');
  if (pidColumn < 0) {
    throw new ShoalError('invalid_argument', "Couldn't find PID field in ps output");
  }
  const processes: string[][] = [];
  for (const row of rows) {
    const fields = row.trim().split(/\s+/);
    if (!pids.has(Number(fields[pidColumn]))) continue;
    const last = titles.length - 1;
    processes.push([...fields.slice(0, last), fields.slice(last).join(' ')]);
  }
  return { titles, processes };
}

/** `args` are options of ps(1); `-ef` by default. Errors: invalid_argument with the text of ps. */
export async function listProcesses(
  args: string,
  pids: readonly number[],
  runCommand: RunCommand,
): Promise<ProcessTable> {
  const words = (args.trim() || defaultArgs).split(/\s+/);
  if (fakeHeading.test(` ${words.join(' ')}`)) {
    throw new ShoalError('invalid_argument', 'specifying "PID" as a custom heading is not allowed');
  }
  let result = await runCommand('ps', [...words, `-q${pids.join(',')}`], '');
  // Some options, such as `f`, do not go together with a list of processes.
  if (result.code !== 0) result = await runCommand('ps', words, '');
  if (result.code !== 0) {
    throw new ShoalError(
      'invalid_argument',
      `ps: ${result.stderr.trim() || `code ${result.code}`}`,
    );
  }
  return parseProcesses(result.stdout, new Set(pids));
}
