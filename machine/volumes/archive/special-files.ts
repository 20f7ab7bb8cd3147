/**
 * Finds the files that archives leave out: sockets, which only their server can create again, and
 * devices. On the node's own disk, a restored device file would give every user of the machine
 * access to the device. find(1) descends step by step, into trees of any depth.
 */
import { explain, ShoalError } from '#lib/errors';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { abortable } from '#lib/signal';

/** Names shown to the user. */
const namesMax = 10;
const outputBytesMax = 16 * 1024 * 1024;

/** Returns a note for the first sockets below the directory, and one for the others. */
export function noteSockets(directory: string, signal: AbortSignal): Promise<readonly string[]> {
  return noteFiles(directory, 'socket', ['-type', 's', '-printf', '%P\\n'], signal);
}

/** Removes all device files below the directory, and returns notes as `noteSockets`. */
export function removeDevices(directory: string, signal: AbortSignal): Promise<readonly string[]> {
  const isDevice = ['(', '-type', 'b', '-o', '-type', 'c', ')'];
  return noteFiles(directory, 'device', [...isDevice, '-printf', '%P\\n', '-delete'], signal);
}

async function noteFiles(
  directory: string,
  kind: string,
  expression: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  try {
    const options = { ...smallJob, outputBytesMax, signal };
    const finding = mustRun(['find', directory, '-xdev', ...expression], options);
    const stdout = await abortable(finding, signal);
    const names = stdout.split('\n').filter((name) => name !== '');
    const notes = names.slice(0, namesMax).map((name) => `${name}: ${kind} left out`);
    const more = names.length - notes.length;
    return more > 0 ? [...notes, `${kind}s left out: ${more} more`] : notes;
  } catch (cause) {
    signal.throwIfAborted();
    const message = `the volume cannot be searched for special files: ${explain(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}
