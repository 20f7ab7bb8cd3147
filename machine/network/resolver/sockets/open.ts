/** Opens the resolver's two sockets, in the namespace of this process or in another one. */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { ShoalError } from '#lib/errors';
import type { SocketAddress } from '#lib/linux/sockets';

/** Both are bound to the same address and port; nothing reads from them yet. */
export interface ResolverSockets {
  readonly udp: Socket;
  readonly tcp: Server;
}

export type OpenSockets = (address: string, port: number) => Promise<ResolverSockets>;

/** `open` returns a bound descriptor. Port 0 chooses any free port. Throws `unavailable`. */
export function socketsBy(open: (address: SocketAddress) => number): OpenSockets {
  return async (address, port) => {
    const udp = createSocket('udp4');
    const tcp = createServer();
    try {
      // With a descriptor, `bind` is complete when it returns.
      udp.bind({ fd: open({ protocol: 'udp', address, port }) });
      const fd = open({ protocol: 'tcp', address, port: udp.address().port });
      await once(tcp.listen({ fd }), 'listening');
    } catch (cause) {
      udp.close();
      const message = `the resolver cannot listen on ${address}:${port}`;
      throw new ShoalError('unavailable', message, { cause });
    }
    return { udp, tcp };
  };
}

/** The message of the error whose stack Node.js has printed. */
export function errorLine(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.find((line) => line.startsWith('Error: ')) ?? lines.find((line) => line) ?? '';
}
