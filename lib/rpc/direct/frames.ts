/**
 * A direct call is a duplex stream with a TLS connection of its own, without HTTP/2. A message then
 * costs one write and one read, and no acknowledgement or ping wakes either process. This file has
 * the frames on that connection: a kind in one byte, a length in four, and the body.
 */
import type { Duplex } from 'node:stream';
import { ShoalError } from '#lib/errors';

/** The name for ALPN. A server that does not know it chooses HTTP/2. */
export const directProtocol = 'shoal-direct/1';

export const FrameKind = {
  /** The caller's first frame: the method's path, a space, and the range of protocols. */
  open: 1,
  message: 2,
  /** From the caller: no more requests follow. */
  end: 3,
  /** From the server: the result of the call as JSON. No frames follow. */
  status: 4,
} as const;

const headBytes = 5;

export interface FrameEvents {
  onFrame(kind: number, body: Buffer): void;
  /** Called once, after the last frame was taken, or at once with an error for a large frame. */
  onClose(error: ShoalError | undefined): void;
}

export class Frames {
  /** The longest body that is accepted. */
  bodyBytesMax: number;
  readonly #socket: Duplex;
  readonly #events: FrameEvents;
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** The size of the next frame, or of its head while that is incomplete. */
  #neededBytes = headBytes;
  #isWanted = false;
  #isDelivering = false;
  #isPaused = false;
  #isSocketClosed = false;
  #isDone = false;

  constructor(socket: Duplex, bodyBytesMax: number, events: FrameEvents) {
    this.#socket = socket;
    this.bodyBytesMax = bodyBytesMax;
    this.#events = events;
    socket.on('data', (chunk: Buffer) => {
      if (this.#isDone) return;
      this.#chunks.push(chunk);
      this.#bytes += chunk.length;
      this.#deliver();
    });
    // 'close' follows every error.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#isSocketClosed = true;
      this.#deliver();
    });
  }

  /** Asks for one more frame. While none is asked for, TCP holds the sender back. */
  read(): void {
    this.#isWanted = true;
    this.#deliver();
  }

  /** Calls `onWritten` once the frame has left the process, or the connection has broken. */
  write(kind: number, body: Uint8Array, onWritten?: () => void): void {
    const frame = Buffer.allocUnsafe(headBytes + body.length);
    frame[0] = kind;
    frame.writeUInt32BE(body.length, 1);
    frame.set(body, headBytes);
    this.#socket.write(frame, onWritten);
  }

  /** Drops all further input, and reports nothing more. */
  discard(): void {
    this.#isDone = true;
    this.#chunks = [];
    this.#socket.resume();
  }

  #deliver(): void {
    // `onFrame` usually calls `read`.
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    while (this.#isWanted && !this.#isDone && this.#bytes >= this.#neededBytes) this.#advance();
    this.#isDelivering = false;
    if (this.#isDone) return;
    const isWaiting = this.#bytes >= this.#neededBytes;
    if (this.#isSocketClosed && !isWaiting) {
      this.#close(undefined);
    } else if (isWaiting !== this.#isPaused) {
      this.#isPaused = isWaiting;
      if (isWaiting) this.#socket.pause();
      else this.#socket.resume();
    }
  }

  /** Learns the size of the next frame, and delivers the frame if it is complete. */
  #advance(): void {
    let [bytes] = this.#chunks;
    if (bytes === undefined || bytes.length < this.#neededBytes) {
      bytes = Buffer.concat(this.#chunks);
      this.#chunks = [bytes];
    }
    const bodyBytes = bytes.readUInt32BE(1);
    if (bodyBytes > this.bodyBytesMax) {
      const what = `a message has ${bodyBytes} bytes: at most ${this.bodyBytesMax} are accepted`;
      this.#close(new ShoalError('resource_exhausted', what));
      return;
    }
    const end = headBytes + bodyBytes;
    this.#neededBytes = end;
    if (bytes.length < end) return;
    if (bytes.length === end) this.#chunks.shift();
    else this.#chunks[0] = bytes.subarray(end);
    this.#bytes -= end;
    this.#neededBytes = headBytes;
    this.#isWanted = false;
    this.#events.onFrame(bytes[0] ?? 0, bytes.subarray(headBytes, end));
  }

  #close(error: ShoalError | undefined): void {
    this.discard();
    this.#events.onClose(error);
  }
}
