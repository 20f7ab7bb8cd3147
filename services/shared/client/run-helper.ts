/** Runs the user's credential helpers. */
import { execFile } from 'node:child_process';
import type { RunHelper } from '#lib/credential-helper';

/** A helper may wait while the user unlocks a keychain. */
const helperDeadlineMs = 120_000;
/** The longest tokens have a few kilobytes. */
const outputBytesMax = 1024 * 1024;

function whyNotRun({ code, killed }: { code?: unknown; killed?: boolean | undefined }): string {
  if (code === 'ENOENT') {
    return 'is not in the PATH: install it, or remove it from "credsStore" and "credHelpers" in config.json';
  }
  if (code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') return `wrote over ${outputBytesMax} bytes`;
  if (killed === true) return `did not answer within ${helperDeadlineMs / 1000} s`;
  return typeof code === 'string' ? `cannot be run: ${code}` : 'was killed';
}

export function helperRunner(variable: (name: string) => string | undefined): RunHelper {
  const options = {
    env: { ...process.env, PATH: variable('PATH') },
    timeout: helperDeadlineMs,
    killSignal: 'SIGKILL',
    maxBuffer: outputBytesMax,
  } as const;
  return (program, args, input) =>
    new Promise((resolve, reject) => {
      const child = execFile(program, args, options, (error, stdout, stderr) => {
        const code = error === null ? 0 : error.code;
        if (typeof code === 'number') resolve({ code, stdout, stderr });
        // The error itself quotes the output.
        else reject(new Error(`the credential helper ${program} ${whyNotRun(error ?? {})}`));
      });
      // The program may end without reading, and its exit code says why.
      child.stdin?.on('error', () => undefined).end(input);
    });
}
