/**
 * The decoder of grpc-js keeps the bytes of a stream's last message until the next one arrives. On a
 * quiet stream they move to the old heap, where only a full collection frees them.
 */
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { type Decoder, decoderOf } from './grpc-fields.ts';

const betweenMessages = 0;
const noFlag = Buffer.alloc(1);
const noParts: readonly Buffer[] = Object.freeze([]);

function writeAndRelease(this: Decoder, data: Buffer): Buffer[] {
  const messages = (Object.getPrototypeOf(this) as Decoder).write.call(this, data);
  if (this.readState === betweenMessages) {
    this.readCompressFlag = noFlag;
    this.readPartialMessage = noParts;
  }
  return messages;
}

export function releaseLastMessage(call: ServerInterceptingCallInterface): void {
  decoderOf(call).write = writeAndRelease;
}
