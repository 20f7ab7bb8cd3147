/**
 * Reads the WAL at a start: all segments in order, as one sequence of batches. An incomplete last
 * batch is cut off, and the log is marked if that batch may have been acknowledged. Any other
 * inconsistency is refused. Readable data may still not be durable, so it is made durable first.
 */

import type { Disk } from '#lib/disk/disk';
import { WalBatch } from '#proto/gen/shoal';
import type { Cipher } from '../types.ts';
import { CorruptionError } from './failure.ts';
import { batchContext, type SegmentHead } from './frame.ts';
import { setMark } from './marks.ts';
import { isTemporary, segmentNumbers, segmentPath } from './segment-files.ts';
import { type ScannedBatch, type SegmentScan, scanSegment, wasComplete } from './segment-scan.ts';
import { emptyWalState, fold, type WalState } from './wal-state.ts';

export interface RecoveryDeps {
  readonly disk: Disk;
  readonly cipher: Cipher | undefined;
}

/** A finished segment, to which no more batches are added. */
export interface SealedSegment {
  readonly number: number;
  /** Highest entry index in the segment, or 0 if it has no entries. */
  readonly highestIndex: number;
}

export interface OpenSegment {
  readonly head: SegmentHead;
  readonly offset: number;
  readonly sizeBytes: number;
  readonly highestIndex: number;
}

export interface Recovered {
  readonly state: WalState;
  readonly sealed: readonly SealedSegment[];
  /** The segment to append to; undefined if the directory has no segments. */
  readonly open: OpenSegment | undefined;
  readonly nextSequence: number;
  /** True if an incomplete last batch was cut off. */
  readonly wasTorn: boolean;
}

export async function readWhole(disk: Disk, path: string): Promise<Uint8Array> {
  const file = await disk.open(path, 'read');
  try {
    return await file.read(0, await file.size());
  } finally {
    await file.close();
  }
}

async function cutTail(disk: Disk, path: string, sizeBytes: number): Promise<void> {
  const file = await disk.open(path, 'write');
  try {
    await file.truncate(sizeBytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Writes the last batch again. If the process died while writing it, the bytes can be read but may
 * be lost in a power cut. Only the last batch can be in that state. A sync is not enough: after a
 * failed sync, the kernel treats lost pages as clean.
 */
async function rewriteLast(
  disk: Disk,
  path: string,
  bytes: Uint8Array,
  scan: SegmentScan,
): Promise<void> {
  if (scan.lastOffset === undefined) return;
  const file = await disk.open(path, 'durable');
  try {
    await file.write(scan.lastOffset, bytes.subarray(scan.lastOffset, scan.endOffset));
  } finally {
    await file.close();
  }
}

function decodeBatch(
  path: string,
  segment: number,
  batch: ScannedBatch,
  cipher: Cipher | undefined,
): WalBatch {
  const { keyId, sequence, body } = batch;
  if (cipher === undefined) {
    if (keyId === 0) return WalBatch.decode(body);
    throw new CorruptionError(path, `batch ${sequence} is encrypted and no key was given`);
  }
  // An unencrypted batch could have been written without the key.
  if (keyId === 0) throw new CorruptionError(path, `batch ${sequence} is not encrypted`);
  return WalBatch.decode(cipher.open(keyId, body, batchContext(keyId, segment, sequence)));
}

/** Accumulates the batches of all segments. */
class Reader {
  readonly state = emptyWalState();
  readonly sealed: SealedSegment[] = [];
  nextSequence = 0;
  readonly #cipher: Cipher | undefined;

  constructor(cipher: Cipher | undefined) {
    this.#cipher = cipher;
  }

  /** Adds the batches of one segment and returns the highest entry index in it. */
  take(path: string, scan: SegmentScan): number {
    let highestIndex = 0;
    for (const batch of scan.batches) {
      if (this.nextSequence !== 0 && batch.sequence !== this.nextSequence) {
        throw new CorruptionError(
          path,
          `batch ${this.nextSequence} is missing before batch ${batch.sequence}`,
        );
      }
      this.nextSequence = batch.sequence + 1;
      const record = decodeBatch(path, scan.head.number, batch, this.#cipher);
      const wrong = fold(this.state, record);
      if (wrong !== undefined)
        throw new CorruptionError(path, `in batch ${batch.sequence} ${wrong}`);
      highestIndex = Math.max(highestIndex, record.entries.at(-1)?.index ?? 0);
    }
    return highestIndex;
  }
}

function checkedScan(
  path: string,
  number: number,
  bytes: Uint8Array,
  isLast: boolean,
): SegmentScan {
  const scan = scanSegment(bytes);
  if (scan === undefined || scan.head.number !== number) {
    throw new CorruptionError(path, 'it does not start with a valid head of this segment');
  }
  if (scan.tail === 'damaged') {
    throw new CorruptionError(
      path,
      `the batch at offset ${scan.endOffset} is unreadable, but later ones are readable`,
    );
  }
  if (scan.tail === 'torn' && !isLast) {
    throw new CorruptionError(
      path,
      `the batch at offset ${scan.endOffset} is unreadable in a finished segment`,
    );
  }
  return scan;
}

/**
 * Reads all segments in `directory` and prepares the last one for appending. Throws
 * `CorruptionError`.
 */
export async function recoverWal(deps: RecoveryDeps, directory: string): Promise<Recovered> {
  const { disk } = deps;
  const names = await disk.list(directory);
  for (const name of names) if (isTemporary(name)) await disk.remove(`${directory}/${name}`);
  const numbers = segmentNumbers(names);
  const reader = new Reader(deps.cipher);
  let open: OpenSegment | undefined;
  let wasTorn = false;
  for (const [position, number] of numbers.entries()) {
    const path = segmentPath(directory, number);
    if (number !== (numbers[0] ?? 0) + position) {
      throw new CorruptionError(directory, `segment ${number - 1} is missing`);
    }
    const bytes = await readWhole(disk, path);
    const isLast = position === numbers.length - 1;
    const scan = checkedScan(path, number, bytes, isLast);
    const highestIndex = reader.take(path, scan);
    if (!isLast) {
      reader.sealed.push({ number, highestIndex });
      continue;
    }
    wasTorn = scan.tail === 'torn';
    if (wasTorn && wasComplete(bytes, scan, disk.sectorBytes))
      await setMark(disk, directory, 'lost-entries');
    await rewriteLast(disk, path, bytes, scan);
    if (wasTorn) await cutTail(disk, path, scan.endOffset);
    const sizeBytes = wasTorn ? scan.endOffset : bytes.length;
    open = { head: scan.head, offset: scan.endOffset, sizeBytes, highestIndex };
  }
  // Sync the names as well: a segment whose creation was not synced would vanish with all its
  // batches.
  await disk.syncDirectory(directory);
  const { state, sealed, nextSequence } = reader;
  return { state, sealed, open, nextSequence: Math.max(nextSequence, 1), wasTorn };
}
