/** Explains the failure of a program that has tried to change a read-only path of its project. Pure. */
import { posix } from 'node:path';
import { readStored } from '#model/settings/read';
import { type Labels, settings } from '#model/settings/table';

/** The output of a program has no code but these words of the C library. */
const refusedWrite = /read-only file system/i;

/** `labels` are those of the container, and `lines` the last that it has written. */
export function readOnlyAdvice(
  labels: Labels | undefined,
  lines: readonly string[],
): string | undefined {
  const complaints = lines.filter((line) => refusedWrite.test(line));
  const targets = readStored(labels, settings.files).map(({ target }) => target);
  const isNamed = (name: string): boolean => complaints.some((line) => line.includes(name));
  const target = targets.find(isNamed) ?? targets.find((one) => isNamed(posix.basename(one)));
  if (target === undefined) return undefined;
  return `the carried path at ${target} is read-only: mount it with rw if the program changes it or its owner`;
}
