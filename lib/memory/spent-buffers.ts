/**
 * Keeps long streams cheap. Node.js allocates a buffer for each read, outside the JavaScript heap.
 * V8 counts such memory against the old generation and marks the whole heap every few megabytes,
 * which takes most of a stream's processor time. A collection of the young generation frees the
 * same buffers in a fraction of a millisecond, so this module runs one first.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Data is often copied twice on its way, and V8 begins to mark after about 8 MiB. */
const spentBytesMax = 2 * 1024 * 1024;
/** Small buffers come with enough other objects to fill the young generation. */
const countedBytesMin = 8 * 1024;

type Collect = (options: { readonly type: 'minor' }) => void;

let collect: Collect | undefined;
let spentBytes = 0;

function exposeCollector(): Collect {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc');
}

/** Call this for each short-lived buffer of a stream. */
export function countSpentBuffer({ length }: Uint8Array): void {
  if (length < countedBytesMin) return;
  spentBytes += length;
  if (spentBytes < spentBytesMax) return;
  spentBytes = 0;
  collect ??= exposeCollector();
  collect({ type: 'minor' });
}
