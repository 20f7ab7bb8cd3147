/**
 * Lets the heap grow while blobs stream. Buffers that wait in a queue survive the collections of
 * spent-buffers.ts, and V8 would mark the whole heap after every 8 MiB of them.
 */
import { setFlagsFromString } from 'node:v8';

/** Of the live heap. V8 also collects after 64 MiB of buffers, whatever the size of the heap. */
const growthPercent = 200;

let streams = 0;

/** Yields the chunks. Afterwards, V8 chooses the growth itself again. */
export async function* withHeadroom<T>(chunks: AsyncIterable<T>): AsyncGenerator<T> {
  if (streams++ === 0) setFlagsFromString(`--heap-growing-percent=${growthPercent}`);
  try {
    yield* chunks;
  } finally {
    if (--streams === 0) setFlagsFromString('--heap-growing-percent=0');
  }
}
