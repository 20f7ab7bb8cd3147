/** The server's end of a direct call. `Routes` authorizes it like any other call. */
import type { Socket } from 'node:net';
import { Metadata } from '@grpc/grpc-js';
import type { Clock, Timer } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { protocolHeader } from '../protocol.ts';
import type { ServerTransport } from '../server-call.ts';
import { statusOf } from '../status.ts';
import { fromGrpc } from '../tunnel/frame.ts';
import { FrameKind, Frames } from './frames.ts';

type Listener = Parameters<ServerTransport['start']>[0];

/** A caller that is not authorized yet may only name a method. */
const openBytesMax = 1024;
/** Time for the caller to name a method, and to close the connection after the result. */
export const lingerMs = 10_000;
/** After this silence, the kernel checks whether the caller's machine still exists. */
const probeAfterMs = 10_000;

export interface DirectRoutes {
  readonly messageBytesMax: number;
  /** The methods that may be called directly. */
  readonly paths: ReadonlySet<string>;
  readonly begin: (path: string, call: ServerTransport) => void;
}

/** Serves one call on `socket`, and closes it. */
export function serveDirect(socket: Socket, routes: DirectRoutes, clock: Clock): void {
  socket.setKeepAlive(true, probeAfterMs);
  new DirectTransport(socket, routes, clock).startRead();
}

class DirectTransport implements ServerTransport {
  readonly #socket: Socket;
  readonly #routes: DirectRoutes;
  readonly #clock: Clock;
  readonly #frames: Frames;
  readonly #metadata = new Metadata();
  #listener: Listener | undefined;
  #limit: Timer;

  constructor(socket: Socket, routes: DirectRoutes, clock: Clock) {
    this.#socket = socket;
    this.#routes = routes;
    this.#clock = clock;
    this.#limit = clock.schedule(lingerMs, () => socket.destroy());
    this.#frames = new Frames(socket, openBytesMax, {
      onFrame: (kind, body) => this.#receive(kind, body),
      onClose: (error) => {
        if (error !== undefined) this.#refuse(error);
      },
    });
    socket.once('close', () => {
      this.#limit.cancel();
      this.#listener?.onCancel();
    });
  }

  start(listener: Listener): void {
    this.#limit.cancel();
    this.#frames.bodyBytesMax = this.#routes.messageBytesMax;
    this.#listener = listener;
    listener.onReceiveMetadata(this.#metadata);
  }

  startRead(): void {
    this.#frames.read();
  }

  sendMetadata(): void {
    // A direct call has no response headers.
  }

  sendMessage(message: Buffer, callback: () => void): void {
    this.#frames.write(FrameKind.message, message, callback);
  }

  sendStatus(status: Parameters<ServerTransport['sendStatus']>[0]): void {
    if (!this.#socket.writable) return;
    const { code = 0, details = '', metadata } = status;
    const result = fromGrpc({ code, details, metadata: metadata ?? new Metadata() });
    this.#frames.write(FrameKind.status, Buffer.from(JSON.stringify(result)));
    // Closing with unread input would reset the connection, and the result could be lost.
    this.#frames.discard();
    this.#socket.end();
    this.#limit.cancel();
    this.#limit = this.#clock.schedule(lingerMs, () => this.#socket.destroy());
  }

  getDeadline(): number {
    return Number.POSITIVE_INFINITY;
  }

  #receive(kind: number, body: Buffer): void {
    const listener = this.#listener;
    if (listener === undefined && kind === FrameKind.open) this.#open(body.toString());
    else if (listener !== undefined && kind === FrameKind.message) listener.onReceiveMessage(body);
    else if (listener !== undefined && kind === FrameKind.end) listener.onReceiveHalfClose();
    else this.#refuse(new ShoalError('invalid_argument', `a frame of kind ${kind} is unexpected`));
  }

  #open(text: string): void {
    const [, path = '', protocols = ''] = /^([!-~]+) ([!-~]+)$/.exec(text) ?? [];
    if (!this.#routes.paths.has(path)) {
      this.#refuse(new ShoalError('unimplemented', `"${path}" cannot be called directly here`));
      return;
    }
    this.#metadata.set(protocolHeader, protocols);
    this.#routes.begin(path, this);
  }

  #refuse(error: ShoalError): void {
    this.sendStatus(statusOf(error));
    this.#listener?.onCancel();
  }
}
