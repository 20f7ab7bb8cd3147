/**
 * Multiplexes two output streams on one connection. Eight bytes precede each chunk: the number of
 * the stream (1 is standard output, 2 is standard error) and the length of the chunk.
 */

export const headerBytes = 8;
const streamNumbers = { stdout: 1, stderr: 2 } as const;

export type StreamName = keyof typeof streamNumbers;

export function writeFrameHead(
  target: Buffer,
  at: number,
  stream: StreamName,
  length: number,
): void {
  target.writeUInt32LE(streamNumbers[stream], at);
  target.writeUInt32BE(length, at + 4);
}

/** What precedes a chunk of this length. */
export function frameHead(stream: StreamName, length: number): Uint8Array {
  const head = Buffer.alloc(headerBytes);
  writeFrameHead(head, 0, stream, length);
  return head;
}

export function frame(stream: StreamName, payload: Uint8Array): Uint8Array {
  return Buffer.concat([frameHead(stream, payload.length), payload]);
}

export const multiplexedType = 'application/vnd.docker.multiplexed-stream';
export const rawType = 'application/vnd.docker.raw-stream';
