/** The outcome of one probe. */
import { explain, isShoalError } from '#lib/errors';
import { isErrno } from '#lib/linux/native';

export type Answer =
  | { readonly kind: 'present' }
  | { readonly kind: 'missing'; readonly reason: string }
  /** The probe timed out, or the machine lacked memory or file descriptors for it. */
  | { readonly kind: 'unknown' };

/** `probe` shows that a feature is missing by an error, or by resolving to the reason. */
export async function answerOf(probe: () => Promise<unknown>): Promise<Answer> {
  try {
    const reason = await probe();
    return typeof reason === 'string' ? { kind: 'missing', reason } : { kind: 'present' };
  } catch (error) {
    if (isShoalError(error, 'unavailable') || isErrno(error, 'EMFILE', 'ENFILE', 'ENOMEM'))
      return { kind: 'unknown' };
    const reason = isShoalError(error) ? (error.details.reason ?? error.message) : explain(error);
    return { kind: 'missing', reason };
  }
}
