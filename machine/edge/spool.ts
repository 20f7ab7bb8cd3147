/**
 * Reads the rest of a large request while it waits. A client's close comes behind its body, so HAProxy,
 * which reads only one buffer, would not notice it. Such a request therefore enters the proxy again
 * through the *spool*, which relays its bytes and keeps in memory what HAProxy does not take yet.
 */
import { once } from 'node:events';
import { chmod, chown, rm } from 'node:fs/promises';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { hopSocket, spooledKey, spoolSocket } from './second-hop.ts';
import { schemes } from './types.ts';

/** For all requests of a node. */
export const spoolBytesMax = 128 * 1024 * 1024;
/** A request whose pieces are tiny must not take more memory than it is charged for. */
const pieceOverheadBytes = 256;

export interface SpoolDeps {
  readonly log: Logger;
  /** Whether requests may be waiting. */
  isHolding(): boolean;
  /** Called when the spool has no room for a request, which then must not go on waiting. */
  onCutOff(key: string): void;
}

export class Spool {
  readonly #jail: string;
  readonly #deps: SpoolDeps;
  readonly #sockets = new Set<Socket>();
  #servers: Server[] = [];
  #usedBytes = 0;

  /** `jail` is the root directory of HAProxy's workers. */
  constructor(jail: string, deps: SpoolDeps) {
    this.#jail = jail;
    this.#deps = deps;
  }

  /** Idempotent. `uid` is that of the workers. Without the spool, they refuse to hold large requests. */
  async open(uid: number): Promise<void> {
    if (this.#servers.length > 0) return;
    try {
      for (const scheme of schemes) {
        const path = join(this.#jail, spoolSocket(scheme));
        const server = createServer({ allowHalfOpen: true }, (from) =>
          this.#relay(from, connect({ path: join(this.#jail, hopSocket(scheme)) })),
        );
        this.#servers.push(server);
        await rm(path, { force: true });
        await once(server.listen(path), 'listening');
        server.on('error', (error) => this.#warn(error));
        await chmod(path, 0o600);
        await chown(path, uid, -1);
      }
    } catch (error) {
      this.#warn(error);
      this.close();
    }
  }

  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #warn(error: unknown): void {
    this.#deps.log.warn('large requests cannot wait for their route', { err: explain(error) });
  }

  #relay(from: Socket, to: Socket): void {
    let key: string | undefined;
    let isCutOff = false;
    this.#sockets.add(from);
    from.on('data', (piece: Buffer) => {
      if (!to.writable) return;
      // HAProxy writes the header of the PROXY protocol first, and in one piece.
      key ??= spooledKey.exec(piece.toString('latin1'))?.[0] ?? '';
      const bytes = piece.length + pieceOverheadBytes;
      this.#usedBytes += bytes;
      const hasRoom = to.write(piece, () => {
        this.#usedBytes -= bytes;
      });
      const isHolding = this.#deps.isHolding();
      if (hasRoom || (isHolding && this.#usedBytes <= spoolBytesMax)) return;
      from.pause();
      if (!isHolding || isCutOff || key === '') return;
      isCutOff = true;
      this.#deps.onCutOff(key);
    });
    to.on('drain', () => from.resume());
    to.pipe(from);
    // The first hop closes only when it has given the request up, or has the whole answer.
    from.on('end', () => from.destroy()).on('error', () => from.destroy());
    from.on('close', () => {
      this.#sockets.delete(from);
      to.destroy();
    });
    // After an early answer, the rest of the request is discarded, so that the answer is not lost.
    to.on('error', () => to.destroy()).on('close', () => from.end().resume());
    to.on('end', () => to.destroy());
  }
}
