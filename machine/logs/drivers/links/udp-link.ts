/** Sends datagrams to a log server. Whether they arrive is unknown, except for a closed port. */
import { createSocket, type Socket } from 'node:dgram';
import type { LookupFunction } from 'node:net';
import { ShoalError } from '#lib/errors';
import type { TargetOf } from '#model/logging/log-target';
import { describeTarget } from './stream-link.ts';

export type UdpTarget = TargetOf<'udp'>;

export class UdpLink {
  readonly #target: UdpTarget;
  readonly #lookup: LookupFunction;
  #socket: Socket | undefined;
  #isClosed = false;

  constructor(target: UdpTarget, lookup: LookupFunction) {
    this.#target = target;
    this.#lookup = lookup;
  }

  /** Resolves once the kernel has taken all datagrams. */
  async send(datagrams: readonly Uint8Array[]): Promise<void> {
    try {
      const socket = await this.#connection();
      for (const datagram of datagrams) await sendOne(socket, datagram);
    } catch (cause) {
      this.#reset();
      const address = describeTarget(this.#target);
      throw new ShoalError('unavailable', `datagrams to log server ${address}`, { cause });
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#reset();
  }

  #reset(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  async #connection(): Promise<Socket> {
    if (this.#socket !== undefined) return this.#socket;
    const { host, port } = this.#target;
    const { address, family } = await this.#resolve(host);
    if (this.#isClosed) throw new Error('closed here');
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
    this.#socket = socket;
    // The answer to an earlier datagram: the port is closed. The next `send` tries again.
    socket.on('error', () => {
      if (this.#socket === socket) this.#reset();
    });
    await new Promise<void>((resolve, reject) => {
      socket.once('close', () => reject(new Error('closed here')));
      socket.connect(port, address, (error?: Error) => (error ? reject(error) : resolve()));
    });
    return socket;
  }

  #resolve(host: string): Promise<{ readonly address: string; readonly family: number }> {
    return new Promise((resolve, reject) => {
      this.#lookup(host, {}, (error, address, family = 4) => {
        if (error !== null) reject(error);
        else resolve({ address: String(address), family });
      });
    });
  }
}

function sendOne(socket: Socket, datagram: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    // After `close`, the callback never comes.
    const onClose = (): void => reject(new Error('closed here'));
    socket.once('close', onClose);
    socket.send(datagram, (error) => {
      socket.removeListener('close', onClose);
      if (error === null) resolve();
      else reject(error);
    });
  });
}
