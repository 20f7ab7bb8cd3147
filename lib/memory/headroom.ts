/**
 * Lets the heap grow while blobs stream. Buffers that wait in a queue survive the collections of
 * spent-buffers.ts, and V8 would mark the whole heap after every 8 MiB of them.
 */
import { setFlagsFromString } from 'node:v8';

/** Of the live heap. V8 also collects after 64 MiB of buffers, whatever the size of the heap. */
const growthPercent = 200;

/** V8 itself lets a busy heap grow to four times its live size. */
const tightGrowthPercent = 40;

/** A small buffer keeps its whole pool alive, and each connection and log entry has some. */
const tightPoolBytes = 512;
const defaultPoolBytes = Buffer.poolSize;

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

let streams = 0;
let isTight = false;

function applyGrowth(): void {
  const otherwise = isTight ? tightGrowthPercent : 0;
  setFlagsFromString(`--heap-growing-percent=${streams > 0 ? growthPercent : otherwise}`);
}

/** For a process with a large live heap: collects more often, except while blobs stream. */
export function keepHeapTight(isWanted: boolean): void {
  if (isTight === isWanted) return;
  isTight = isWanted;
  Buffer.poolSize = isTight ? tightPoolBytes : defaultPoolBytes;
  for (const flag of unsuitedFlags) setFlagsFromString(isTight ? `--no-${flag}` : `--${flag}`);
  applyGrowth();
}

/** Yields the chunks. Afterwards, the heap grows as before. */
export async function* withHeadroom<T>(chunks: AsyncIterable<T>): AsyncGenerator<T> {
  if (streams++ === 0) applyGrowth();
  try {
    yield* chunks;
  } finally {
    if (--streams === 0) applyGrowth();
  }
}
