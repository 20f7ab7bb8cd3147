/**
 * Splits a log stream that carries standard output and standard error. Each frame has an 8-byte
 * header: the stream number (1 or 2) and the length of the data.
 */

const headerBytes = 8;
const lengthOffset = 4;
/** Far longer than any log line; a longer frame means that this is not a log stream. */
const frameBytesMax = 64 * 1024 * 1024;

export interface LogPiece {
  readonly isError: boolean;
  readonly bytes: Uint8Array;
}

/** Throws if the stream ends within a frame. */
export async function* readFrames(stream: AsyncIterable<Uint8Array>): AsyncGenerator<LogPiece> {
  let waiting: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    waiting = Buffer.concat([waiting, chunk]);
    while (waiting.length >= headerBytes) {
      const length = waiting.readUInt32BE(lengthOffset);
      if (length > frameBytesMax)
        throw new Error(`the log stream contains a frame of ${length} bytes`);
      const end = headerBytes + length;
      if (waiting.length < end) break;
      yield { isError: waiting[0] === 2, bytes: waiting.subarray(headerBytes, end) };
      waiting = waiting.subarray(end);
    }
  }
  if (waiting.length > 0) throw new Error('the log stream ended in the middle of a frame');
}
