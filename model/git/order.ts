/** What the leader asks of the process that deploys a commit, and its answer. Both travel as JSON. */
import type { GitSpec, PlanWarning } from '#proto/gen/swarm';

export interface GitOrder {
  readonly stack: string;
  /** That of the deployment's record. */
  readonly id: string;
  readonly spec: GitSpec;
  readonly commit: string;
  /** The keys of the warnings that do not stop the deployment. */
  readonly accepted: readonly string[];
  /** The commit was cancelled in its rollout, and the process of a former leader has not undone it. */
  readonly isUndo?: boolean;
  /** Empty if nothing is decrypted. */
  readonly ageKey: string;
  /** The logins at registries, as in Docker's config.json. May be empty. */
  readonly dockerConfig: string;
}

export interface GitOutcome {
  /** After `postponed` and `no-image`, the commit is tried again. */
  readonly result: 'deployed' | 'refused' | 'failed' | 'postponed' | 'no-image';
  readonly error?: string;
  readonly warnings?: readonly PlanWarning[];
  /** The number of the newest deployment that the plan has seen. */
  readonly after?: number;
  /** Whether the same commit can get other images later. */
  readonly pulls?: boolean;
  /** The names of the variables that the files have used, and that had a value. */
  readonly variables?: readonly string[];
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
