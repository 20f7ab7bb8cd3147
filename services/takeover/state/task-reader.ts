/**
 * Decodes tasks so that they share their equal parts. Each task repeats the spec, labels, ports and
 * networks of its service, which would be most of the memory of a state.
 */
import type { MessageType } from '#lib/rpc/service';
import {
  Annotations,
  Endpoint,
  Network,
  NetworkAttachment,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { fieldsOf } from './wire.ts';

const taskFields = { spec: 3, serviceAnnotations: 8, networks: 11, endpoint: 12 } as const;
const networkField = 1;

/** Returns a decoder that gives the same object for the same bytes. */
function sharing<T>(type: MessageType<T>): (bytes: Uint8Array | undefined) => T | undefined {
  const known = new Map<string, T>();
  return (bytes) => {
    if (bytes === undefined) return undefined;
    const key = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    return known.getOrInsertComputed(key, () => type.decode(bytes));
  };
}

/** Returns the contents of the fields with these numbers, and a message of all other fields. */
function split(
  message: Uint8Array,
  numbers: readonly number[],
): { readonly parts: ReadonlyMap<number, Uint8Array[]>; readonly rest: Uint8Array } {
  const parts = new Map(numbers.map((number): [number, Uint8Array[]] => [number, []]));
  const rest: Uint8Array[] = [];
  let start = 0;
  for (const { number, bytes, end } of fieldsOf(message)) {
    const part = parts.get(number);
    if (part === undefined) rest.push(message.subarray(start, end));
    else part.push(bytes);
    start = end;
  }
  return { parts, rest: Buffer.concat(rest) };
}

export function taskReader(): (bytes: Uint8Array) => Task {
  const specOf = sharing(TaskSpec);
  const annotationsOf = sharing(Annotations);
  const endpointOf = sharing(Endpoint);
  const networkOf = sharing(Network);
  const attachmentOf = (bytes: Uint8Array): NetworkAttachment => {
    const { parts, rest } = split(bytes, [networkField]);
    const network = networkOf(parts.get(networkField)?.at(-1));
    return Object.assign(NetworkAttachment.decode(rest), { network });
  };
  return (bytes) => {
    const { parts, rest } = split(bytes, Object.values(taskFields));
    return Object.assign(Task.decode(rest), {
      spec: specOf(parts.get(taskFields.spec)?.at(-1)),
      serviceAnnotations: annotationsOf(parts.get(taskFields.serviceAnnotations)?.at(-1)),
      endpoint: endpointOf(parts.get(taskFields.endpoint)?.at(-1)),
      networks: (parts.get(taskFields.networks) ?? []).map(attachmentOf),
    });
  };
}
