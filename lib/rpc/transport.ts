/** The network between nodes as a dependency: gRPC over TLS in production. */

import { systemClock } from '#lib/clock';
import { tryConnection } from '#lib/ip/reach';
import { type ChannelOptions, openChannel } from './channel.ts';
import type { CallChannel } from './client-call.ts';
import { RpcServer, type RpcServerDeps, type RpcServerOptions } from './server.ts';

export type OpenChannel = CallChannel & { close(): void };
export type Server = Pick<
  RpcServer,
  'handle' | 'listenTls' | 'stopListening' | 'updateTls' | 'stop'
>;

export interface Transport {
  /** The channel connects with its first call. */
  openChannel(options: ChannelOptions): OpenChannel;
  createServer(options: RpcServerOptions, deps: RpcServerDeps): Server;
  /** Whether a kernel answers at this port within the deadline, even with a refusal. */
  isMachineUp(host: string, port: number, deadlineMs: number): Promise<boolean>;
}

export const systemTransport: Transport = {
  openChannel: (options) => openChannel(options, systemClock),
  createServer: (options, deps) => new RpcServer(options, deps),
  isMachineUp: async (host, port, deadlineMs) =>
    (await tryConnection(host, port, deadlineMs))?.isRefused ?? true,
};
