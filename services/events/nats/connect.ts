/** Connects to NATS. Loaded only with `--nats-url`, and the NATS packages with it. */
import { jetstreamManager } from '@nats-io/jetstream';
import { NatsConnectionImpl, setTransportFactory } from '@nats-io/transport-node';
import { NodeTransport } from '@nats-io/transport-node/lib/node_transport.js';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Broker } from '../broker.ts';
import { pingPeriodMs, requestTimeoutMs } from '../limits.ts';
import type { Member } from '../link.ts';
import type { NatsServer, NatsSettings } from '../settings.ts';
import { credentialsOf } from './credentials.ts';
import { JetStreamBroker, reasonOf } from './jetstream.ts';

/**
 * The package's transport keeps the socket open if the server accepts it and says nothing, and waits
 * for unsent data when it closes. A frozen server would cost a file descriptor at each attempt.
 */
class ClosingTransport extends NodeTransport {
  override close(error?: Error): Promise<void> {
    if (!this.connected) this.done = true;
    const closing = super.close(error);
    this.socket?.destroy();
    return closing;
  }
}

async function connectTo(
  server: NatsServer,
  settings: NatsSettings,
  { clusterId, nodeId }: Member,
  clock: Clock,
): Promise<Broker> {
  const credentials = await credentialsOf(server, settings.files);
  setTransportFactory({ factory: () => new ClosingTransport() });
  const connection = await NatsConnectionImpl.connect({
    ...credentials,
    servers: server.url,
    name: `shoald ${nodeId}`,
    // Lets the server's permissions keep the nodes from reading each other's answers.
    inboxPrefix: `_INBOX.${nodeId}`,
    // The package would buffer and replay messages. Our senders resume from the stream instead.
    reconnect: false,
    ignoreClusterUpdates: true,
    noAsyncTraces: true,
    timeout: requestTimeoutMs,
    pingInterval: pingPeriodMs,
  });
  const options = { timeout: requestTimeoutMs, checkAPI: false };
  const manager = await jetstreamManager(connection, options);
  return new JetStreamBroker({ settings, clusterId }, { connection, manager, clock });
}

/**
 * The result tries all servers, and throws `unavailable` with the reason for each. The previous
 * server comes last: a server that has lost its cluster still accepts connections.
 */
export function connector(
  settings: NatsSettings,
  clock: Clock,
): (member: Member) => Promise<Broker> {
  let { servers } = settings;
  return async (member) => {
    const reasons: string[] = [];
    for (const server of servers) {
      try {
        const broker = await connectTo(server, settings, member, clock);
        servers = [...servers.filter((other) => other !== server), server];
        return broker;
      } catch (error) {
        reasons.push(`${server.url}: ${reasonOf(error)}`);
      }
    }
    throw new ShoalError('unavailable', reasons.join('; '));
  };
}

/** Throws `invalid_argument` if a file of the settings cannot be used. */
export async function checkFiles({ servers, files }: NatsSettings): Promise<void> {
  for (const server of servers) await credentialsOf(server, files);
}
