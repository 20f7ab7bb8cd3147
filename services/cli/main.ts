#!/usr/bin/env node
import { readFile } from 'node:fs/promises';
/**
 * The entry point of the command line `shoal`. A failure prints one line to standard error and
 * exits with code 1.
 */
import { unlessMissing } from '#lib/errors';
import { makeProgram } from './program.ts';
import { run } from './run.ts';

/** The version in package.json, two directories above this one (three in dist/). */
async function readVersion(): Promise<string> {
  for (const up of ['../../package.json', '../../../package.json']) {
    const text = await unlessMissing(readFile(new URL(up, import.meta.url), 'utf8'));
    if (text !== undefined) return String(JSON.parse(text).version);
  }
  return 'unknown';
}

// The reader may close the pipe early, as in `shoal events | head -1`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
});

const { command, context } = makeProgram(await readVersion(), process.env);
process.exitCode = await run(command, context, process.argv.slice(2));
