/** The one way to the kernel's network state. `openKernel` implements it; tests use a model. */
import type { SocketAddress } from '#lib/linux/sockets';
import type { NamespaceName, Snapshot } from './objects.ts';
import type { Operation, TableName } from './operations.ts';
import type { Watch } from './watch.ts';

export interface Kernel {
  /**
   * Runs the operations in order. If one fails, some of the later ones may still run. Calls may
   * overlap. Errors: `internal` if the kernel refuses an operation, which the message names;
   * `unavailable` if it could not be asked, or if the outcome is unknown. `details.reason` is the
   * message without the operation.
   */
  apply(namespace: NamespaceName, operations: readonly Operation[]): Promise<void>;
  /**
   * Undefined only if there is no namespace behind the name. Errors: `unavailable`. A caller that
   * took a failure for a missing namespace would replace it, and cut off its containers.
   */
  read(namespace: NamespaceName): Promise<Snapshot | undefined>;
  /** The names of the namespaces that begin with `prefix`. Errors: `unavailable`. */
  listNamespaces(prefix: string): Promise<ReadonlySet<string>>;
  /** Differs between two namespaces that exist at the same time. Undefined for an unknown name. */
  namespaceId(name: string): Promise<number | undefined>;
  /** The table as `nft` prints it; empty only if it does not exist. Errors: `unavailable`. */
  listTable(namespace: NamespaceName, table: TableName): Promise<string>;
  /** Undefined if the kernel has no such setting. Errors: `unavailable`. */
  readSysctl(namespace: NamespaceName, key: string): Promise<string | undefined>;
  readonly watch: Watch;
  /** Returns the descriptor of a socket that is bound in the namespace. Errors: `SystemError`. */
  openSocket(namespace: NamespaceName, address: SocketAddress): number;
}
