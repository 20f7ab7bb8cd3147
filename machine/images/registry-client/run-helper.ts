/** Runs a credential helper on the node. Its output is a password, so no error has it. */
import type { RunHelper } from '#lib/credential-helper';
import { ShoalError } from '#lib/errors';
import { programAt } from '#lib/process/programs';
import { runProgram } from '#lib/process/run';

/** Ends before the lookup of a tag does, so that its error can name the helper. */
const helperDeadlineMs = 8_000;
const outputBytesMax = 64 * 1024;

export function helperRunner(deadlineMs: number = helperDeadlineMs): RunHelper {
  return async (program, args, input) => {
    const { code, stdout, stderr, isLate, isTooLong } = await runProgram(
      [programAt('docker-credential-ecr-login', program), ...args],
      // Many helpers are scripts, whose children must end with them.
      { lifetime: 'own session', memory: 'protected', input, deadlineMs, outputBytesMax },
    );
    if (code !== undefined) return { code, stdout, stderr };
    const limit = isLate ? `did not answer within ${deadlineMs / 1_000} s` : 'was killed';
    throw new ShoalError('unavailable', `${program} ${isTooLong ? 'wrote too much' : limit}`);
  };
}
