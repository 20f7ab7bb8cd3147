/**
 * Opens the resolver's sockets in the namespace of the gateway network. The node's firewall does
 * not filter packets there, so queries of containers always arrive.
 */
import type { Kernel } from '../../kernel/kernel.ts';
import { type OpenSockets, socketsBy } from './open.ts';

export class GatewaySockets {
  #closeSockets: () => Promise<void> = async () => undefined;
  readonly open: OpenSockets;
  /** Identifies the namespace; undefined while it does not exist. Errors: `unavailable`. */
  readonly namespaceId: () => Promise<number | undefined>;

  constructor(namespace: string, kernel: Pick<Kernel, 'openSocket' | 'namespaceId'>) {
    this.namespaceId = () => kernel.namespaceId(namespace);
    this.open = socketsBy((address) => kernel.openSocket(namespace, address));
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
