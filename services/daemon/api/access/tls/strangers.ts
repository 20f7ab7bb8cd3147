/** Limits the connections that have shown no valid certificate, so that they cannot keep users out. */
import type { Socket } from 'node:net';
import type { Clock, Timer } from '#lib/clock';
import { HttpError } from '../../http/http-error.ts';

/** Time for a handshake on a slow link, and to log in or read the refusal. */
export const strangerMs = 20_000;
/** Beyond this the oldest is closed. A user is a stranger only during the handshake. */
const strangersMax = 256;

/** The same for a TCP connection and the TLS connection in it. */
function keyOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join();
}

export class Strangers {
  readonly #clock: Clock;
  readonly #open = new Map<string, { readonly socket: Socket; readonly timer: Timer }>();
  readonly #busy = new WeakSet<Socket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(socket: Socket): void {
    const key = keyOf(socket);
    this.#take(key)?.destroy();
    const [oldest = ''] = this.#open.keys();
    if (this.#open.size >= strangersMax) this.#take(oldest)?.destroy();
    const timer = this.#clock.schedule(strangerMs, () => this.#take(key)?.destroy());
    this.#open.set(key, { socket, timer });
  }

  /** A connection has one request at a time, so that these limits hold for requests, too. */
  async serve<T>(socket: Socket, answer: () => Promise<T>): Promise<T> {
    if (this.#busy.has(socket)) throw new HttpError(429, 'send one request at a time');
    this.#busy.add(socket);
    return answer().finally(() => this.#busy.delete(socket));
  }

  forget(socket: Socket): void {
    this.#take(keyOf(socket));
  }

  closeAll(): void {
    for (const key of this.#open.keys()) this.#take(key)?.destroy();
  }

  #take(key: string): Socket | undefined {
    const entry = this.#open.get(key);
    entry?.timer.cancel();
    this.#open.delete(key);
    return entry?.socket;
  }
}
