/**
 * The agent's clients of the leader. They share the connection of the session, because each
 * connection costs the leader a TLS handshake and memory.
 */
import { ReportStream } from '#agent/tables/report-stream';
import type { AgentDeps } from '#agent/types';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Channel, ChannelOptions } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import { NetworkTablesService, RelayService } from '#proto/gen/shoal';
import { DispatcherService } from '#proto/gen/swarm';

export function sessionClients(
  open: (address: string, options: Partial<ChannelOptions>) => Channel,
  clock: Clock,
): Pick<AgentDeps, 'connect' | 'connectTables'> {
  const channels = new Map<string, Channel>();
  return {
    connect: (address) => {
      // Heartbeats detect a dead leader. Pings would cost it more than they do in a large cluster.
      const channel = open(address, { keepalive: false });
      channels.set(address, channel);
      return {
        ...createClient(DispatcherService, channel),
        relay: createClient(RelayService, channel),
        close: () => {
          if (channels.get(address) === channel) channels.delete(address);
          channel.close();
        },
      };
    },
    connectTables: (address) => {
      const channel = channels.get(address);
      if (channel === undefined) {
        throw new ShoalError('unavailable', `the session with ${address} has ended`);
      }
      const client = createClient(NetworkTablesService, channel);
      const reports = new ReportStream(client, clock);
      return {
        ...client,
        report: (request, options) => reports.report(request, options),
        close: () => reports.close(),
      };
    },
  };
}
