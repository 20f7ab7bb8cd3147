/** Starts the program that works on the files of a container in the daemon's place. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { FileHandle } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { ErrorCode } from '#lib/errors';

/** The child's descriptor of the container's root directory. */
export const rootDescriptor = 3;

export interface ChildError {
  readonly code: ErrorCode;
  readonly message: string;
}

/** The child does the one job that it is sent. */
export function startFileProgram(root: FileHandle): ChildProcess {
  return spawn(process.execPath, helperArguments('files'), {
    stdio: ['pipe', 'pipe', 'ignore', root.fd, 'ipc'],
  });
}

/** The program is beside the daemon's bundle. The sources need the daemon's condition. */
export function helperArguments(name: 'files' | 'output'): string[] {
  const { url } = import.meta;
  if (!url.endsWith('.ts')) return [fileURLToPath(new URL(`../${name}/main.js`, url))];
  const main = fileURLToPath(new URL(`../../services/daemon/helpers/${name}.ts`, url));
  return ['--conditions=source', main];
}
