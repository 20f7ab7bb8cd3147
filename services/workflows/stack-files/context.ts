/** What the reader of a stack's files needs of the program that deploys them. */
import type { SenderContext } from '#services/workflows/build/context';

/** A commit that the swarm deploys. Its author may not read the other files of this machine. */
export interface Checkout {
  readonly directory: string;
  /** Their paths from `directory`. They are empty folders. */
  readonly submodules?: readonly string[];
  readonly ageKey?: string | undefined;
}

export interface FilesContext extends SenderContext {
  readonly checkout?: Checkout;
}
