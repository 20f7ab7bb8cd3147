/**
 * A minimal client for ttrpc, the protocol of containerd's shims: one unary call per connection. A
 * frame has the data length (u32), the stream id (u32), the type (u8), the flags (u8) and the data,
 * in big endian.
 */
import { connect } from 'node:net';
import { ShoalError } from '#lib/errors';
import { Request, Response } from '#proto/gen/containerd/ttrpc';

const headBytes = 10;
/** ttrpc's own limit. */
const dataBytesMax = 4 * 1024 * 1024;
const requestType = 1;
const responseType = 2;

function renderRequest(request: Uint8Array): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUInt32BE(request.length, 0);
  // Streams of clients have odd ids.
  head.writeUInt32BE(1, 4);
  head.writeUInt8(requestType, 8);
  return Buffer.concat([head, request]);
}

/** Returns undefined if the frame is incomplete. Errors: unavailable if it is not a response. */
export function parseResponse(bytes: Buffer): Response | undefined {
  if (bytes.length < headBytes) return undefined;
  const length = bytes.readUInt32BE(0);
  if (length > dataBytesMax || bytes.readUInt8(8) !== responseType) {
    throw new ShoalError('unavailable', 'a shim sent something other than a ttrpc response');
  }
  if (bytes.length < headBytes + length) return undefined;
  return Response.decode(bytes.subarray(headBytes, headBytes + length));
}

/** Resolves with the payload of the response. Calls `onSent` once the request has been sent. */
export function callTtrpc(
  socketPath: string,
  call: { readonly service: string; readonly method: string; readonly payload: Uint8Array },
  signal: AbortSignal,
  onSent: () => void = () => {},
): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: socketPath, signal });
    let received = Buffer.alloc(0);
    socket.on('connect', () => {
      socket.write(renderRequest(Request.encode(Request.create(call))), onSent);
    });
    socket.on('data', (data: Buffer) => {
      received = Buffer.concat([received, data]);
      try {
        const response = parseResponse(received);
        if (response === undefined) return;
        const { code = 0, message = '' } = response.status ?? {};
        if (code === 0) resolve(response.payload);
        else reject(new ShoalError('unavailable', `${call.method}: code ${code}: ${message}`));
      } catch (error) {
        reject(error);
      }
      socket.destroy();
    });
    socket.on('error', reject);
    socket.on('close', () =>
      reject(new ShoalError('unavailable', 'the shim closed the connection')),
    );
  });
}
