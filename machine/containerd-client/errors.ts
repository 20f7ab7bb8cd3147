/** Handles the errors of calls to containerd. */
import { ignoreExpected, isShoalError, ShoalError } from '#lib/errors';

/**
 * Returns a runtime's error without the `: unknown` that containerd appends. crun's errors get the
 * words of runc, by which Docker's client chooses the exit codes 126 and 127.
 */
export function runtimeReason({ message }: Error): string {
  return message
    .replace(/: unknown$/, '')
    .replace(/executable file `(.*)` not found/, 'exec: "$1": executable file not found')
    .replace(/(?<=in \$PATH): No such file or directory/, '')
    .replace(/(executable|regular file): Operation not permitted/, '$1: permission denied')
    .replace(/No such file or directory|Permission denied/, (words) => words.toLowerCase());
}

/** Turns a refusal by the runtime into `failed_precondition`. */
export function runcRefusal(error: unknown, prefix = ''): unknown {
  if (!isShoalError(error) || error.code === 'unavailable') return error;
  return new ShoalError('failed_precondition', `${prefix}${runtimeReason(error)}`, {
    cause: error,
  });
}

export async function ignoreFailure(call: Promise<unknown>): Promise<void> {
  await call.catch(ignoreExpected);
}
