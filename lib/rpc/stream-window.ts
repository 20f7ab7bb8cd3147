/**
 * The flow control window of HTTP/2: how many bytes the peer may send before the receiver has read
 * them. The standard 64 KiB allow only 6 MB/s between nodes with a round trip of 10 ms.
 */
import type { ServerHttp2Session } from 'node:http2';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';
import { streamOf } from './grpc-fields.ts';

/** Of each stream. Enough for a gigabit per second at 4 ms, or 50 MB/s at 10 ms. */
export const streamWindowBytes = 512 * 1024;
/** Of the connection, which its streams share. */
const connectionWindowBytes = 8 * streamWindowBytes;

const enlarged = new WeakSet<ServerHttp2Session>();

/**
 * Enlarges the windows of the connection that the call came on. grpc-js has an option for this, but
 * for clients only, and hides the session of a server.
 */
export function enlargeWindows(call: ServerInterceptingCallInterface): void {
  const session = streamOf(call).session as ServerHttp2Session | undefined;
  if (session === undefined || session.destroyed || enlarged.has(session)) return;
  enlarged.add(session);
  session.setLocalWindowSize(connectionWindowBytes);
  session.settings({ initialWindowSize: streamWindowBytes });
}
