/** The logs that a node keeps of services, also after their tasks were removed. */
import type {
  KeptTask,
  ListKeptLogsRequest,
  ListKeptLogsResponse,
  ReadKeptLogsRequest,
} from '#proto/gen/shoal';
import type { LogErasure, LogPolicy } from '#proto/gen/swarm';
import type { LogLine } from './log-query.ts';

export interface KeptLine extends LogLine {
  readonly task: KeptTask;
}

export interface LogHistory {
  /** Takes effect in the background. */
  setPolicy(policy: LogPolicy): void;
  /** Erases all lines so far, whatever the clocks say. The policy does not repeat it. */
  erase(erasure: LogErasure): Promise<void>;
  /** Erases the logs of all services. Call it after their containers were removed. */
  leave(): Promise<void>;
  list(request: ListKeptLogsRequest, signal: AbortSignal): Promise<ListKeptLogsResponse>;
  /** Yields the lines in the order of time. Errors: invalid_argument, resource_exhausted. */
  read(request: ReadKeptLogsRequest, signal: AbortSignal): AsyncIterable<readonly KeptLine[]>;
}
