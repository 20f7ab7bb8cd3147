/** Helpers that create tasks and slots for table tests. */

import { timestampOfMs } from '#model/base/time';
import { Meta, Task, TaskSpec, TaskState, TaskStatus } from '#proto/gen/swarm';
import type { Slot } from '../slot.ts';

export interface TaskFacts {
  readonly id?: string;
  readonly slot?: number;
  readonly node?: string;
  readonly desired?: TaskState;
  readonly state?: TaskState;
  readonly createdMs?: number;
  /** When the task's present state was reported. */
  readonly reportedMs?: number;
  readonly version?: number;
  readonly spec?: Partial<TaskSpec>;
}

export function makeTask(info: TaskFacts): Task {
  const createdMs = info.createdMs ?? 0;
  return Task.create({
    id: info.id ?? `t${info.slot ?? 1}-${createdMs}`,
    serviceId: 'web',
    slot: info.slot ?? 1,
    nodeId: info.node ?? '',
    desiredState: info.desired ?? TaskState.RUNNING,
    specVersion: { index: info.version ?? 1 },
    spec: TaskSpec.create(info.spec ?? {}),
    meta: Meta.create({ version: { index: 1 }, createdAt: timestampOfMs(createdMs) }),
    status: TaskStatus.create({
      state: info.state ?? TaskState.RUNNING,
      timestamp: timestampOfMs(info.reportedMs ?? createdMs),
    }),
  });
}

/** From the oldest to the youngest, like the tasks of a real slot. */
export function makeSlot(...tasks: readonly TaskFacts[]): Slot {
  const made = tasks.map((info, index) => makeTask({ createdMs: index, ...info }));
  return { key: { slot: made[0]?.slot ?? 1, nodeId: '' }, tasks: made };
}
