/**
 * Takes the clusters down before the program ends by a signal, by an uncaught error or because it
 * hangs, so that nothing is left behind.
 */
import { inspect } from 'node:util';

/** Longer than the largest suite with many rounds; a longer run hangs. */
const runMsMax = 3 * 60 * 60 * 1000;
const exitCodeSignalBase = 128;
const signals = { SIGHUP: 1, SIGINT: 2, SIGTERM: 15 } as const;

/**
 * Takes the clusters down when a signal, an error or the time limit ends the program, after calling
 * `before`, which can print partial results. Returns a function that removes the handlers; after
 * that, the caller has to take the clusters down itself.
 */
export function downAtExit(
  clusters: readonly { downNow(): void }[],
  before: () => void,
): () => void {
  const end = (code: number): void => {
    before();
    // `downNow` blocks, so that no other code of this program can restart a host meanwhile.
    for (const cluster of clusters) cluster.downNow();
    process.exit(code);
  };
  const limit = setTimeout(() => end(1), runMsMax);
  const crash = (error: unknown): void => {
    process.stderr.write(`${inspect(error)}\n`);
    end(1);
  };
  process.on('uncaughtException', crash);
  const handlers = Object.entries(signals).map(([name, number]) => {
    const handler = (): void => end(exitCodeSignalBase + number);
    // With `once`, the copy of the signal that npm passes on would end the cleanup half way.
    process.on(name, handler);
    return { name, handler };
  });
  return () => {
    clearTimeout(limit);
    process.removeListener('uncaughtException', crash);
    for (const { name, handler } of handlers) process.removeListener(name, handler);
  };
}
