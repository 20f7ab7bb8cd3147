/** Connects to NATS. Loaded only with `--nats-url`, and the NATS packages with it. */
import { jetstreamManager } from '@nats-io/jetstream';
import { type ConnectionOptions, connect, type NatsConnection } from '@nats-io/transport-node';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import { metPlainText } from '#lib/tls/plain-text';
import type { Broker } from '../broker.ts';
import { pingPeriodMs, requestTimeoutMs } from '../limits.ts';
import type { Member } from '../link.ts';
import type { NatsOptions, NatsServer } from '../options.ts';
import { credentialsOf } from './credentials.ts';
import { JetStreamBroker, reasonOf } from './jetstream.ts';

interface Candidate extends NatsServer {
  /** Whether the last connection began with the server's greeting. */
  greetsFirst: boolean;
}

function open(options: ConnectionOptions, nodeId: string): Promise<NatsConnection> {
  return connect({
    ...options,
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
}

/**
 * Connects with TLS before or after the server's greeting, whichever the server wants. It begins
 * with the handshake: a server that greets first fails that at once, while a server with
 * `handshake_first` never greets.
 */
async function openInEitherOrder(
  options: ConnectionOptions,
  nodeId: string,
  server: Candidate,
): Promise<NatsConnection> {
  if (options.tls && !server.greetsFirst) {
    try {
      return await open({ ...options, tls: { ...options.tls, handshakeFirst: true } }, nodeId);
    } catch (error) {
      if (!metPlainText(explain(error))) throw error;
    }
  }
  // The server logs each failed handshake, so the order is kept until it fails.
  server.greetsFirst = false;
  const connection = await open(options, nodeId);
  server.greetsFirst = true;
  return connection;
}

async function connectTo(
  server: Candidate,
  settings: NatsOptions,
  { clusterId, nodeId }: Member,
  clock: Clock,
): Promise<Broker> {
  const credentials = await credentialsOf(server, settings.files);
  const options = { ...credentials, servers: server.url };
  const connection = await openInEitherOrder(options, nodeId, server);
  const manager = await jetstreamManager(connection, {
    timeout: requestTimeoutMs,
    checkAPI: false,
    ...(settings.domain !== '' && { domain: settings.domain }),
  });
  return new JetStreamBroker({ settings, clusterId }, { connection, manager, clock });
}

/**
 * The result tries all servers, and throws `unavailable` with the reason for each. The previous
 * server comes last: a server that has lost its cluster still accepts connections.
 */
export function connector(
  settings: NatsOptions,
  clock: Clock,
): (member: Member) => Promise<Broker> {
  let servers: Candidate[] = settings.servers.map((server) => ({ ...server, greetsFirst: false }));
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

/** Throws `invalid_argument` if a file of the options cannot be used. */
export async function checkFiles({ servers, files }: NatsOptions): Promise<void> {
  for (const server of servers) await credentialsOf(server, files);
}
