/** Handles the errors of calls to containerd. */
import { isShoalError, ShoalError } from '#lib/errors';

/** Turns a refusal by runc into `failed_precondition`. containerd appends `: unknown` to it. */
export function runcRefusal(error: unknown, prefix = ''): unknown {
  if (!isShoalError(error) || error.code === 'unavailable') return error;
  const reason = error.message.replace(/: unknown$/, '');
  return new ShoalError('failed_precondition', `${prefix}${reason}`, { cause: error });
}

export async function ignoreFailure(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!isShoalError(error)) throw error;
  }
}
