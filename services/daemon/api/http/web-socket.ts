/** Streams over a WebSocket, for clients in browsers. Messages in both directions are binary. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { createWebSocketStream, type WebSocket, WebSocketServer } from 'ws';
import { abortable } from '#lib/signal';

/** Clients send keys and pasted text. */
const messageBytesMax = 1024 * 1024;

const server = new WebSocketServer({
  noServer: true,
  perMessageDeflate: false,
  maxPayload: messageBytesMax,
});

export function wantsWebSocket({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/** Rejects when the client is gone, also after a handshake that was refused. */
export async function acceptWebSocket(
  message: IncomingMessage,
  socket: Duplex,
  signal: AbortSignal,
): Promise<Duplex> {
  const accepted = new Promise<WebSocket>((resolve) => {
    server.handleUpgrade(message, socket, Buffer.alloc(0), resolve);
  });
  return createWebSocketStream(await abortable(accepted, signal));
}
