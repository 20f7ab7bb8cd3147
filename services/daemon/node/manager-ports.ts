/** The ports on which a manager listens, and the address that it advertises. */
import type { Server } from '#lib/rpc/transport';
import { type Material, serverTlsOf } from './identity/material.ts';

export class ManagerPorts {
  /** The manager reads it at each use, so a change needs no restart. */
  advertiseAddr: string;
  readonly #host: string;
  readonly #server: Server;
  readonly #material: () => Material;
  readonly #open = new Set<number>();

  constructor(
    options: { readonly host: string; readonly advertiseAddr: string },
    deps: { readonly server: Server; readonly material: () => Material },
  ) {
    this.advertiseAddr = options.advertiseAddr;
    this.#host = options.host;
    this.#server = deps.server;
    this.#material = deps.material;
  }

  /** Does nothing if the port is open. Rejects with `unavailable` if another program has it. */
  async open(port: number): Promise<void> {
    if (this.#open.has(port)) return;
    await this.#server.listenTls({ host: this.#host, port }, serverTlsOf(this.#material()));
    this.#open.add(port);
  }

  /** Established connections stay. */
  close(port: number): void {
    if (this.#open.delete(port)) this.#server.stopListening(port);
  }
}
