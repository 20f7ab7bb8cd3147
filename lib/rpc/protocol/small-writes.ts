/**
 * Writes the messages of a stream in small pieces. A TLS connection of Node.js keeps buffers of the
 * size of its largest write for good: one large message to each of 1,000 nodes would cost 60 MB.
 */
import type { ServerHttp2Stream } from 'node:http2';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';

/** With its headers, this fits into the smallest buffer that a connection allocates. */
const pieceBytes = 15_000;

type Done = (error?: Error | null) => void;

/** grpc-js writes each message whole, and hides its stream. */
export function writeInPieces(call: ServerInterceptingCallInterface): void {
  const { stream } = call as unknown as { readonly stream?: ServerHttp2Stream };
  if (stream === undefined) return;
  const write: (piece: Buffer, done: Done) => boolean = stream.write.bind(stream);
  const queue: { readonly bytes: Buffer; readonly done: Done }[] = [];
  const writeFrom = (at: number): void => {
    const [message] = queue;
    // A call that ends with an error drops its unsent messages.
    if (message === undefined || !stream.writable) return;
    const end = at + pieceBytes;
    write(message.bytes.subarray(at, end), (error) => {
      if (!error && end < message.bytes.length) return writeFrom(end);
      queue.shift();
      writeFrom(0);
      message.done(error);
    });
  };
  Object.assign(stream, {
    write: (bytes: Buffer, done: Done): boolean => {
      if (queue.push({ bytes, done }) === 1) writeFrom(0);
      return true;
    },
  });
}
