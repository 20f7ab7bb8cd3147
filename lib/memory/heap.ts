/** The size of the heap, and estimates of what values take in it. */
import { getHeapStatistics } from 'node:v8';

/** Node.js derives it from the machine's memory, unless `--max-old-space-size` sets it. */
export function heapLimitBytes(): number {
  return getHeapStatistics().heap_size_limit;
}

const fieldBytes = 8;
const headerBytes = 24;

const known = new WeakMap<object, number>();

/** Estimates the memory of a copy of an immutable message, and remembers the result. */
export function copyBytes(message: object | undefined): number {
  if (message === undefined) return 0;
  const bytes = known.get(message) ?? bytesOf(message);
  known.set(message, bytes);
  return bytes;
}

function bytesOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) {
    return value.length === 0 ? 0 : headerBytes + value.length;
  }
  if (typeof value !== 'object' || value === null) return 0;
  // The keys of a message are shared, but those of a map such as the labels are not.
  let bytes = 0;
  for (const [key, item] of Object.entries(value)) {
    bytes += fieldBytes + bytesOf(item) + (typeof item === 'string' ? key.length : 0);
  }
  return bytes === 0 ? 0 : headerBytes + bytes;
}
