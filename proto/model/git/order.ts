/** What the leader asks of the process that deploys a commit, and its answer. Both travel as JSON. */
import type { GitSpec } from '#proto/gen/swarm';

export interface GitOrder {
  readonly stack: string;
  readonly spec: GitSpec;
  readonly commit: string;
  /** The warnings that do not stop the deployment. */
  readonly accepted: readonly string[];
  /** Empty if nothing is decrypted. */
  readonly ageKey: string;
}

export interface GitOutcome {
  /** `postponed` says nothing about the commit, which is tried again. */
  readonly result: 'deployed' | 'refused' | 'failed' | 'postponed';
  readonly subject?: string;
  readonly error?: string;
  readonly warnings?: readonly string[];
  readonly output?: string;
}

/** The process's own files. No other process sees this directory. */
const root = '/dev/shm';

export const sandbox = {
  root,
  /** Has git's settings and credentials until the commit is fetched. */
  home: `${root}/home`,
  checkout: `${root}/checkout`,
  socket: `${root}/api.sock`,
  /** Debian and systemd give it to no account. Other programs share `nobody`, and could look inside. */
  userId: 65_530,
} as const;
