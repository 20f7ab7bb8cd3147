/** Removes the files of services' logs that are too old or have no room, and notes the gaps. */
import { rm, stat } from 'node:fs/promises';
import { sumOf } from '#lib/collections';
import { LogGapReason } from '#proto/gen/shoal';
import { describeSegment, listSegments, removeSegment } from '../segment-files.ts';
import { filesToDrop, type KeptFile } from './room.ts';
import type { ServiceLog, ServiceLogs, TaskLog } from './services.ts';

/** Charged for each file, for its last block and its name. This also limits their number. */
const fileOverheadBytes = 4_096;

interface File extends KeptFile {
  readonly service: ServiceLog;
  remove(): Promise<void>;
}

function staysOf({ state }: TaskLog, filesAfter: number): KeptFile['stays'] {
  // The current file may have just begun.
  if (state === 'running') return filesAfter < 2 ? 'always' : undefined;
  return state === 'ended' && filesAfter === 0 ? 'old' : undefined;
}

async function filesOf(service: ServiceLog): Promise<readonly File[]> {
  const files: File[] = [];
  for (const { path } of (await service.shelf?.files()) ?? []) {
    const found = await stat(path, { throwIfNoEntry: false });
    if (found === undefined) continue;
    const [bytes, modifiedMs] = [found.size + fileOverheadBytes, Math.round(found.mtimeMs)];
    files.push({ service, bytes, modifiedMs, remove: () => rm(path, { force: true }) });
  }
  for (const task of service.tasks) {
    if (task.owner.hasOwnSize && task.state !== 'removed') continue;
    const numbers = await listSegments(task.folder);
    for (const [index, number] of numbers.entries()) {
      const found = await describeSegment(task.folder, number);
      if (found === undefined) continue;
      files.push({
        ...{ service, bytes: found.bytes + fileOverheadBytes, modifiedMs: found.modifiedMs },
        stays: staysOf(task, numbers.length - 1 - index),
        remove: () => removeSegment(task.folder, number),
      });
    }
  }
  return files;
}

export interface SweepLimits {
  readonly expiredBeforeMs: number;
  roomFor(usedBytes: number): number;
}

export async function sweep(
  all: readonly ServiceLog[],
  services: Pick<ServiceLogs, 'shelfOf' | 'forget'>,
  { expiredBeforeMs, roomFor }: SweepLimits,
): Promise<void> {
  const files = new Map<string, readonly File[]>();
  for (const service of all) files.set(service.id, await filesOf(service));
  const usedBytes = sumOf([...files.values()].flat(), 'bytes');
  const { expired, crowdedOut } = filesToDrop(files, roomFor(usedBytes), expiredBeforeMs);
  const drop = async (file: File, reason: LogGapReason): Promise<void> => {
    const { id, tasks } = file.service;
    services.shelfOf(id, tasks[0]?.owner).noteGap(reason, file.modifiedMs);
    await file.remove();
  };
  for (const file of expired) await drop(file, LogGapReason.GAP_AGE);
  for (const file of crowdedOut) await drop(file, LogGapReason.GAP_ROOM);
  for (const { id, tasks, shelf } of all) {
    const hasNews = shelf?.about.gaps.some(({ untilMs }) => untilMs >= expiredBeforeMs);
    if (tasks.length === 0 && !hasNews && files.get(id)?.length === 0) await services.forget(id);
  }
}
