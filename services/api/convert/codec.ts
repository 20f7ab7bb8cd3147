/**
 * Converts between JSON and protobuf messages. One definition serves both directions, so that they
 * cannot diverge. Decoding is as tolerant as Docker's clients need (null means absent, unknown
 * fields are ignored, keys match in any case) but strict about types; errors name the field and
 * what it expects.
 */
import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';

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

/** The values of an object by lower-case key. Nulls are left out, as if they had not been sent. */
export type Input = ReadonlyMap<string, unknown>;

export function inputOf(value: unknown, path: string): Input {
  if (!isObject(value)) throw mismatch(path, 'an object', value);
  const input = new Map<string, unknown>();
  for (const [key, entry] of Object.entries(value)) {
    if (entry !== null) input.set(key.toLowerCase(), entry);
  }
  return input;
}

export function pathOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}.${name}`;
}

type Mutable<M> = { -readonly [K in keyof M]?: M[K] };

interface AnyField<M> {
  decode(input: Input, path: string, into: Mutable<M>): void;
  encode(message: M, into: object): void;
  readonly json?: unknown;
}

/** One or more JSON fields `J` of an object, and the fields of the message `M` that hold them. */
export interface Field<M, J> extends AnyField<M> {
  encode(message: M, into: Mutable<J>): void;
  /** Never set. It carries `J` to the type of the object. */
  readonly json?: J;
}

type Intersection<Fields> = Fields extends readonly [{ readonly json?: infer J }, ...infer Rest]
  ? J & Intersection<Rest>
  : unknown;

/** The JSON of an object with these fields. */
type ObjectOf<Fields, J = Intersection<Fields>> = { readonly [K in keyof J]: J[K] };

/**
 * 'if set' leaves empty values out, like Go's omitempty. A 'required' field is always shown and
 * must be sent.
 */
export type Presence = 'if set' | 'always' | 'required';

type Property<Name extends string, J, P extends Presence> = P extends 'if set'
  ? { [K in Name]?: NonNullable<J> }
  : { [K in Name]: J };

interface FieldMakers<M> {
  field<Name extends string, K extends keyof M, J, P extends Presence = 'if set'>(
    name: Name,
    key: K,
    codec: Codec<M[K], J>,
    presence?: P,
  ): Field<M, Property<Name, J, P>>;
  /** A nested JSON object whose fields belong to the message itself. It is always shown. */
  group<Name extends string, const Fields extends readonly AnyField<M>[]>(
    name: Name,
    fields: Fields,
  ): Field<M, Property<Name, ObjectOf<Fields>, 'always'>>;
}

function encodeFields<M>(fields: readonly AnyField<M>[], message: M): object {
  const json = {};
  for (const field of fields) field.encode(message, json);
  return json;
}

/** Functions that define the fields of one message type. */
export function fieldsOf<M>(): FieldMakers<M> {
  return {
    field: (name, key, codec, presence?: Presence) => {
      const lower = name.toLowerCase();
      const isAlwaysShown = presence === 'always' || presence === 'required';
      return {
        decode: (input, path, into) => {
          const value = input.get(lower);
          if (value !== undefined) into[key] = codec.decode(value, pathOf(path, name));
          else if (presence === 'required') {
            throw invalidJson(pathOf(path, name), `missing: want ${codec.wants}`);
          }
        },
        encode: (message, into: Record<string, unknown>) => {
          const value = message[key];
          if (isAlwaysShown || !codec.isEmpty(value)) into[name] = codec.encode(value);
        },
      };
    },
    group: (name, fields) => ({
      decode: (input, path, into) => {
        const value = input.get(name.toLowerCase());
        if (value === undefined) return;
        const inner = pathOf(path, name);
        const innerInput = inputOf(value, inner);
        for (const field of fields) field.decode(innerInput, inner, into);
      },
      encode: (message, into: Record<string, unknown>) => {
        into[name] = encodeFields(fields, message);
      },
    }),
  };
}

/** The part of a generated message type that `record` uses. */
interface Creatable<M> {
  create(init?: Partial<M>): M;
}

export function record<M, const Fields extends readonly AnyField<M>[]>(
  type: Creatable<M>,
  fields: Fields,
): Codec<M, ObjectOf<Fields>> {
  return {
    wants: 'an object',
    wantsMany: 'objects',
    decode: (value, path) => {
      const input = inputOf(value, path);
      const init: Mutable<M> = {};
      for (const field of fields) field.decode(input, path, init);
      return type.create(init);
    },
    encode: (message) => encodeFields(fields, message) as ObjectOf<Fields>,
    isEmpty: () => false,
  };
}

/** Encodes a message that may be absent; an absent one is the empty message. */
export function encodeOrEmpty<M, J>(
  type: Creatable<M>,
  codec: Codec<M, J>,
  message: M | undefined,
): J {
  return codec.encode(message ?? type.create());
}
