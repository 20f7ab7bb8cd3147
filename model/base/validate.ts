/**
 * Checks for all kinds of specs: names, labels, durations, counts. Errors name the reason and the
 * field, in the spelling of the HTTP API.
 */
import { isShoalError, orError, ShoalError } from '#lib/errors';
import type { Duration } from '#proto/gen/google';
import type { Annotations } from '#proto/gen/swarm';
import { labelsBytesMax, labelsMax, nameLengthMax, specBytesMax } from './limits.ts';
import { msOfDuration } from './time.ts';

/** An `invalid_argument` error for the field at `path`, such as `TaskTemplate.Resources.Limits`. */
export function invalid(path: string, reason: string): ShoalError {
  return new ShoalError('invalid_argument', `${reason} (${path})`, { details: { field: path } });
}

/** Call this first: it bounds the work of all other checks. */
export function validateSize({ length }: Uint8Array): void {
  if (length <= specBytesMax) return;
  throw invalid('Spec', `the spec has ${length} bytes, ${specBytesMax} are allowed`);
}

const namePattern = /^[a-zA-Z0-9](?:[-_A-Za-z0-9]*[A-Za-z0-9])?$/;

/** Checks that the name is valid in DNS and that the labels are within their limits. */
export function validateAnnotations(path: string, annotations: Annotations | undefined): void {
  const name = annotations?.name ?? '';
  if (name === '') throw invalid(`${path}Name`, 'name must be provided');
  if (name.length > nameLengthMax) {
    throw invalid(`${path}Name`, `name must be ${nameLengthMax} characters or fewer`);
  }
  if (!namePattern.test(name)) {
    const reason = `name must be valid as a DNS name component, '${name}' is not`;
    throw invalid(`${path}Name`, reason);
  }
  validateLabels(`${path}Labels`, annotations?.labels ?? {});
}

export function validateLabels(path: string, labels: Readonly<Record<string, string>>): void {
  validateCount(path, Object.keys(labels), labelsMax);
  if (Object.hasOwn(labels, '')) throw invalid(path, 'a label must have a name');
  let bytes = 0;
  for (const [key, value] of Object.entries(labels)) {
    bytes += Buffer.byteLength(key) + Buffer.byteLength(value);
  }
  if (bytes > labelsBytesMax) {
    throw invalid(path, `the labels have ${bytes} bytes, ${labelsBytesMax} are allowed`);
  }
}

/** For text that becomes a line, or part of one, in a file of the container. */
export function validateLine(path: string, what: string, text: string): void {
  if (!/[\p{Cc}\u2028\u2029]/u.test(text)) return;
  const reason = `${what} has a line break or another control character: ${JSON.stringify(text)}`;
  throw invalid(path, reason);
}

export function validateCount(path: string, list: readonly unknown[], max: number): void {
  if (list.length <= max) return;
  throw invalid(path, `there are ${list.length} entries, ${max} are allowed`);
}

/** Throws if the duration is negative, or below `minMs` and not 0. */
export function validateDuration(
  path: string,
  duration: Duration | undefined,
  name: string,
  minMs = 0,
): void {
  const ms = duration === undefined ? 0 : msOfDuration(duration);
  if (ms < 0) throw invalid(path, `${name} cannot be negative`);
  if (ms > 0 && ms < minMs) throw invalid(path, `${name} cannot be less than ${minMs}ms`);
}

/** Checks for an unsigned integer that a JavaScript number can represent exactly. */
export function validateWhole(path: string, value: number, name: string): void {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw invalid(path, `${name} must be a whole number and not negative`);
  }
}

/** Throws for the first duplicate key. */
export function validateDistinct(
  path: string,
  keys: readonly string[],
  reason: (key: string) => string,
): void {
  const seen = new Set<string>();
  for (const key of keys) {
    if (seen.has(key)) throw invalid(path, reason(key));
    seen.add(key);
  }
}

/** Adds the field's path to the errors of `parse`. */
export function within<T>(path: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    throw new ShoalError(error.code, `${error.message} (${path})`, {
      cause: error,
      details: { field: path },
    });
  }
}

/** Names the field in the details of the refusals of `check` that name none. Their text stays. */
export function aboutField<T>(field: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    throw isShoalError(error) ? withField(field, error) : error;
  }
}

export function withField(
  field: string,
  { code, message, details, cause }: ShoalError,
): ShoalError {
  return new ShoalError(code, message, { cause, details: { field, ...details } });
}

/**
 * Throws the first refusal that the object did not have `before`. An earlier version may have
 * accepted an invalid object, and that must not block other changes to it.
 */
export function refuseNew(refusals: Iterable<ShoalError>, before: Iterable<ShoalError> = []): void {
  const known = new Set([...before].map(({ message }) => message));
  for (const refusal of refusals) {
    if (!known.has(refusal.message)) throw refusal;
  }
}

/** Yields the error that `check` throws, if any. */
export function* refusalOf(check: () => unknown): Generator<ShoalError> {
  const error = orError(() => void check());
  if (error !== undefined) yield error;
}
