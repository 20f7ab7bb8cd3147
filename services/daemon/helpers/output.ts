/**
 * The entry point of the process that copies the output of containers whose shims have given up.
 * shoald starts it after a failure of the disk, and names one stream on each line of its input. It
 * outlives shoald, and ends when its input and all streams have ended. It prints each failure.
 */
import { createInterface } from 'node:readline';
import { systemClock } from '#lib/clock';
import { explain } from '#lib/errors';
import { isErrno } from '#lib/linux/native';
import { tryParseJson } from '#lib/objects';
import { copyOutput, type StalledStream } from '#machine/logs/copy-output';

process.title = 'shoal-output';
// The reader may have ended.
process.stdout.on('error', () => undefined);
createInterface(process.stdin).on('line', (line) => {
  const stream = tryParseJson(line) as StalledStream | undefined;
  // The daemon was killed in the middle of this line. The next daemon names the stream again.
  if (stream === undefined) return;
  copyOutput(stream, systemClock).catch((error: unknown) => {
    const hasEnded = isErrno(error, 'ENOENT', 'ESRCH', 'EBADF');
    if (!hasEnded) process.stdout.write(`${stream.path}: ${explain(error)}\n`);
  });
});
