/**
 * Reads protobuf messages field by field. The generated codecs skip fields that they do not know,
 * but a takeover must notice those.
 */
import { Reader, readEnd, readUint64 } from '#proto/codec/runtime';

export const wireType = { varint: 0, bytes: 2 } as const;

export interface Field {
  readonly number: number;
  readonly type: number;
  /** Of a varint; otherwise 0. */
  readonly value: number;
  /** Of a length-delimited field, sharing the message's memory; otherwise empty. */
  readonly bytes: Uint8Array;
  /** The position in the message after the field's tag. */
  readonly start: number;
  readonly end: number;
}

export const noBytes: Uint8Array = new Uint8Array(0);

/** Throws if the message is malformed. */
export function* fieldsOf(message: Uint8Array): Generator<Field> {
  const reader = Reader.create(message);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const type = tag & 7;
    const start = reader.pos;
    let value = 0;
    let bytes = noBytes;
    if (type === wireType.varint) value = readUint64(reader);
    else if (type === wireType.bytes) {
      const end = readEnd(reader);
      bytes = message.subarray(reader.pos, end);
      reader.pos = end;
    } else reader.skipType(type);
    yield { number: tag >>> 3, type, value, bytes, start, end: reader.pos };
  }
}

/** Returns the last field with this number, as protobuf prescribes. */
export function fieldOf(message: Uint8Array, number: number): Field | undefined {
  let found: Field | undefined;
  for (const field of fieldsOf(message)) if (field.number === number) found = field;
  return found;
}

/** Returns the numbers of the nested fields that lead to the one whose tag ends at `position`. */
function pathTo(message: Uint8Array, position: number): number[] {
  for (const { number, bytes, start, end } of fieldsOf(message)) {
    if (position === start) return [number];
    if (position <= end) return [number, ...pathTo(bytes, position - (end - bytes.length))];
  }
  return [];
}

export interface Decoded<T> {
  readonly value: T;
  /** The path of the first field that the codec does not know, such as `[3, 2, 1, 40]`. */
  readonly unknownPath: readonly number[] | undefined;
}

/** Decodes with a generated `read`. Unknown fields within the `ignored` fields do not count. */
export function decodeStrictly<T>(
  message: Uint8Array,
  read: (reader: Reader, end: number) => T,
  ignored: readonly number[],
): Decoded<T> {
  const skipped: number[] = [];
  const reader = Reader.create(message);
  const skipType = reader.skipType.bind(reader);
  reader.skipType = (...args) => {
    skipped.push(reader.pos);
    return skipType(...args);
  };
  const value = read(reader, reader.len);
  if (skipped.length === 0) return { value, unknownPath: undefined };
  let next = 0;
  for (const { number, end } of fieldsOf(message)) {
    for (; next < skipped.length && (skipped[next] as number) <= end; next++) {
      if (ignored.includes(number)) continue;
      return { value, unknownPath: pathTo(message, skipped[next] as number) };
    }
  }
  return { value, unknownPath: undefined };
}
