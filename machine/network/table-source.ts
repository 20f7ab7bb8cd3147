/** What a swarm gives to the networks of a machine: its tables, which are immutable, and its tasks. */

import type { Clock } from '#lib/clock';
import type { NetworkTable, ReportTablesRequest } from '#proto/gen/shoal';
import type { Task, TaskStatus } from '#proto/gen/swarm';
import type { HealthReport } from '../runtime/health-report.ts';

/** A container on a network. */
export interface ContainerLink {
  readonly containerId: string;
  readonly networkId: string;
}

export interface NetworkTablesView {
  table(networkId: string): NetworkTable | undefined;
  tables(): readonly NetworkTable[];
  /**
   * Calls `listener` with the ids of networks whose table changed or went. Returns a function that
   * removes the listener.
   */
  onChange(listener: (networkIds: readonly string[]) => void): () => void;
}

export interface TableSource extends NetworkTablesView {
  /** Whether the tables come from the leader now. `onChange` also fires when that changes. */
  readonly isConnected: boolean;
  /** Whether no node sends new connections to the task any more. */
  isDrained(taskId: string): boolean;
  /** Called when the task is gone. */
  forgetDrained(taskId: string): void;
  /** Called when the `NetworkReport` has changed. */
  reportChanged(): void;
}

/** The tables of a machine outside a swarm. */
export const noTables: TableSource = {
  table: () => undefined,
  tables: () => [],
  onChange: () => () => undefined,
  isConnected: false,
  isDrained: () => true,
  forgetDrained: () => undefined,
  reportChanged: () => undefined,
};

/** What the managers need to know about the networks of a machine. */
export interface NetworkReport
  extends Partial<
    Pick<ReportTablesRequest, 'answeringNodes' | 'edgePorts' | 'isEdgeUnfit' | 'hearsVrrp'>
  > {
  /** The version that the kernel has of each table. */
  readonly applied: ReadonlyMap<string, number>;
  /** By task id. */
  readonly gatewayAddresses: ReadonlyMap<string, string>;
  readonly silentNodes: readonly string[];
  /** Differences between kernel and table, by network id; empty text if they agree. */
  readonly verifications: ReadonlyMap<string, string>;
  /** Draining tasks that still answer requests of this node's edge. */
  readonly busyTasks?: readonly string[];
}

export interface NodeTask {
  readonly task: Task;
  readonly status: TaskStatus;
  readonly containerId: string;
}

export interface AttachmentRequest {
  readonly containerId: string;
  /** Set if the container does not belong to a task. */
  readonly containerName?: string;
  /** The id, the name or an id prefix of a network. */
  readonly target: string;
  readonly aliases: readonly string[];
  /** Requested addresses; empty for any. */
  readonly addresses: readonly string[];
}

/** Attaches containers to networks of the swarm other than those of their services. */
export interface NetworkAttachments {
  /** Resolves when the container has its interface. Rejects with the managers' reason. */
  attach(request: AttachmentRequest): Promise<void>;
  /** `attachmentId` is the id of the attachment's task. */
  detach(attachmentId: string): Promise<void>;
}

export interface SwarmSource {
  readonly nodeId: string;
  readonly tables: TableSource;
  readonly attachments: NetworkAttachments;
  /** `host:port` of the managers, which no address block of the machine may hide. */
  readonly managers: readonly string[];
  tasks(): readonly NodeTask[];
  /** Whether a manager has sent the tasks. Until then they come from a file that may lack some. */
  hasAllTasks(): boolean;
  containerIdOf(taskId: string): string;
  /** The containers that tasks still need, and their links to networks beside their own. */
  inUse(): { readonly containerIds: readonly string[]; readonly links: readonly ContainerLink[] };
  /** The health of a task's container; undefined if it has no health check. */
  health(containerId: string): HealthReport | undefined;
}

/** Resolves when `isDone` holds, now or after a change of the tables; at the limit; or on abort. */
export function waitForTables(
  {
    tables,
    clock,
  }: { readonly tables: Pick<NetworkTablesView, 'onChange'>; readonly clock: Clock },
  limitMs: number,
  isDone: () => boolean,
  signal?: AbortSignal,
): Promise<void> {
  if (signal?.aborted || isDone()) return Promise.resolve();
  return new Promise((resolve) => {
    const done = (): void => {
      timer.cancel();
      endWatch();
      signal?.removeEventListener('abort', done);
      resolve();
    };
    const timer = clock.schedule(limitMs, done);
    const endWatch = tables.onChange(() => {
      if (isDone()) done();
    });
    signal?.addEventListener('abort', done, { once: true });
  });
}
