/** Opens TCP connections to the hosts of a lab, whose addresses do not exist outside it. */
import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { bundleOf } from '../processes/bundle.ts';

export interface ConnectRequest {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

export interface ConnectReply {
  readonly id: number;
  readonly error?: string;
}

type Settle = (socket: Socket | undefined, error?: string) => void;

export class Connector {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, Settle>();
  #requests = 0;

  /** `spawn` runs a command in the lab, with an IPC channel. The process ends with the lab. */
  constructor(spawn: (command: readonly string[]) => ChildProcess) {
    const script = bundleOf(join(import.meta.dirname, 'connector-main.ts'));
    this.#child = spawn([process.execPath, script]);
    this.#child.on('message', ({ id, error }: ConnectReply, socket: Socket | undefined) => {
      this.#waiting.get(id)?.(socket, error);
    });
    this.#child.on('exit', () => {
      for (const settle of this.#waiting.values()) settle(undefined, 'the connector has ended');
    });
  }

  connect(host: string, port: number): Promise<Socket> {
    const request: ConnectRequest = { id: ++this.#requests, host, port };
    return new Promise((resolve, reject) => {
      const settle: Settle = (socket, error) => {
        this.#waiting.delete(request.id);
        if (socket === undefined) reject(new Error(`no connection to ${host}: ${error}`));
        else resolve(socket);
      };
      this.#waiting.set(request.id, settle);
      this.#child.send(request, (error) => {
        if (error !== null) settle(undefined, error.message);
      });
    });
  }
}
