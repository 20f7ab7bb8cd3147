/** Takes the lines of the access log from HAProxy's workers, and passes them on in batches. */
import { once } from 'node:events';
import { chmod, chown, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import type { Clock, Timer } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { nextTurn } from '#lib/slices';
import { accessLineBytesMax } from './access-log.ts';

/** Waking up for each line would cost more than the request. Lines gather in the socket meanwhile. */
const gatherMs = 50;
/** After a read of this size, more lines are probably waiting. */
const fullReadBytes = 32 * 1024;

export interface AccessLogStore {
  /** Takes lines of the form `SERVICE_ID LINE`, without their line feeds. Never waits. */
  add(lines: readonly string[]): void;
  /** Writes what it has taken, and closes its files until more lines come. */
  rest(): Promise<void>;
}

export interface AccessReceiverDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly accessLogs: AccessLogStore;
}

export class AccessReceiver {
  readonly #path: string;
  readonly #deps: AccessReceiverDeps;
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;

  /** `path` must lie below a directory that only root can enter. */
  constructor(path: string, deps: AccessReceiverDeps) {
    this.#path = path;
    this.#deps = deps;
  }

  /** Lets the workers' user connect. Idempotent. Never rejects: routes work without their log. */
  async listen({ uid, gid }: { readonly uid: number; readonly gid: number }): Promise<void> {
    if (this.#server !== undefined) return;
    // A paused socket reads on until it has `highWaterMark` bytes.
    const server = createServer({ highWaterMark: 1 }, (socket) => this.#read(socket));
    const warn = (error: unknown): void =>
      this.#deps.log.warn('cannot receive the access log of routes', { error: explain(error) });
    try {
      await rm(this.#path, { force: true });
      await once(server.listen(this.#path), 'listening');
      await chmod(this.#path, 0o600);
      await chown(this.#path, uid, gid);
      this.#server = server.on('error', warn).unref();
    } catch (error) {
      server.close();
      warn(error);
    }
  }

  /** Stores the lines that have arrived. HAProxy keeps later ones for the next daemon. */
  async close(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    server?.close();
    for (const socket of this.#sockets) socket.resume();
    // The sockets are read between two turns of the event loop.
    if (this.#sockets.size > 0) await nextTurn().then(nextTurn);
    for (const socket of this.#sockets) socket.destroy();
    await this.#deps.accessLogs.rest();
  }

  #read(socket: Socket): void {
    const { clock, accessLogs } = this.#deps;
    let rest = '';
    let timer: Timer | undefined;
    /** The first read after a pause was made when the pause began, so it is always short. */
    let isFirst = false;
    this.#sockets.add(socket.unref());
    socket.on('data', (chunk: Buffer) => {
      const lines = (rest + chunk.toString('latin1')).split('\n');
      rest = lines.pop() ?? '';
      accessLogs.add(lines.filter((line) => line.length <= accessLineBytesMax));
      if (rest.length > accessLineBytesMax) socket.destroy();
      const readsOn = isFirst || chunk.length >= fullReadBytes || this.#server === undefined;
      isFirst = !readsOn;
      if (readsOn) return;
      socket.pause();
      timer = clock.schedule(gatherMs, () => socket.resume());
    });
    // HAProxy connects again.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      timer?.cancel();
      this.#sockets.delete(socket);
    });
  }
}
