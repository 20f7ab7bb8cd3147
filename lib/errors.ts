/**
 * Expected failures, as one error class with a closed set of codes. Programs act on the code. The
 * message is for people: which object, what was asked, why it failed, what to do. One table maps
 * codes to gRPC and HTTP, so that an error means the same in every API.
 */

interface CodeMapping {
  /** The number in `grpc-status`. */
  readonly grpc: number;
  /** The HTTP status of the Docker-compatible API (what moby answers for the same gRPC code). */
  readonly http: number;
}

const codes = {
  /** The caller cancelled the request. */
  cancelled: { grpc: 1, http: 500 },
  /** The outcome is not known: the operation may or may not have happened. */
  unknown: { grpc: 2, http: 500 },
  /** The request itself is wrong, independent of the cluster's state. */
  invalid_argument: { grpc: 3, http: 400 },
  deadline_exceeded: { grpc: 4, http: 500 },
  not_found: { grpc: 5, http: 404 },
  already_exists: { grpc: 6, http: 409 },
  permission_denied: { grpc: 7, http: 403 },
  /** A named limit was reached; trying again later may help. */
  resource_exhausted: { grpc: 8, http: 500 },
  /** The request is fine but the object's state does not allow it now. */
  failed_precondition: { grpc: 9, http: 400 },
  /** Another writer changed the object first: read it again and retry. */
  aborted: { grpc: 10, http: 500 },
  out_of_range: { grpc: 11, http: 400 },
  unimplemented: { grpc: 12, http: 501 },
  internal: { grpc: 13, http: 500 },
  /** Not now, or not here (no leader, not a manager, connection refused). */
  unavailable: { grpc: 14, http: 503 },
  data_loss: { grpc: 15, http: 500 },
  unauthenticated: { grpc: 16, http: 401 },
} as const satisfies Record<string, CodeMapping>;

export type ErrorCode = keyof typeof codes;

/** Facts for programs beside the message. They are sent to the client unchanged. */
export type ErrorDetails = Readonly<Record<string, string>>;

export interface ShoalErrorOptions {
  /** The underlying error. It is logged but never sent to another process. */
  readonly cause?: unknown;
  readonly details?: ErrorDetails;
}

export class ShoalError extends Error {
  override readonly name = 'ShoalError';
  readonly code: ErrorCode;
  readonly details: ErrorDetails;

  constructor(code: ErrorCode, message: string, options: ShoalErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.details = options.details ?? {};
  }
}

export function isShoalError(error: unknown, code?: ErrorCode): error is ShoalError {
  return error instanceof ShoalError && (code === undefined || error.code === code);
}

/** The code of a `ShoalError`, or that of a system error from Node.js, such as `ENOENT`. */
type AnyCode = ErrorCode | `E${Uppercase<string>}`;

export function hasCode(error: unknown, ...wanted: readonly AnyCode[]): boolean {
  return error instanceof Error && 'code' in error && wanted.some((code) => code === error.code);
}

/**
 * Returns the result of `action`, or undefined if its object or file does not exist: if it fails
 * with `not_found`, `ENOENT` or one of `others`.
 */
export function unlessMissing<T>(
  action: Promise<T>,
  ...others: readonly AnyCode[]
): Promise<T | undefined> {
  return unlessCode(action, 'not_found', 'ENOENT', ...others);
}

/** Returns the result of `action`, or undefined if it fails with one of these codes. */
export async function unlessCode<T>(
  action: Promise<T>,
  ...expected: readonly AnyCode[]
): Promise<T | undefined> {
  try {
    return await action;
  } catch (error) {
    if (hasCode(error, ...expected)) return undefined;
    throw error;
  }
}

/** For `catch`: turns a `ShoalError` into undefined. Other errors are bugs. */
export function ignoreExpected(error: unknown): undefined {
  if (!isShoalError(error)) throw error;
}

/** Returns the result of `parse`, or undefined if it throws `invalid_argument`. */
export function unlessInvalid<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (isShoalError(error, 'invalid_argument')) return undefined;
    throw error;
  }
}

/** Returns the result of `action`, or the `ShoalError` that it throws. Other errors are bugs. */
export function orError<T>(action: () => T): T | ShoalError {
  try {
    return action();
  } catch (error) {
    if (isShoalError(error)) return error;
    throw error;
  }
}

/** The input is wrong in any state. */
export function invalid(message: string): ShoalError {
  return new ShoalError('invalid_argument', message);
}

/** Throws for input that is wrong in any state. */
export function refuse(message: string): never {
  throw invalid(message);
}

/** The present state does not allow the request. */
export function refusal(message: string): ShoalError {
  return new ShoalError('failed_precondition', message);
}

export function grpcStatusOf(code: ErrorCode): number {
  return codes[code].grpc;
}

export function httpStatusOf(code: ErrorCode): number {
  return codes[code].http;
}

const byGrpcStatus = new Map<number, ErrorCode>(
  Object.entries(codes).map(([code, info]) => [info.grpc, code as ErrorCode]),
);

/** Returns the code for a `grpc-status`; `unknown` for a number that gRPC does not define. */
export function codeOfGrpcStatus(status: number): ErrorCode {
  return byGrpcStatus.get(status) ?? 'unknown';
}

/** Returns the message of a thrown value, without its causes. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the message of a thrown value and of its causes, for a log line. */
export function explain(error: unknown): string {
  const parts: string[] = [];
  for (let at = error; at !== undefined && parts.length < 8;) {
    parts.push(at instanceof Error ? at.message || at.name : String(at));
    at = at instanceof Error ? at.cause : undefined;
  }
  return parts.join(': ');
}
