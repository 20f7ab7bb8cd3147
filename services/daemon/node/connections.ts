/**
 * Channels to other managers, one per address, shared by all clients. Each new connection uses the
 * node's current certificate. An open connection keeps the one it began with, so after a renewal
 * new calls get a new channel: managers check the role and the validity period at each call.
 */
import { ShoalError } from '#lib/errors';
import type { ChannelOptions } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import type { Service } from '#lib/rpc/service';
import { streamWindowBytes } from '#lib/rpc/stream-window';
import type { OpenChannel, Transport } from '#lib/rpc/transport';
import type { Client } from '#lib/rpc/types';
import { managerServerName } from '#manager/nodes/ca/node-certificate';
import { clientTlsOf, type Material } from './identity/material.ts';

/** More than any swarm has managers. The least recently used channel is closed for a new one. */
const channelsMax = 32;

/**
 * Lists of tasks and the assignments of a node grow with the cluster: ten thousand tasks take 20
 * MiB, more with long specs. Only managers send such messages.
 */
const messageBytesMax = 256 * 1024 * 1024;

/** A transfer of gigabytes must not break because a busy machine stands still for some seconds. */
const transferPingDeadlineMs = 20_000;

interface Shared {
  readonly channel: OpenChannel;
  /** The node's certificate when the channel was opened. */
  readonly certPem: string;
  /** The channel of the certificate before. It stays open, so that a renewal ends no stream. */
  readonly previous: OpenChannel | undefined;
}

export class Connections {
  readonly #material: () => Material;
  readonly #transport: Transport;
  readonly #channels = new Map<string, Shared>();
  readonly #route: (address: string) => string;
  #closed = false;

  /** `route` returns the address to dial for the address of a manager. */
  constructor(
    material: () => Material,
    transport: Transport,
    route = (address: string) => address,
  ) {
    this.#route = route;
    this.#material = material;
    this.#transport = transport;
  }

  /**
   * A client over the shared channel to `address`; cheap. With a node id, calls fail if another
   * node has the address by now.
   */
  client<S extends Service>(service: S, address: string, nodeId = ''): Client<S> {
    return createClient(service, this.#shared(address, nodeId));
  }

  /**
   * Like `client`, over another channel: for long streams with much data, which would delay the
   * messages of Raft.
   */
  transferClient<S extends Service>(service: S, address: string, nodeId: string): Client<S> {
    const options = { keepaliveTimeoutMs: transferPingDeadlineMs, windowBytes: streamWindowBytes };
    return createClient(service, this.#shared(address, nodeId, options));
  }

  /** Opens a separate channel, which the caller closes. */
  open(address: string, nodeId = '', options: Partial<ChannelOptions> = {}): OpenChannel {
    const tls = () => ({
      ...clientTlsOf(this.#material(), managerServerName),
      ...(nodeId === '' ? {} : { commonName: nodeId }),
    });
    return this.#transport.openChannel({
      address: this.#route(address),
      tls,
      messageBytesMax,
      ...options,
    });
  }

  close(): void {
    this.#closed = true;
    for (const shared of this.#channels.values()) closeShared(shared);
    this.#channels.clear();
  }

  #shared(address: string, nodeId: string, options: Partial<ChannelOptions> = {}): OpenChannel {
    // API requests may still arrive while the node changes its address or leaves the swarm.
    if (this.#closed) {
      const why = 'it moves to another address, leaves, or its daemon stops';
      const message = `this node takes no part in its swarm at the moment (${why}): try again later`;
      throw new ShoalError('unavailable', message);
    }
    const key = `${this.#route(address)} ${nodeId} ${JSON.stringify(options)}`;
    const { certPem } = this.#material();
    const known = this.#channels.get(key);
    this.#channels.delete(key);
    if (known?.certPem === certPem) {
      // Reinsert the channel: the first entry of the map is the least recently used one.
      this.#channels.set(key, known);
      return known.channel;
    }
    known?.previous?.close();
    const [oldest] = this.#channels;
    if (this.#channels.size >= channelsMax && oldest !== undefined) {
      closeShared(oldest[1]);
      this.#channels.delete(oldest[0]);
    }
    const channel = this.open(address, nodeId, options);
    this.#channels.set(key, { channel, certPem, previous: known?.channel });
    return channel;
  }
}

function closeShared({ channel, previous }: Shared): void {
  channel.close();
  previous?.close();
}
