/** The limits of container logs, together because they depend on each other. */
import { assert } from '#lib/assert';
import type { PacerOptions } from '#lib/pacer';
import { hasOwnSize, isRemoteLogDriver, type LogSettings } from '#model/logging/log-driver';
import { lineBytesMax } from './line-splitter.ts';

export interface LogLimits {
  /** At this size the log is rotated. */
  readonly segmentBytesMax: number;
  /** Older files are removed. A container's log takes at most segmentsMax × segmentBytesMax. */
  readonly segmentsMax: number;
  /** Whether to compress complete files. */
  readonly isCompressed?: true;
  /** Copied from one stream at a time, before the logs of other containers. */
  readonly batchBytesMax: number;
  /** Pause between batches. It limits copying to less than 90 MB/s. */
  readonly batchPauseMs: number;
  /** After this much has been copied, the disk space of the raw file is freed. */
  readonly punchBytesMin: number;
}

export const logLimits: LogLimits = {
  segmentBytesMax: 10 * 1024 * 1024,
  segmentsMax: 3,
  batchBytesMax: 512 * 1024,
  batchPauseMs: 6,
  punchBytesMin: 4 * 1024 * 1024,
};

/**
 * Containers that write line by line would cause a copy for each line. Pauses let lines gather, and
 * make their timestamps later by at most `pauseMsMax`.
 */
export const copyPace: PacerOptions = { share: 0.02, burstMs: 50, pauseMsMax: 25 };

/** Enough for a few of the longest lines. */
const segmentBytesMin = 4 * (lineBytesMax + 1);

/** Docker's limits for the logs of drivers that send lines elsewhere. */
const cacheLimits = { segmentBytesMax: 20 * 1024 * 1024, segmentsMax: 5 };

/** The end of a task's log that is not compressed yet. */
const taskSegmentBytesMax = 4 * 1024 * 1024;

/** Unless its log options set a size, only the node's history removes the files of a task. */
export function taskLimitsOf(limits: LogLimits, requested: LogSettings | undefined): LogLimits {
  if (hasOwnSize(requested)) return limitsOf(limits, requested);
  const segmentBytesMax = Math.min(limits.segmentBytesMax, taskSegmentBytesMax);
  return { ...limits, segmentBytesMax, segmentsMax: Number.POSITIVE_INFINITY, isCompressed: true };
}

/** Returns the limits for a container with its own log settings. */
export function limitsOf(limits: LogLimits, requested: LogSettings | undefined): LogLimits {
  const { driver = '', fileBytesMax, filesMax, isCompressed } = requested ?? {};
  const ofDriver = isRemoteLogDriver(driver) ? { ...limits, ...cacheLimits } : limits;
  const base = isCompressed === true ? { ...ofDriver, isCompressed } : ofDriver;
  if (fileBytesMax === undefined && filesMax === undefined) return base;
  // Docker's default if only `max-size` is given.
  const files = filesMax ?? (isRemoteLogDriver(driver) ? cacheLimits.segmentsMax : 1);
  const bytes = fileBytesMax ?? base.segmentBytesMax;
  // With a single file, each rotation would lose the whole log, so use two of half the size.
  const segmentsMax = Math.max(2, files);
  const segmentBytesMax = Math.max(segmentBytesMin, Math.floor((bytes * files) / segmentsMax));
  const batchBytesMax = Math.min(base.batchBytesMax, Math.floor(segmentBytesMax / 4));
  const punchBytesMin = Math.min(base.punchBytesMin, segmentBytesMax);
  return { ...base, segmentsMax, segmentBytesMax, batchBytesMax, punchBytesMin };
}

/** The copier skips older output than this, because the rotation would remove it anyway. */
export function backlogBytesMax(limits: LogLimits): number {
  assert(limits.segmentBytesMax > limits.batchBytesMax * 2, 'a segment holds several batches');
  return limits.segmentBytesMax * limits.segmentsMax;
}
