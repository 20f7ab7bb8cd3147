/**
 * The caller's end of a direct call. If the server is too old for that, the call goes over gRPC.
 * Nothing here has a deadline or notices a silent server: the caller must cancel the call.
 */
import { connect, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Metadata, status } from '@grpc/grpc-js';
import { messageOf, ShoalError } from '#lib/errors';
import type { CallTransport } from '../client-call.ts';
import { protocolHeader } from '../protocol.ts';
import { type Status, statusOf } from '../status.ts';
import { toGrpc } from '../tunnel/frame.ts';
import { directProtocol, FrameKind, Frames } from './frames.ts';

type Listener = Parameters<CallTransport['start']>[1];
type Context = Parameters<CallTransport['sendMessageWithContext']>[0];
type Carrier = Omit<CallTransport, 'start'>;

export interface DirectCallOptions {
  /** `host:port` or `[ipv6]:port`. */
  readonly address: string;
  readonly path: string;
  readonly messageBytesMax: number;
  /** Resolves once the server's certificate is verified. */
  readonly secure: (socket: Socket, protocols: readonly string[]) => Promise<TLSSocket>;
  readonly overGrpc: () => CallTransport;
}

export class DirectCall implements CallTransport {
  readonly #options: DirectCallOptions;
  #socket: Socket | undefined;
  #carrier: Carrier | undefined;
  /** What the caller has asked for while there was no connection. */
  readonly #early: ((carrier: Carrier) => void)[] = [];
  #isCancelled = false;

  constructor(options: DirectCallOptions) {
    this.#options = options;
  }

  start(metadata: Metadata, listener: Listener): void {
    this.#connect(metadata, listener).catch((error: unknown) => {
      this.#socket?.destroy();
      listener.onReceiveStatus(unavailable(`No connection established. ${messageOf(error)}`));
    });
  }

  startRead(): void {
    if (this.#carrier === undefined) this.#early.push((carrier) => carrier.startRead());
    else this.#carrier.startRead();
  }

  sendMessageWithContext(context: Context, message: Buffer): void {
    if (this.#carrier !== undefined) this.#carrier.sendMessageWithContext(context, message);
    else this.#early.push((carrier) => carrier.sendMessageWithContext(context, message));
  }

  halfClose(): void {
    if (this.#carrier === undefined) this.#early.push((carrier) => carrier.halfClose());
    else this.#carrier.halfClose();
  }

  cancelWithStatus(code: status, details: string): void {
    this.#isCancelled = true;
    if (this.#carrier === undefined) this.#socket?.destroy();
    else this.#carrier.cancelWithStatus(code, details);
  }

  async #connect(metadata: Metadata, listener: Listener): Promise<void> {
    const { address, secure, overGrpc } = this.#options;
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
    const plain = connect({ host, port: Number(address.slice(colon + 1)), noDelay: true });
    this.#socket = plain;
    await new Promise((resolve, reject) => {
      plain.once('connect', resolve).on('error', reject);
      plain.once('close', () => reject(new Error('the connection was closed')));
    });
    const socket = await secure(plain, [directProtocol, 'h2']);
    const isDirect = socket.alpnProtocol === directProtocol;
    if (this.#isCancelled || !isDirect) socket.destroy();
    if (this.#isCancelled) return;
    if (isDirect) {
      this.#carrier = carry(socket, this.#options, metadata, listener);
    } else {
      const call = overGrpc();
      call.start(metadata, listener);
      this.#carrier = call;
    }
    for (const action of this.#early.splice(0)) action(this.#carrier);
  }
}

function carry(
  socket: Socket,
  { path, messageBytesMax }: DirectCallOptions,
  metadata: Metadata,
  listener: Listener,
): Carrier {
  const close = (): void => {
    frames.discard();
    socket.destroy();
  };
  const finish = (result: Status): void => {
    close();
    listener.onReceiveStatus(result);
  };
  const frames = new Frames(socket, messageBytesMax, {
    onFrame: (kind, body) => {
      if (kind === FrameKind.message) listener.onReceiveMessage(body);
      else finish(parseStatus(body));
    },
    onClose: (error) => finish(error ? statusOf(error) : unavailable('the connection broke')),
  });
  frames.write(FrameKind.open, Buffer.from(`${path} ${metadata.get(protocolHeader)[0]}`));
  return {
    startRead: () => frames.read(),
    sendMessageWithContext: ({ callback }, message) =>
      frames.write(FrameKind.message, message, callback),
    halfClose: () => frames.write(FrameKind.end, new Uint8Array(0)),
    cancelWithStatus: close,
  };
}

function unavailable(details: string): Status {
  return { code: status.UNAVAILABLE, details, metadata: new Metadata() };
}

function parseStatus(body: Buffer): Status {
  try {
    const { code, message, details } = JSON.parse(body.toString());
    return toGrpc({ code: Number(code), message: String(message), details });
  } catch (cause) {
    return statusOf(new ShoalError('internal', 'the result of the call is malformed', { cause }));
  }
}
