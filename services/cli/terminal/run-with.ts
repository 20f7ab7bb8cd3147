/** Runs a program of the user, such as ssh, which prints to the user's terminal. */

import { spawn } from 'node:child_process';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { RunWith } from '#services/workflows/context/context';

export const runWith: RunWith = (program, args, input, onOutput) =>
  new Promise((resolve, reject) => {
    const child =
      onOutput === undefined
        ? spawn(program, args, { stdio: ['pipe', 'inherit', 'inherit'] })
        : spawn(program, args);
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => onOutput?.(text));
    }
    child.on('error', (cause) => {
      reject(new Error(`cannot run ${program}: ${cause.message}`, { cause }));
    });
    child.on('close', (code) => resolve(code ?? 1));
    // The program may end before it has read everything, and its exit code says why.
    pipeline(Readable.from(input), child.stdin).catch(() => {});
  });
