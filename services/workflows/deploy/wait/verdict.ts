/** What a command waits for, and how a service stands with regard to it. */
import type { ReleaseJson } from '#services/shared/api-types/edge';
import type { Problem, Standing } from './standing.ts';

/** What the command has asked of the service. */
export interface Goal {
  /** The spec is the one that a rollback restores, so a completed rollback is a success. */
  readonly isRollback?: boolean;
  /** The command starts a run of a job that has a schedule. */
  readonly startsRun?: boolean;
  /** The command has left the service as it was. */
  readonly isUnchanged?: boolean;
  /** The service's update is paused, and should go on if the tasks that it has made now run. */
  readonly resumes?: boolean;
  /** Another service or a rebuild waits for it. Only its tasks matter, not how its update went. */
  readonly isDependency?: boolean;
  /** Another service waits for this one to complete, as for a migration. To run is not enough. */
  readonly mustComplete?: boolean;
  /** The revision of a release that held before the command. The command does not wait for it. */
  readonly earlierRelease?: number;
  /** The step of a release that the command has promoted. */
  readonly promoted?: Pick<ReleaseJson, 'Revision' | 'Step'> | undefined;
}

export interface Verdict {
  readonly kind: 'done' | 'waiting' | 'resume' | 'failed';
  readonly line: string;
  /** Why it has failed. While it waits, a reason to give up if nothing else moves. */
  readonly problem?: Problem | undefined;
  /** Whether it is on its way or has come further, which may be what other services need. */
  readonly moves?: boolean;
  readonly held?: Standing['held'];
  /** It is done, but has replicas without a place. Other services may still wait for those. */
  readonly isPartial?: boolean;
  /** What the user should know about a success. */
  readonly warnings?: readonly string[];
  /** What the user can do next after a success, as sentences. */
  readonly advice?: readonly string[];
}
