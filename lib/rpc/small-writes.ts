/**
 * Writes the messages of a stream in small pieces. A TLS connection of Node.js keeps buffers of the
 * size of its largest write for good: one large message to each of 1,000 nodes would cost 60 MB.
 */
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { streamOf } from './grpc-fields.ts';

/** With its headers, this fits into the smallest buffer that a connection allocates. */
const pieceBytes = 15_000;

/** gRPC puts a flag for compression and the length before each message. */
function withPrefix(piece: Buffer, messageBytes: number): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(messageBytes, 1);
  return Buffer.concat([prefix, piece]);
}

/**
 * Replaces `sendMessage` of grpc-js, which copies each message and writes it whole. Only for calls
 * that send their headers before the first message, as all streams do.
 */
export function writeInPieces(call: ServerInterceptingCallInterface): void {
  const stream = streamOf(call);
  const queue: { readonly bytes: Buffer; readonly done: () => void }[] = [];
  const writeFrom = (at: number): void => {
    const [message] = queue;
    // A call that ends with an error drops its unsent messages.
    if (message === undefined || !stream.writable) return;
    const { bytes, done } = message;
    const piece = bytes.subarray(at, at + pieceBytes);
    stream.write(at === 0 ? withPrefix(piece, bytes.length) : piece, (error) => {
      // The error also closes the stream, which cancels the call.
      if (error) return;
      if (at + pieceBytes < bytes.length) return writeFrom(at + pieceBytes);
      queue.shift();
      writeFrom(0);
      done();
    });
  };
  call.sendMessage = (bytes: Buffer, done): void => {
    if (queue.push({ bytes, done }) === 1) writeFrom(0);
  };
}
