/** A fake connection to a manager. It records the agent's requests, and tests feed its streams. */
import assert from 'node:assert/strict';
import { durationOfMs } from '#model/base/time';
import { createNotifyResponse } from '#proto/gen/shoal';
import type { AssignmentsMessage, PlannedStop, SessionMessage, TaskStatus } from '#proto/gen/swarm';
import {
  createHeartbeatResponse,
  createSessionMessage,
  createUpdateTaskStatusResponse,
  UpdateVolumeStatusResponse,
} from '#proto/gen/swarm';
import type { DispatcherClient } from '../types.ts';
import { FakeStream } from './fake-stream.ts';

export class FakeManager {
  readonly address: string;
  readonly sessions: FakeStream<SessionMessage>[] = [];
  readonly assignments: FakeStream<AssignmentsMessage>[] = [];
  readonly descriptions: string[] = [];
  readonly sessionIds: string[] = [];
  /** The starting tasks that the latest registration named. */
  startingTaskIds: readonly string[] | undefined;
  startedTaskIds: readonly string[] | undefined;
  heartbeats = 0;
  /** Planned stops that heartbeats announced. */
  readonly stops: PlannedStop[] = [];
  reports = 0;
  /** The latest status of each task. */
  readonly statuses = new Map<string, TaskStatus>();
  isClosed = false;
  /** The period in the answer to a heartbeat. */
  onHeartbeat: () => Promise<number> = async () => 1_000;
  /** Undefined leaves it out of the answer. */
  defaultPeriodMs: number | undefined;

  constructor(address: string) {
    this.address = address;
  }

  register(sessionId = 's1', message: Partial<SessionMessage> = {}): void {
    this.sessions.at(-1)?.push(createSessionMessage({ sessionId, ...message }));
  }

  client(): DispatcherClient {
    return {
      session: ({ description, sessionId, startingTaskIds, startedTaskIds }, options) => {
        this.startingTaskIds = startingTaskIds;
        this.startedTaskIds = startedTaskIds;
        this.descriptions.push(description?.hostname ?? '');
        this.sessionIds.push(sessionId);
        return add(this.sessions, new FakeStream<SessionMessage>(options?.signal));
      },
      assignments: (_request, options) =>
        add(this.assignments, new FakeStream<AssignmentsMessage>(options?.signal)),
      heartbeat: async ({ stop }) => {
        this.heartbeats++;
        if (stop !== undefined) this.stops.push(stop);
        const period = durationOfMs(await this.onHeartbeat());
        if (this.defaultPeriodMs === undefined) return createHeartbeatResponse({ period });
        const defaultPeriod = durationOfMs(this.defaultPeriodMs);
        return createHeartbeatResponse({ period, defaultPeriod });
      },
      updateTaskStatus: async ({ updates }) => {
        this.reports++;
        for (const { taskId, status } of updates) {
          if (status !== undefined) this.statuses.set(taskId, status);
        }
        return createUpdateTaskStatusResponse();
      },
      updateVolumeStatus: async () => UpdateVolumeStatusResponse.create(),
      tasks: () => new FakeStream(undefined),
      relay: {
        listen: (_request, options) => new FakeStream(options?.signal),
        notify: async () => createNotifyResponse(),
        readEngineLogs: () => assert.fail('only managers read the logs of Docker Engines'),
        serve: () => assert.fail('no test calls the agent through this manager'),
      },
      close: () => {
        this.isClosed = true;
      },
    };
  }
}

export function add<T>(list: T[], item: T): T {
  list.push(item);
  return item;
}
