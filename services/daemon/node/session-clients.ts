/**
 * The agent's clients of the leader. They share the connection of the session, because each
 * connection costs the leader a TLS handshake and memory.
 */

import type { AgentDeps } from '#agent/types';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { type ChannelOptions, connectTimeoutMsDefault } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import { RepeatedCall } from '#lib/rpc/repeated-call';
import type { OpenChannel } from '#lib/rpc/transport';
import { heartbeatsPerStream } from '#model/base/limits';
import { NetworkTablesService, RelayService } from '#proto/gen/shoal';
import { DispatcherService } from '#proto/gen/swarm';

export function sessionClients(
  open: (address: string, options: Partial<ChannelOptions>) => OpenChannel,
  clock: Clock,
): Pick<AgentDeps, 'connect' | 'connectTables'> {
  const channels = new Map<string, OpenChannel>();
  return {
    connect: (address, queueMs) => {
      const connectTimeoutMs = connectTimeoutMsDefault + queueMs;
      // Heartbeats detect a dead leader. Pings would cost it more than they do in a large cluster.
      const channel = open(address, { keepalive: false, connectTimeoutMs });
      channels.set(address, channel);
      const { heartbeats: stream, ...client } = createClient(DispatcherService, channel);
      const heartbeats = new RepeatedCall(
        { what: 'a heartbeat', stream, callsPerStream: heartbeatsPerStream },
        clock,
      );
      return {
        ...client,
        // A planned stop may be announced while another heartbeat waits for its answer.
        heartbeat: (request, options) =>
          request.stop === undefined
            ? heartbeats.call(request, options)
            : client.heartbeat(request, options),
        relay: createClient(RelayService, channel),
        close: () => {
          if (channels.get(address) === channel) channels.delete(address);
          heartbeats.close();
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
      const reports = new RepeatedCall(
        { what: 'a report about the networks', stream: client.reports },
        clock,
      );
      return {
        ...client,
        report: (request, options) => reports.call(request, options),
        close: () => reports.close(),
      };
    },
  };
}
