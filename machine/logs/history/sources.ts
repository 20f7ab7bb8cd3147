/** Turns the logs of a service into the sources of a read, and describes them for a manager. */
import { type KeptService, type LogGap, LogGapReason } from '#proto/gen/shoal';
import { noticeBlock, removedNotice } from '../block.ts';
import { Cursor, segmentsSince } from '../cursor.ts';
import { type LineQuery, overlaps } from '../select-lines.ts';
import type { KeptBlock, KeptSource } from './kept-lines.ts';
import type { ServiceLog, TaskLog } from './services.ts';
import { blocksIn, rotatedUntilMs } from './shelf.ts';

export interface TaskFilter {
  readonly taskPrefix: string;
  /** The caller reads their containers' logs. Once a log is on the shelf, it cannot do that. */
  readonly skippedTaskIds: readonly string[];
}

async function* blocksOfTask(
  { folder, owner }: TaskLog,
  sinceMs: number | undefined,
): AsyncGenerator<KeptBlock> {
  const task = { id: owner.taskId, slot: owner.slot, serviceId: owner.serviceId };
  const [segment = 0] = await segmentsSince(folder, sinceMs);
  const cursor = new Cursor(folder, { segment, offset: 0 }, true);
  try {
    let last = segment;
    for await (const block of cursor.readBlocks()) {
      if (cursor.segment > last + 1) yield { ...noticeBlock(removedNotice, block.firstMs), task };
      last = cursor.segment;
      yield { ...block, task };
    }
  } finally {
    await cursor.close();
  }
}

export async function sourcesOf(
  { id: serviceId, tasks, shelf }: ServiceLog,
  query: LineQuery,
  { taskPrefix, skippedTaskIds }: TaskFilter,
): Promise<readonly KeptSource[]> {
  const skipped = new Set(skippedTaskIds);
  const wants = (taskId: string): boolean => taskId.startsWith(taskPrefix);
  const ofTasks = tasks
    .filter(({ owner }) => !owner.isHidden && wants(owner.taskId) && !skipped.has(owner.taskId))
    .map((task) => ({ firstMs: 0, query, open: () => blocksOfTask(task, query.sinceMs) }));
  const ofShelf = ((await shelf?.files()) ?? [])
    .filter((file) => overlaps(file, query) && (file.taskId === undefined || wants(file.taskId)))
    .map(({ path, firstMs, lastMs, taskId }) => ({
      ...{ firstMs, query },
      async *open(): AsyncGenerator<KeptBlock> {
        let isThere = false;
        for await (const block of blocksIn(path)) {
          isThere = true;
          const task = { id: taskId ?? block.taskId, slot: block.slot, serviceId };
          if (wants(task.id)) yield { ...block, task };
        }
        if (isThere || !Number.isFinite(lastMs)) return;
        const notice = noticeBlock(removedNotice, Math.max(firstMs, query.sinceMs ?? 0));
        yield { ...notice, task: { id: taskId ?? '', slot: 0, serviceId } };
      },
    }));
  return [...ofTasks, ...ofShelf];
}

/** Whether any of the sources has a block in its range. */
export async function hasBlock(
  sources: readonly KeptSource[],
  signal: AbortSignal,
): Promise<boolean> {
  // Those with a known range come last, and answer at once.
  for (const { open, query } of sources.toReversed()) {
    for await (const block of open()) {
      signal.throwIfAborted();
      if (block.lastMs > 0 && overlaps(block, query)) return true;
      if (block.firstMs > (query.untilMs ?? Number.POSITIVE_INFINITY)) break;
    }
  }
  return false;
}

export async function describeService(
  service: ServiceLog,
  hasLines: boolean,
): Promise<KeptService> {
  const { id, name, stack, tasks, shelf } = service;
  const gaps: LogGap[] = [...(shelf?.about.gaps ?? [])];
  for (const { folder, owner } of tasks) {
    const untilMs = owner.hasOwnSize && !owner.isHidden ? await rotatedUntilMs(folder) : 0;
    if (untilMs > 0) gaps.push({ reason: LogGapReason.GAP_OPTIONS, untilMs });
  }
  return { id, name, stack, hasLines, gaps };
}
