/**
 * A slot is one replica over time: the tasks with this number (replicated services) or on this node
 * (global services), oldest first. Only an update, a move or a drain has two active tasks in a slot.
 */

import { compareCreation } from '#model/base/creation-order';
import { msOfTimestamp } from '#model/base/time';
import { type Task, TaskState } from '#proto/gen/swarm';
import { createdAtMs, isActive } from './task.ts';

/** Identifies a slot: by a number from 1 in replicated services, by the node in global ones. */
export interface SlotKey {
  readonly slot: number;
  readonly nodeId: string;
}

export interface Slot {
  readonly key: SlotKey;
  /** Oldest first. */
  readonly tasks: readonly Task[];
}

export type Grouping = 'by-number' | 'by-node';

export function slotKeyOf(task: Task, grouping: Grouping): SlotKey {
  return grouping === 'by-number'
    ? { slot: task.slot, nodeId: '' }
    : { slot: 0, nodeId: task.nodeId };
}

export function slotKeyText(key: SlotKey): string {
  return key.nodeId === '' ? String(key.slot) : key.nodeId;
}

/** Orders by slot number, then by node. */
export function compareSlotKeys(left: SlotKey, right: SlotKey): number {
  return left.slot - right.slot || compareText(left.nodeId, right.nodeId);
}

export function compareAge(left: Task, right: Task): number {
  return compareCreation(left, right) || compareText(left.id, right.id);
}

export function groupSlots(tasks: readonly Task[], grouping: Grouping): Map<string, Slot> {
  const slots = new Map<string, { key: SlotKey; tasks: Task[] }>();
  for (const task of tasks) {
    const key = slotKeyOf(task, grouping);
    const text = slotKeyText(key);
    const slot = slots.get(text);
    if (slot === undefined) slots.set(text, { key, tasks: [task] });
    else slot.tasks.push(task);
  }
  for (const { tasks: members } of slots.values()) {
    if (members.length > 1) members.sort(compareAge);
  }
  return slots;
}

/** Leaves out the successor of an active task: until it takes over, `replicated/drain.ts` manages it. */
export function activeTasks(slot: Slot): Task[] {
  return slot.tasks.filter((task) => isActive(task) && !isSuccessor(slot, task));
}

/** Whether the task is to take over from one that still runs on a drained node. */
export function isSuccessor({ tasks }: Slot, { id }: Task): boolean {
  return tasks.some((old) => old.departure?.successorId === id && isActive(old));
}

/** The successor of an active task. */
export function successorOf({ tasks }: Slot, old: Task): Task | undefined {
  if (old.departure === undefined || !isActive(old)) return undefined;
  return tasks.find((task) => task.id === old.departure?.successorId && isActive(task));
}

/** Whether a stop-first update holds the task because the one that it replaces is still active. */
export function isPreparing({ tasks }: Slot, { replacement }: Task): boolean {
  return tasks.some((old) => old.id === replacement?.oldTaskId && isActive(old));
}

/** When the task became one of the slot's own: at its creation, or when it took over from another. */
export function enteredAtMs({ tasks }: Slot, task: Task, nowMs: number): number {
  const old = tasks.find(({ departure }) => departure?.successorId === task.id);
  const handedOverAt = old?.departure?.handedOverAt ?? task.replacement?.handedOverAt;
  return Math.max(createdAtMs(task, nowMs), msOfTimestamp(handedOverAt));
}

/**
 * The tasks that determine the slot's state: the active ones or, without any, the last task. None
 * if all tasks of the slot are marked for removal.
 */
export function representatives(slot: Slot): readonly Task[] {
  const active = activeTasks(slot);
  if (active.length > 0) return active;
  const last = slot.tasks.findLast((task) => task.desiredState < TaskState.REMOVE);
  return last === undefined ? [] : [last];
}

function compareText(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
