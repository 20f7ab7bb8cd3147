/** A stream of bytes over a gRPC call whose messages are chunks of it. */
import { Duplex } from 'node:stream';
import type { Sender } from '#lib/rpc/types';
import type { BytesMessage } from '#proto/gen/buildkit/filesync';

export interface ByteCall extends Sender<BytesMessage> {
  readonly received: AsyncIterable<BytesMessage>;
  /** Called when the stream is destroyed. */
  cancel(): void;
}

export function byteStream(call: ByteCall): Duplex {
  const received = call.received[Symbol.asyncIterator]();
  const readInto = async (stream: Duplex): Promise<void> => {
    let next = await received.next();
    // A stream that gets an empty chunk does not ask for more.
    while (next.done !== true && next.value.data.length === 0) next = await received.next();
    stream.push(next.done === true ? null : next.value.data);
  };
  return new Duplex({
    read(): void {
      readInto(this).catch((error: Error) => this.destroy(error));
    },
    write(data: Buffer, _encoding, done): void {
      call.send({ data }).then(() => done(), done);
    },
    final(done): void {
      call.end();
      done();
    },
    destroy(error, done): void {
      call.cancel();
      done(error);
    },
  });
}
