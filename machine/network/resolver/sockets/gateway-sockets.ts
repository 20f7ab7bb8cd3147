/**
 * Opens the resolver's sockets in the namespace of the gateway network. The node's firewall does
 * not filter packets there, so queries of containers always arrive.
 */
import { stat } from 'node:fs/promises';
import type { Kernel } from '../../kernel/kernel.ts';
import { type OpenSockets, socketsBy } from './open.ts';

export class GatewaySockets {
  readonly #netnsPath: string;
  #closeSockets: () => Promise<void> = async () => undefined;
  readonly open: OpenSockets;

  constructor(netnsDirectory: string, namespace: string, kernel: Pick<Kernel, 'openSocket'>) {
    this.#netnsPath = `${netnsDirectory}/${namespace}`;
    this.open = socketsBy((address) => kernel.openSocket(namespace, address));
  }

  /** The inode of the namespace; undefined while it does not exist. */
  async namespaceId(): Promise<number | undefined> {
    try {
      return (await stat(this.#netnsPath)).ino;
    } catch {
      return undefined;
    }
  }

  /** Sets the function that closes the sockets when the namespace is removed. */
  onNamespaceRemoved(close: () => Promise<void>): void {
    this.#closeSockets = close;
  }

  /** Call when the namespace was removed: open sockets would keep it and its links alive. */
  async namespaceRemoved(): Promise<void> {
    await this.#closeSockets();
  }
}
