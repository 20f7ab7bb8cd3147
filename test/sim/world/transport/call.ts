/** Both ends of one gRPC call on a simulated connection, below `ClientCall` and `ServerCall`. */
import { Metadata, status } from '@grpc/grpc-js';
import type { Clock, Timer } from '#lib/clock';
import type { CallTransport } from '#lib/rpc/client-call';
import type { ServerTransport } from '#lib/rpc/server-call';
import type { Parts } from '#lib/rpc/small-writes';
import type { Socket } from './socket.ts';

type ClientListener = Parameters<CallTransport['start']>[1];
type ServerListener = Parameters<ServerTransport['start']>[0];

const lateText = 'Deadline exceeded';

/** Holds what has arrived until the reader asks for the next item. */
class Arrivals {
  readonly #items: { readonly deliver: () => void; readonly needsRead: boolean }[] = [];
  #isReading = false;
  #isMoving = false;

  push(deliver: () => void, needsRead = true): void {
    this.#items.push({ deliver, needsRead });
    this.#move();
  }

  read(): void {
    this.#isReading = true;
    if (this.#items.length > 0) queueMicrotask(() => this.#move());
  }

  #move(): void {
    if (this.#isMoving) return;
    this.#isMoving = true;
    for (let [next] = this.#items; next !== undefined; [next] = this.#items) {
      if (next.needsRead && !this.#isReading) break;
      this.#items.shift();
      this.#isReading = false;
      next.deliver();
    }
    this.#isMoving = false;
  }
}

/** A connection whose handshake is complete. */
export interface Established {
  readonly client: Socket;
  readonly server: Socket;
  /** The calls that the server has begun and not ended. */
  readonly served: Set<SimCall>;
  /** Runs in the server's process. */
  begin(path: string, call: ServerTransport): void;
  /** Sees each message when it is sent. */
  tap(from: Socket, path: string, message: Buffer): void;
}

export class SimCall implements CallTransport {
  readonly #path: string;
  readonly #onEnd: (call: SimCall) => void;
  readonly #requests = new Arrivals();
  readonly #responses = new Arrivals();
  /** What the client has done before it had a connection. */
  #unsent: ((connection: Established) => void)[] = [];
  #connection: Established | undefined;
  #client: ClientListener | undefined;
  #server: ServerListener | undefined;
  readonly #clock: Clock;
  /** On the client's monotonic clock. */
  readonly #dueMs: number;
  readonly #clientTimer: Timer | undefined;
  #serverTimer: Timer | undefined;

  constructor(path: string, deadlineMs: number, clock: Clock, onEnd: (call: SimCall) => void) {
    this.#path = path;
    this.#onEnd = onEnd;
    this.#clock = clock;
    this.#dueMs = clock.monotonic() + deadlineMs;
    if (!Number.isFinite(deadlineMs)) return;
    const late = (): void => this.cancelWithStatus(status.DEADLINE_EXCEEDED, lateText);
    this.#clientTimer = clock.schedule(deadlineMs, late);
  }

  connect(connection: Established): void {
    this.#connection = connection;
    for (const send of this.#unsent.splice(0)) send(connection);
  }

  start(metadata: Metadata, listener: ClientListener): void {
    this.#client = listener;
    this.#whenConnected((connection) => {
      const leftMs = this.#dueMs - this.#clock.monotonic();
      connection.client.send(0, () => {
        connection.served.add(this);
        connection.begin(this.#path, this.#serverEnd(connection, metadata, leftMs));
      });
    });
  }

  startRead(): void {
    this.#responses.read();
  }

  sendMessageWithContext({ callback }: { callback?: () => void }, message: Buffer): void {
    this.#whenConnected((connection) =>
      this.#send(connection, connection.client, message, callback, (copy) =>
        this.#requests.push(() => this.#server?.onReceiveMessage(copy)),
      ),
    );
  }

  halfClose(): void {
    this.#whenConnected(({ client }) =>
      client.send(0, () => this.#requests.push(() => this.#server?.onReceiveHalfClose())),
    );
  }

  cancelWithStatus(code: status, details: string): void {
    if (this.#client === undefined) return;
    this.#connection?.client.send(0, () => this.cancelAtServer());
    this.end(code, details);
  }

  /** Ends the call for the client. */
  end(code: status, details: string, metadata = new Metadata()): void {
    const client = this.#client;
    if (client === undefined) return;
    this.#client = undefined;
    this.#unsent = [];
    this.#clientTimer?.cancel();
    this.#onEnd(this);
    client.onReceiveStatus({ code, details, metadata });
  }

  cancelAtServer(): void {
    const server = this.#server;
    this.#leaveServer();
    server?.onCancel();
  }

  #leaveServer(): void {
    this.#server = undefined;
    this.#serverTimer?.cancel();
    this.#connection?.served.delete(this);
  }

  #whenConnected(send: (connection: Established) => void): void {
    if (this.#client === undefined) return;
    if (this.#connection === undefined) this.#unsent.push(send);
    else send(this.#connection);
  }

  #send(
    { tap }: Established,
    socket: Socket,
    message: Buffer,
    onWritten: (() => void) | undefined,
    deliver: (copy: Buffer) => void,
  ): void {
    tap(socket, this.#path, message);
    // Processes share no memory.
    const copy = Buffer.from(message);
    socket.send(copy.length, () => deliver(copy));
    if (onWritten !== undefined) socket.whenWritable(onWritten);
  }

  /** The server enforces the deadline, too: the client's cancellation may never arrive. */
  #serverEnd(connection: Established, metadata: Metadata, leftMs: number): ServerTransport {
    const { server } = connection;
    const { clock } = server.process;
    const deadline = clock.now() + Math.trunc(leftMs);
    if (Number.isFinite(leftMs)) {
      this.#serverTimer = clock.schedule(leftMs, () => {
        server.send(0, () => this.end(status.DEADLINE_EXCEEDED, lateText));
        this.cancelAtServer();
      });
    }
    return {
      start: (listener) => {
        this.#server = listener;
        listener.onReceiveMetadata(metadata);
      },
      startRead: () => this.#requests.read(),
      sendMetadata: () => undefined,
      sendMessage: (message: Buffer | Parts, callback) => {
        const bytes = Buffer.isBuffer(message) ? message : Buffer.concat(message.parts);
        this.#send(connection, server, bytes, callback, (copy) =>
          this.#responses.push(() => this.#client?.onReceiveMessage(copy)),
        );
      },
      sendStatus: ({ code = status.OK, details = '', metadata: trailers }) => {
        this.#leaveServer();
        const end = (): void => this.end(code, details, trailers ?? undefined);
        // A failure overtakes the messages that the client has not read.
        server.send(0, code === status.OK ? () => this.#responses.push(end, false) : end);
      },
      getDeadline: () => deadline,
    };
  }
}
