/** What a waiting command finds out about a service, apart from its progress. */
import type { ProblemJson } from '#services/shared/api-types/history';

export interface FailureReport {
  readonly kind: 'failure';
  /** Such as `web.1`. */
  readonly task: string;
  readonly taskId: string;
  /** The name of its node; may be empty. */
  readonly node: string;
  readonly reason: string;
  /** Its last lines, unless they were reported as the output of a job. */
  readonly lines: readonly string[];
  /** Why its lines could not be read. */
  readonly unread?: string;
  readonly advice: string | undefined;
}

export type Report =
  /** A line of a job. */
  | { readonly kind: 'output'; readonly task: string; readonly line: string }
  /** An attempt of a job has written the same lines as the one before. */
  | { readonly kind: 'output repeats'; readonly task: string }
  /** A limit or an error keeps further lines of a job from being reported. */
  | { readonly kind: 'output ends'; readonly service: string; readonly why: string }
  | FailureReport
  /** Why tasks fit on no node. */
  | { readonly kind: 'unplaced'; readonly problem: ProblemJson }
  /** A published port on which a task does not listen. */
  | { readonly kind: 'ports'; readonly problem: ProblemJson };
