/**
 * Errors that only exist in HTTP, such as an unknown path, a wrong method or a body that is too
 * large. All others are `ShoalError`s, whose code decides the status.
 */
import { httpStatusOf, isShoalError } from '#lib/errors';

export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message);
    this.status = status;
    this.headers = headers;
  }
}

/** The HTTP status of an expected error; undefined for any other error, which is a bug. */
export function statusOf(error: unknown): number | undefined {
  if (error instanceof HttpError) return error.status;
  return isShoalError(error) ? httpStatusOf(error.code) : undefined;
}
