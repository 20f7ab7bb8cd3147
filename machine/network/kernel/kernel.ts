/** The one way to the kernel's network state. `openKernel` implements it; tests use a model. */
import type { NamespaceName } from './objects.ts';
import type { Operation } from './operations.ts';

export interface Kernel {
  /**
   * Runs the operations in order and stops at the first that fails. Calls may overlap, and then run
   * in any order. Errors: `internal` if the kernel refuses an operation, which the message names;
   * `unavailable` if it could not be asked, or if the outcome is unknown.
   */
  apply(namespace: NamespaceName, operations: readonly Operation[]): Promise<void>;
}
