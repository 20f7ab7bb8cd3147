/**
 * Writes the messages of a stream in small pieces. A TLS connection of Node.js keeps buffers of the
 * size of its largest write for good: one large message to each of 1,000 nodes would cost 60 MB.
 * The pieces are copied from shared parts into buffers that are used again: a copy of the whole
 * message for each node would live until a full collection.
 */
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { streamOf } from './grpc-fields.ts';
import type { MessageType } from './service.ts';

/** With its headers, this fits into the smallest buffer that a connection allocates. */
const pieceBytes = 15_000;
/** About as many streams write at the same time. */
const spareBuffersMax = 64;
const spareBuffers: Buffer[] = [];

/** An encoded message. `length` counts the bytes of all parts. */
export interface Parts {
  readonly parts: readonly Uint8Array[];
  readonly length: number;
}

export function partsOf<T>(type: MessageType<T>, message: T): Parts {
  const parts = type.encodeParts?.(message) ?? [type.encode(message)];
  return { parts, length: parts.reduce((sum, part) => sum + part.length, 0) };
}

/** Reads a message as gRPC frames it: a flag for compression, the length, and the bytes. */
class FrameReader {
  readonly #message: Parts;
  /** The next part, and how much of it has been read. */
  #index = 0;
  #offset = 0;
  #hasBegun = false;

  constructor(message: Parts) {
    this.#message = message;
  }

  get isDone(): boolean {
    return this.#index === this.#message.parts.length;
  }

  /** Returns the filled part of `buffer`. */
  readInto(buffer: Buffer): Buffer {
    const { parts, length } = this.#message;
    let end = this.#hasBegun ? 0 : buffer.writeUInt32BE(length, buffer.writeUInt8(0));
    this.#hasBegun = true;
    for (let part = parts[this.#index]; part !== undefined; part = parts[++this.#index]) {
      const count = Math.min(part.length - this.#offset, buffer.length - end);
      const stop = this.#offset + count;
      buffer.set(count === part.length ? part : part.subarray(this.#offset, stop), end);
      end += count;
      this.#offset = stop < part.length ? stop : 0;
      if (stop < part.length) break;
    }
    return buffer.subarray(0, end);
  }
}

/**
 * Replaces `sendMessage` of grpc-js, which copies each message and writes it whole, by one that takes
 * `Parts`. Only for calls that send their headers before the first message, as all streams do.
 */
export function writeInPieces(call: ServerInterceptingCallInterface): void {
  const stream = streamOf(call);
  const queue: { readonly reader: FrameReader; readonly done: () => void }[] = [];
  const writeNext = (): void => {
    const [message] = queue;
    // A call that ends with an error drops its unsent messages.
    if (message === undefined || !stream.writable) return;
    const buffer = spareBuffers.pop() ?? Buffer.alloc(pieceBytes);
    stream.write(message.reader.readInto(buffer), (error) => {
      // The error also closes the stream, which cancels the call.
      if (error) return;
      // A closed stream may call back while its connection still holds the bytes.
      if (!stream.closed && spareBuffers.length < spareBuffersMax) spareBuffers.push(buffer);
      if (!message.reader.isDone) return writeNext();
      queue.shift();
      writeNext();
      message.done();
    });
  };
  call.sendMessage = (message: Parts, done): void => {
    if (queue.push({ reader: new FrameReader(message), done }) === 1) writeNext();
  };
}
