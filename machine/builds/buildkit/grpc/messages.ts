/** gRPC messages on an HTTP/2 stream: a flag for compression, a length, and the bytes. */
import type { Readable } from 'node:stream';
import { ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';

export const grpcContentType = 'application/grpc';
/** The default of gRPC, for which clients cut their messages. */
export const messageBytesMax = 4 * 1024 * 1024;
/** What the peer may send on all streams of a connection before it is read. */
export const connectionWindowBytes = 4 * 1024 * 1024;
const prefixBytes = 5;

export function framed(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame.writeUInt8(0, 0);
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  countSpentBuffer(frame);
  return frame;
}

export interface MessageEvents {
  /** Gets the length of a message before the message is read. May throw a `ShoalError`. */
  admit?(bytes: number): void;
  onMessage(message: Buffer): void;
  /** The stream has ended after a whole message. */
  onEnd(): void;
  onError(error: ShoalError): void;
}

/** Reads one message for each call of `startRead`. In between, the sender is slowed down. */
export class MessageReader {
  readonly #stream: Readable;
  readonly #events: MessageEvents;
  readonly #chunks: Buffer[] = [];
  #bytes = 0;
  /** Of the message whose prefix has been read. */
  #length: number | undefined;
  #isWanted = false;
  #isDelivering = false;
  #hasEnded = false;
  #isDone = false;

  constructor(stream: Readable, events: MessageEvents) {
    this.#stream = stream;
    this.#events = events;
    stream.pause();
    stream.on('data', (chunk: Buffer) => {
      if (this.#isDone) return;
      this.#chunks.push(chunk);
      this.#bytes += chunk.length;
      this.#deliver();
    });
    stream.on('end', () => {
      this.#hasEnded = true;
      this.#deliver();
    });
  }

  startRead(): void {
    this.#isWanted = true;
    this.#deliver();
  }

  /** Discards the rest of the stream. */
  stop(): void {
    this.#isDone = true;
    this.#chunks.length = 0;
    this.#stream.resume();
  }

  #deliver(): void {
    // `onMessage` usually asks for the next message at once.
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      this.#deliverWanted();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.stop();
      this.#events.onError(error);
    } finally {
      this.#isDelivering = false;
    }
  }

  #deliverWanted(): void {
    while (this.#isWanted && !this.#isDone) {
      const message = this.#nextMessage();
      if (message === undefined) break;
      this.#isWanted = false;
      this.#events.onMessage(message);
    }
    if (this.#isDone) return;
    if (!this.#isWanted) this.#stream.pause();
    else if (!this.#hasEnded) this.#stream.resume();
    else if (this.#bytes > 0 || this.#length !== undefined) {
      throw new ShoalError('unavailable', 'the connection ended within a gRPC message');
    } else {
      this.stop();
      this.#events.onEnd();
    }
  }

  #nextMessage(): Buffer | undefined {
    if (this.#length === undefined) {
      if (this.#bytes < prefixBytes) return undefined;
      this.#length = lengthOf(this.#take(prefixBytes));
      this.#events.admit?.(this.#length);
    }
    if (this.#bytes < this.#length) return undefined;
    const message = this.#take(this.#length);
    this.#length = undefined;
    return message;
  }

  #take(length: number): Buffer {
    let count = 0;
    let covered = 0;
    while (covered < length) covered += (this.#chunks[count++] as Buffer).length;
    const parts = this.#chunks.splice(0, count);
    const last = parts.at(-1) ?? Buffer.alloc(0);
    if (covered > length) this.#chunks.unshift(last.subarray(last.length - (covered - length)));
    this.#bytes -= length;
    return count === 1 ? last.subarray(0, length) : Buffer.concat(parts, length);
  }
}

function lengthOf(prefix: Buffer): number {
  if (prefix.readUInt8(0) !== 0) {
    throw new ShoalError('unimplemented', 'compressed gRPC messages are not supported');
  }
  const length = prefix.readUInt32BE(1);
  if (length <= messageBytesMax) return length;
  const message = `a gRPC message has ${length} bytes, and ${messageBytesMax} are allowed`;
  throw new ShoalError('resource_exhausted', message);
}
