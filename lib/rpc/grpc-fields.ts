/**
 * The private fields of grpc-js that Shoal uses. package.json pins its version, and a version
 * without these fields fails at the first call instead of silently costing speed or memory.
 */
import type { ServerHttp2Stream } from 'node:http2';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { assert, must } from '../assert.ts';

/** Its `StreamDecoder`, which replaces the last two fields for each message. */
export interface Decoder {
  write(data: Buffer): Buffer[];
  readonly readState: number;
  readCompressFlag: Buffer;
  readPartialMessage: readonly Buffer[];
}

const decoderFields = ['write', 'readState', 'readCompressFlag', 'readPartialMessage'];

export function streamOf(call: ServerInterceptingCallInterface): ServerHttp2Stream {
  const { stream } = call as unknown as { readonly stream?: ServerHttp2Stream };
  return must(stream, 'a server call of grpc-js has the field "stream"');
}

export function decoderOf(call: ServerInterceptingCallInterface): Decoder {
  const { decoder } = call as unknown as { readonly decoder?: Decoder };
  assert(
    decoder !== undefined && decoderFields.every((field) => field in decoder),
    'a server call of grpc-js has the field "decoder", with the fields that Shoal replaces',
  );
  return decoder;
}
