/**
 * Turns pieces of any size into chunks of one size, and yields to the event loop in between: a
 * state machine that produces its pieces synchronously must not delay heartbeats.
 */
import type { Clock } from '#lib/clock';

/** Longest time to produce pieces without yielding to the event loop. */
const sliceMs = 2;

export interface Pacing {
  readonly clock: Clock;
  /** Runs the callback after the current turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

export async function* rechunk(
  pieces: AsyncIterable<Uint8Array>,
  sizeBytes: number,
  pacing: Pacing,
): AsyncIterable<Uint8Array> {
  let chunk = Buffer.allocUnsafe(sizeBytes);
  let filled = 0;
  let sliceStart = pacing.clock.monotonic();
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length;) {
      const count = Math.min(piece.length - at, sizeBytes - filled);
      chunk.set(piece.subarray(at, at + count), filled);
      at += count;
      filled += count;
      if (filled < sizeBytes) continue;
      yield chunk;
      chunk = Buffer.allocUnsafe(sizeBytes);
      filled = 0;
    }
    if (pacing.clock.monotonic() - sliceStart >= sliceMs) {
      await new Promise<void>((resolve) => pacing.defer(resolve));
      sliceStart = pacing.clock.monotonic();
    }
  }
  if (filled > 0) yield chunk.subarray(0, filled);
}
