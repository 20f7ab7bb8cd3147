/** The codec of a JSON object, defined by the list of its fields. */
import { type Codec, type Creatable, invalidJson } from './codec.ts';
import { type Reader, readerOf } from './reader.ts';

type Mutable<M> = { -readonly [K in keyof M]?: M[K] };

interface AnyField<M> {
  decode(input: Reader, into: Mutable<M>): void;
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
      const isAlwaysShown = presence === 'always' || presence === 'required';
      const lowerName = name.toLowerCase();
      return {
        decode: (input, into) => {
          const value = input.rawByKey(lowerName);
          if (value !== undefined) into[key] = codec.decode(value, input.path(name));
          else if (presence === 'required') {
            throw invalidJson(input.path(name), `missing: want ${codec.wants}`);
          }
        },
        encode: (message, into: Record<string, unknown>) => {
          const value = message[key];
          if (isAlwaysShown || !codec.isEmpty(value)) into[name] = codec.encode(value);
        },
      };
    },
    group: (name, fields) => ({
      decode: (input, into) => {
        if (!input.has(name)) return;
        const inner = input.object(name);
        for (const field of fields) field.decode(inner, into);
      },
      encode: (message, into: Record<string, unknown>) => {
        into[name] = encodeFields(fields, message);
      },
    }),
  };
}

export function record<M, const Fields extends readonly AnyField<M>[]>(
  type: Creatable<M>,
  fields: Fields,
): Codec<M, ObjectOf<Fields>> {
  return {
    wants: 'an object',
    wantsMany: 'objects',
    decode: (value, path) => {
      const input = readerOf(value, path);
      const init: Mutable<M> = {};
      for (const field of fields) field.decode(input, init);
      return type.create(init);
    },
    encode: (message) => encodeFields(fields, message) as ObjectOf<Fields>,
    isEmpty: () => false,
  };
}
