/**
 * The TCP stacks of simulated machines, by IPv4 address. Each gives its process a `Transport`, so
 * the production code of calls, authorization and certificates runs on top of it.
 */
import { endianness } from 'node:os';
import { must } from '#lib/assert';
import { within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { ChannelOptions } from '#lib/rpc/channel';
import type { Transport } from '#lib/rpc/transport';
import { parseHostPort } from '#services/shared/host/address';
import type { SimProcess } from '../process.ts';
import type { World } from '../world.ts';
import type { Established } from './call.ts';
import { SimChannel } from './channel.ts';
import { Handshakes } from './handshake.ts';
import { SimServer } from './server.ts';
import { Socket } from './socket.ts';

export interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly path: string;
  readonly bytes: Buffer;
}

interface Stack {
  readonly sockets: Set<Socket>;
  readonly ports: Map<number, { readonly server: SimServer; readonly process: SimProcess }>;
}

export class Stacks {
  readonly #world: World;
  readonly #stacks = new Map<string, Stack>();
  readonly #handshakes = new Handshakes();
  /** Each is called with every message when it is sent. */
  readonly taps: ((sent: SentMessage) => void)[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /** The transport of a process on the machine with this address. */
  transport(address: string, process: SimProcess): Transport {
    const { ports, sockets } = this.#stack(address);
    const bind = (port: number, server: SimServer): (() => void) => {
      if (ports.has(port)) throw new ShoalError('unavailable', `port ${port} is in use`);
      ports.set(port, { server, process });
      return () => ports.get(port)?.server === server && ports.delete(port);
    };
    return {
      openChannel: (options) =>
        new SimChannel(options, process, (then) => this.#dial(address, process, options, then)),
      createServer: (options, deps) =>
        new SimServer(options, { ...deps, handshakes: this.#handshakes, bind }),
      isMachineUp: async (host, _port, deadlineMs) => {
        const socket = this.#open(address, host, process);
        const answer = new Promise<true>((resolve) =>
          socket.sendPacket(0, () => this.#answer(socket, () => resolve(true))),
        );
        const isUp = await within(process.clock, deadlineMs, answer);
        socket.drop(true);
        sockets.delete(socket);
        return isUp === true;
      },
    };
  }

  /** The machine's process has died. With `isSilent` the machine has lost its power. */
  drop(address: string, isSilent: boolean): void {
    const { sockets, ports } = this.#stack(address);
    for (const socket of sockets) socket.drop(isSilent);
    sockets.clear();
    ports.clear();
  }

  /** Resets the connections between two machines, as a firewall that forgets them does. */
  reset(a: string, b: string): void {
    for (const socket of this.#stack(a).sockets) {
      if (socket.remoteAddress === b) socket.reset('read ECONNRESET');
    }
  }

  /** The established connections of a machine, in the format of /proc/net/tcp. */
  tcpTable(address: string): string {
    const established = [...this.#stack(address).sockets].filter(({ peer }) => peer !== undefined);
    const lines = established.map(({ remoteAddress, isRetransmitting }, at) => {
      const bytes = Buffer.from(remoteAddress.split('.').map(Number));
      const remote = (endianness() === 'LE' ? bytes.reverse() : bytes).toString('hex');
      const count = Number(isRetransmitting);
      return `${at}: 0:0 ${remote.toUpperCase()}:0 01 ${count}:0 00:0 ${count}\n`;
    });
    return lines.join('');
  }

  #stack(address: string): Stack {
    const stack = this.#stacks.get(address) ?? { sockets: new Set(), ports: new Map() };
    this.#stacks.set(address, stack);
    return stack;
  }

  #open(address: string, remoteAddress: string, process: SimProcess): Socket {
    const socket = new Socket(address, remoteAddress, process, this.#world);
    const { sockets } = this.#stack(address);
    sockets.add(socket);
    socket.onClose(() => sockets.delete(socket));
    return socket;
  }

  /** The other kernel answers the first packet of `socket`, without a process. */
  #answer(socket: Socket, then: () => void): void {
    const back = new Socket(socket.remoteAddress, socket.address, socket.process, this.#world);
    back.sendPacket(0, () => socket.receive(then));
  }

  #dial(
    from: string,
    process: SimProcess,
    options: ChannelOptions,
    onEstablished: (connection: Established) => void,
  ): Socket {
    const { host, port } = parseHostPort(options.address);
    const to = host === '127.0.0.1' ? from : host;
    const client = this.#open(from, to, process);
    const tls = must(options.tls, 'nodes talk over TLS')();
    client.sendPacket(0, () => {
      if (!client.isOpen) return;
      const listener = this.#stack(to).ports.get(port);
      if (listener === undefined) {
        this.#answer(client, () => client.close(`connect ECONNREFUSED ${options.address}`));
        return;
      }
      const server = this.#open(to, from, listener.process);
      [client.peer, server.peer] = [server, client];
      server.receive(() => {
        const serverTls = listener.server.tls;
        const accepted = listener.server.accept(server, tls);
        server.send(0, () => {
          const refusal = this.#handshakes.refusal(tls, serverTls, process.clock.now());
          if (refusal !== undefined) client.close(refusal);
          else onEstablished({ ...accepted, client, server, tap: this.#tap });
        });
      });
    });
    return client;
  }

  readonly #tap: Established['tap'] = ({ address: from, remoteAddress: to }, path, bytes) => {
    this.#world.trace.count(bytes);
    for (const tap of this.taps) tap({ from, to, path, bytes });
  };
}
