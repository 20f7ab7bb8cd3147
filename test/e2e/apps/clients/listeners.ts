/** Long connections to the shop: an event stream on HTTP/2, and a WebSocket. */
import { readFileSync } from 'node:fs';
import * as http2 from 'node:http2';
import * as tls from 'node:tls';
import { WebSocket } from 'ws';
import { waitFor } from '../../support/wait.ts';
import { type AppsLab, deadlineMs, domain } from '../lab.ts';

/** Sends nothing by itself, so that only the edge can tell it of a lost task. */
export class Listener {
  #isOpen = true;
  #lastMessage: string | undefined;
  readonly #kind: string;
  readonly #socket: tls.TLSSocket;
  readonly #webSocket: WebSocket | undefined;

  constructor(lab: AppsLab, kind: 'stream' | 'WebSocket') {
    this.#kind = kind;
    this.#socket = tls.connect({
      path: lab.gate('m1', 443),
      servername: domain,
      ca: readFileSync(lab.rootFile),
      ALPNProtocols: [kind === 'stream' ? 'h2' : 'http/1.1'],
    });
    const options = { createConnection: () => this.#socket };
    const close = (): void => this.close();
    const receive = (data: unknown): void => {
      this.#lastMessage = `${data}`;
    };
    if (kind === 'stream') {
      const session = http2.connect(`https://${domain}`, options).on('error', close);
      const stream = session.request({ ':path': '/clock' });
      stream.on('data', receive).on('error', close).on('close', close);
    } else {
      this.#webSocket = new WebSocket(`wss://${domain}`, options);
      this.#webSocket.on('message', receive).on('error', close).on('close', close);
    }
  }

  /** Waits for a new message, and returns the short ID of the container that has sent it. */
  sender(): Promise<string> {
    this.#lastMessage = undefined;
    return waitFor(`a message on the ${this.#kind}`, deadlineMs, async () => {
      if (!this.#isOpen) throw new Error('it has ended');
      if (this.#lastMessage === undefined) this.#webSocket?.send('hello');
      return this.#lastMessage?.match(/[0-9a-f]{12}/)?.[0];
    });
  }

  async awaitEnd(): Promise<void> {
    await waitFor(`the ${this.#kind} ends`, deadlineMs, async () => !this.#isOpen);
  }

  close(): void {
    this.#isOpen = false;
    this.#socket.destroy();
  }
}

/** Opens a stream and a WebSocket that the container serves. */
export function listenTo(lab: AppsLab, container: string): Promise<Listener[]> {
  const open = (kind: 'stream' | 'WebSocket'): Promise<Listener> =>
    waitFor(`a ${kind} to ${container}`, deadlineMs, async () => {
      const listener = new Listener(lab, kind);
      if (container.startsWith(await listener.sender())) return listener;
      listener.close();
      return undefined;
    });
  return Promise.all([open('stream'), open('WebSocket')]);
}
