#!/usr/bin/env node
/**
 * The entry point of the command line `shoal`. A failure prints one line to standard error and
 * exits with code 1.
 */
import { allowSlowAddresses } from '#lib/ip/address-attempts';
import { readVersion } from '#lib/version';
import { makeProgram } from './program.ts';
import { run } from './run.ts';

// The reader may close the pipe early, as in `shoal events | head -1`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
});

async function main(): Promise<void> {
  // This code stays if the process runs out of work before the command has ended.
  process.exitCode = 1;
  allowSlowAddresses();
  const args = process.argv.slice(2);
  const { command, context } = await makeProgram({
    version: readVersion(),
    env: process.env,
    args,
  });
  process.exitCode = await run(command, context, args);
}

void main();
