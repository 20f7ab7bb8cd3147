/** A saved state is restored in memory, and nothing else limits its size. */
import { humanSize } from '../text/human.ts';

/** A restore holds the file, its plain text and the objects, and frees them late. */
export const memoryPerStateByte = 4;

/** The file and its plain text alone would fill the memory, and the kernel would end the daemon. */
export function stateBytesMaxIn(memoryBytes: number): number {
  return memoryBytes / 2;
}

export function stateTooLargeText(what: string, memoryBytes: number): string {
  const [memory, limit] = [memoryBytes, stateBytesMaxIn(memoryBytes)].map((one) => humanSize(one));
  return (
    `${what} has more than ${limit}, which is too much for the ${memory} of memory of this machine: ` +
    `restore it on one whose memory is ${memoryPerStateByte} times the size of the state`
  );
}
