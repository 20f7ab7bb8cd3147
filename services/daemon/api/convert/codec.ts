/**
 * Converts between JSON and protobuf messages. One definition serves both directions, so that they
 * cannot diverge. Decoding is as tolerant as Docker's clients need (null means absent, unknown
 * fields are ignored, keys match in any case) but strict about types; errors name the field and
 * what it expects.
 */
import { ShoalError } from '#lib/errors';

/** `T` is the value in the message, and `J` its JSON. */
export interface Codec<T, J = unknown> {
  /** What the field expects, for error messages: `a string`. */
  readonly wants: string;
  /** The same for the items of a list: `strings`. */
  readonly wantsMany: string;
  /** Throws `invalid_argument` with the path of the field that is wrong. */
  decode(value: unknown, path: string): T;
  encode(value: T): J;
  /** Whether the JSON leaves this value out, unless the field is always present. */
  isEmpty(value: T): boolean;
}

const kinds: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  boolean: 'a boolean',
  object: 'an object',
};

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return 'a list';
  return kinds[typeof value] ?? typeof value;
}

/** The error for a value of the wrong type. */
export function mismatch(path: string, wants: string, value: unknown): ShoalError {
  return invalidJson(path, `want ${wants}, got ${kindOf(value)}`);
}

/** An error that names the field. An empty path means the whole body. */
export function invalidJson(path: string, why: string): ShoalError {
  return new ShoalError('invalid_argument', `invalid JSON: ${path || 'the body'}: ${why}`);
}

export function pathOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}

/** The part of a generated message type that the codecs use. */
export interface Creatable<M> {
  create(init?: Partial<M>): M;
}

/** Encodes a message that may be absent; an absent one is the empty message. */
export function encodeOrEmpty<M, J>(
  type: Creatable<M>,
  codec: Codec<M, J>,
  message: M | undefined,
): J {
  return codec.encode(message ?? type.create());
}
