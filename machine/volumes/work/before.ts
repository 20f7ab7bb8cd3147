/** Runs the command that prepares a task for a backup, such as the dump of a database. */
import { within } from '#lib/clock';
import { isShoalError, messageOf, ShoalError } from '#lib/errors';
import { abortable, ignoreRejection } from '#lib/signal';
import type { Mask } from '#lib/text/mask';
import { OutputTail } from '#lib/text/output-tail';
import { printable } from '#lib/text/printable';
import { shellFor } from '#model/backups/shell';
import { taskIdLabel } from '#model/base/task-name';
import type { ContainerProcess } from '../../runtime/process.ts';
import type { ContainerInfo } from '../../runtime/types.ts';
import type { WorkDeps } from './types.ts';

/** Enough for the dump of a database that fits on one node. */
export const beforeMsMax = 60 * 60_000;
/** The error goes into events and tables. Programs print the reason of a failure last. */
const outputCharsMax = 400;
/** A child that the command has left running may keep its output open. */
const outputWaitMs = 1_000;

type Deps = Pick<WorkDeps, 'clock' | 'runtime' | 'volumeHost'>;

export interface BeforeRequest {
  /** A shell command, and the task to run it in. Empty for none. */
  readonly before: string;
  readonly taskId: string;
  /** That of the task. Without it, an error quotes no output. */
  readonly mask?: Mask | undefined;
}

/** Throws unless the command ends with 0. The error does not quote it: it may have a password. */
export async function runBefore(
  { before: command, taskId, mask }: BeforeRequest,
  deps: Deps,
  signal: AbortSignal,
): Promise<void> {
  const { clock, runtime, volumeHost } = deps;
  if (taskId === '') throw failure('cannot run: no task with the volumes is running');
  const all = await runtime.containers.list();
  const container = all.find(({ labels }) => labels[taskIdLabel] === taskId);
  if (container?.state !== 'running') {
    const state = container?.state === 'paused' ? 'is paused' : 'does not run';
    throw failure(`cannot run: task ${container?.name ?? printable(taskId)} ${state}`);
  }
  signal.throwIfAborted();
  const process = await start(command, container, deps);
  const output = new OutputTail();
  const reading = ignoreRejection(readInto(output, process));
  let code: number | undefined;
  try {
    code = await within(clock, beforeMsMax, abortable(process.exit, signal));
    if (code === 0) return;
    if (code !== undefined) await within(clock, outputWaitMs, Promise.allSettled([reading]));
  } finally {
    process.output.close();
    if (code === undefined) volumeHost?.killProcess(process.pid);
  }
  const how =
    code === undefined ? `was killed after ${beforeMsMax / 60_000} minutes` : `ended with ${code}`;
  const quote = printable(mask ? output.lines(mask, outputCharsMax).join(' | ') : '');
  throw failure(`${how} in task ${container.name}${quote && `: ${quote}`}`);
}

async function readInto(tail: OutputTail, { output }: ContainerProcess): Promise<void> {
  for await (const { stream, data } of output) tail.add(stream, data);
}

async function start(
  command: string,
  { id, name }: ContainerInfo,
  { runtime }: Deps,
): Promise<ContainerProcess> {
  try {
    return await runtime.containers.startProcess(id, {
      ...{ command: shellFor(command), env: [], workingDirectory: '', user: '' },
      ...{ hasTerminal: false, isPrivileged: false },
      streams: { stdin: false, stdout: true, stderr: true },
    });
  } catch (error) {
    if (!isShoalError(error) || error.code === 'unavailable') throw error;
    throw failure(`cannot be started with /bin/sh in task ${name}: ${messageOf(error)}`);
  }
}

function failure(what: string): ShoalError {
  return new ShoalError('failed_precondition', `the command of shoal.backup.before ${what}`);
}
