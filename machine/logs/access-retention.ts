/** Decides which files of a node's access logs to remove. */

export interface AccessLogLimits {
  /** The logs of all services together. */
  readonly bytesMax: number;
  /** The size of a file, and so the least that is removed from a log. */
  readonly segmentBytesMax: number;
  /** Lines that may wait in memory for the disk. Further ones are dropped. */
  readonly waitingBytesMax: number;
  /** The files are measured each time that this much has been written. */
  readonly trimBytes: number;
  /** How long a file stays after its last line. */
  readonly keepMs: number;
}

export const accessLogLimits: AccessLogLimits = {
  bytesMax: 200_000_000,
  segmentBytesMax: 1_000_000,
  waitingBytesMax: 4_000_000,
  trimBytes: 8_000_000,
  keepMs: 7 * 24 * 3_600_000,
};

export interface LogFile {
  readonly bytes: number;
  readonly modifiedMs: number;
}

/**
 * Returns how many of each service's files stay; `logs` has them oldest first. The largest log gives
 * way first, so a busy service takes nothing from one that has less than an equal share.
 */
export function filesToKeep(
  logs: ReadonlyMap<string, readonly LogFile[]>,
  { bytesMax, keepMs }: Pick<AccessLogLimits, 'bytesMax' | 'keepMs'>,
  nowMs: number,
): ReadonlyMap<string, number> {
  const kept = [...logs].map(([id, all]) => {
    const files = all.slice(all.findLastIndex((file) => nowMs - file.modifiedMs > keepMs) + 1);
    return { id, files, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) };
  });
  let total = kept.reduce((sum, { bytes }) => sum + bytes, 0);
  while (total > bytesMax) {
    const largest = kept.reduce((best, log) => (log.bytes > best.bytes ? log : best));
    const bytes = largest.files.shift()?.bytes ?? 0;
    largest.bytes -= bytes;
    total -= bytes;
  }
  return new Map(kept.map(({ id, files }) => [id, files.length]));
}
