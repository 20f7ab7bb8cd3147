/**
 * Starts the daemon again in the same process, so that it reads its settings again. This needs no
 * service manager, and one that is there sees no exit.
 */
import { readFileSync } from 'node:fs';
import { keepOpen, replaceProgram } from '#lib/linux/exec';

/** Call this before the daemon closes its inherited sockets, and the result after it has stopped. */
export function prepareRestart(sockets: readonly number[]): () => void {
  // Unlike `process.env`, this still has the variables that describe the inherited sockets.
  const environment = readFileSync('/proc/self/environ', 'utf8').split('\0').filter(Boolean);
  const args = [process.argv0, ...process.execArgv, ...process.argv.slice(1)];
  const fds = sockets.map(keepOpen);
  return () => replaceProgram({ path: process.execPath, args, environment, fds });
}
