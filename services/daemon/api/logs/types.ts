/** The lines of service logs and where they come from. */
import type { LineRun } from '#model/logging/line-run';

export interface LogTask {
  readonly id: string;
  readonly nodeId: string;
  readonly serviceId: string;
}

export interface LogEntry extends LineRun {
  readonly task: LogTask;
  readonly stream: 'stdout' | 'stderr';
  /** What the task's log options add to each line. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Set for a message of this manager, which does not belong to a certain time. */
  readonly isNote?: true;
  /** Set for a note about lines that may exist, but could not be read. */
  readonly isFailure?: boolean;
}
