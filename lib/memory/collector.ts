/** All that Shoal changes about V8's garbage collector while it runs. */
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

/**
 * Keeps a long stream cheap; call it for each of its short-lived buffers. V8 counts their memory
 * against the old generation and marks the whole heap every few megabytes. A collection of the young
 * generation frees them in a fraction of a millisecond, so this function runs one first. With
 * Node.js 24, that saves a third of the processor time of an image import.
 */
export function countSpentBuffer({ length }: Uint8Array): void {
  if (length < countedBytesMin) return;
  spentBytes += length;
  if (spentBytes < spentBytesMax) return;
  spentBytes = 0;
  collect ??= exposeCollector();
  collect({ type: 'minor' });
}

/** No pool of Node.js is as large, so a larger memory belongs to one buffer. */
const ownBytesMin = 128 * 1024;

/**
 * Frees the memory of a large buffer at once, without any collection. The buffer and all views of it
 * become empty. It must come from one of Buffer's functions, and nothing may use it any more.
 */
export function freeBuffer({ buffer }: Uint8Array): void {
  if (buffer instanceof ArrayBuffer && buffer.byteLength >= ownBytesMin) buffer.transfer(0);
}

/**
 * For the result of zlib, whose native object holds it until the next full collection. Moves its memory
 * to a new buffer, which is freed with the young generation.
 */
export function movedBuffer(result: Buffer<ArrayBuffer>): Buffer {
  if (result.buffer.byteLength < ownBytesMin) return result;
  const { byteOffset, length } = result;
  countSpentBuffer(result);
  return Buffer.from(result.buffer.transfer(), byteOffset, length);
}

/** V8 itself lets a busy heap grow to four times its live size. */
const tightGrowthPercent = 40;

/** A small buffer keeps its whole pool alive, and each connection and log entry has some. */
const tightPoolBytes = 512;
const defaultPoolBytes = 8 * 1024;

/** For a process that keeps small buffers for long. Node.js takes them from pools of 64 KiB. */
export function useSmallPools(): void {
  Buffer.poolSize = defaultPoolBytes;
}

/**
 * Defaults of V8 that lengthen the pauses of a process with a large heap. List only flags that are
 * safe to change at run time: changing `concurrent-marking` during a collection crashes Node.js.
 */
const unsuitedFlags = [
  // The young generation is so small that waiting for helper threads takes longer than the work.
  'parallel-scavenge',
  // These tasks follow each other for hundreds of milliseconds, and timers and sockets wait
  // meanwhile. Without them, V8 marks in its helper threads and a little with each allocation.
  'incremental-marking-task',
  // The next collection waits for the helper thread, which takes 100 ms on a busy machine.
  'concurrent-array-buffer-sweeping',
  // After one long list, V8 would allocate the objects of all later answers in the old generation.
  'allocation-site-pretenuring',
];

const reasons = new Set<'nodes' | 'routes'>();

/**
 * For a manager of many nodes, or a node with many routes: collects more often, in shorter steps.
 * With Node.js 24 and 1,000 nodes, that lowers the 99th percentile of the leader's lag by a third or
 * more.
 */
export function keepHeapTight(reason: 'nodes' | 'routes', isWanted: boolean): void {
  const wasTight = reasons.size > 0;
  if (isWanted) reasons.add(reason);
  else reasons.delete(reason);
  const isTight = reasons.size > 0;
  if (isTight === wasTight) return;
  Buffer.poolSize = isTight ? tightPoolBytes : defaultPoolBytes;
  for (const flag of unsuitedFlags) setFlagsFromString(isTight ? `--no-${flag}` : `--${flag}`);
  setFlagsFromString(`--heap-growing-percent=${isTight ? tightGrowthPercent : 0}`);
}
