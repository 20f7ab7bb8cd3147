/** Runs a program of the machine, for commands that end soon after. */
import { execFile } from 'node:child_process';
import { killedCode, type RunCommand } from '#machine/network/command';

const deadlineMs = 20_000;
/** A ruleset with long lists of blocked addresses. */
const outputBytesMax = 64 * 1024 * 1024;
/** The exit code of a shell for a program that it does not find. */
const notFoundCode = 127;

/** Never rejects: a program that cannot be run is a failed result. */
export const runProgram: RunCommand = (program, args, input) =>
  new Promise((resolve) => {
    const settings = { timeout: deadlineMs, maxBuffer: outputBytesMax, env: environment() };
    const child = execFile(program, [...args], settings, (error, stdout, stderr) => {
      if (error === null) resolve({ code: 0, stdout, stderr });
      else if (typeof error.code === 'number') resolve({ code: error.code, stdout, stderr });
      else if (error.killed === true) resolve({ code: killedCode, stdout, stderr: 'it timed out' });
      else resolve({ code: notFoundCode, stdout, stderr: error.message });
    });
    // The program may end before it has read everything.
    child.stdin?.on('error', () => {});
    child.stdin?.end(input);
  });

/** The network programs are in sbin, which `su` does not put on the PATH. */
function environment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: `${process.env.PATH ?? ''}:/usr/sbin:/sbin`, LC_ALL: 'C' };
}
