/** Sends datagrams to a unix socket such as /dev/log. */
import { closeSync } from 'node:fs';
import { ShoalError } from '#lib/errors';
import { connectUnixDatagrams, sendDatagram } from '#lib/linux/sockets';

export class UnixLink {
  readonly #path: string;
  readonly #closing = new AbortController();
  #fd: number | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Resolves once the socket has taken all datagrams. Calls must not overlap. */
  async send(datagrams: readonly Uint8Array[]): Promise<void> {
    const { signal } = this.#closing;
    try {
      signal.throwIfAborted();
      this.#fd ??= connectUnixDatagrams(this.#path);
      const fd = this.#fd;
      for (const datagram of datagrams)
        if (datagram.length > 0) await sendDatagram(fd, datagram, signal);
    } catch (cause) {
      this.#reset();
      throw new ShoalError('unavailable', `datagrams to socket ${this.#path}`, { cause });
    }
  }

  close(): void {
    this.#closing.abort(new Error('closed here'));
    this.#reset();
  }

  #reset(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }
}
