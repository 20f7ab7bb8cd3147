/**
 * Reads the batches of one segment and classifies what follows the last valid one. Only one batch
 * is written at a time, so only the very last one can be incomplete. An unreadable batch before a
 * readable one is damage, not a torn write.
 */
import {
  aligned,
  alignmentBytes,
  batchHeadBytes,
  bodyOf,
  decodeBatchHead,
  decodeSegmentHead,
  hasBatchMagic,
  type SegmentHead,
  segmentHeadBytes,
} from './frame.ts';

export interface ScannedBatch {
  readonly sequence: number;
  readonly keyId: number;
  readonly body: Uint8Array;
}

/**
 * What follows the last valid batch. `clean`: only zeros. `torn`: an incomplete last write.
 * `damaged`: a later batch is still readable.
 */
export type Tail = 'clean' | 'torn' | 'damaged';

export interface SegmentScan {
  readonly head: SegmentHead;
  readonly batches: readonly ScannedBatch[];
  /** Offset of the last batch; undefined if there is none. */
  readonly lastOffset: number | undefined;
  /** Offset for the next batch. */
  readonly endOffset: number;
  readonly tail: Tail;
}

function readBatch(
  bytes: Uint8Array,
  offset: number,
  segment: SegmentHead,
): { batch: ScannedBatch; next: number } | undefined {
  const head = decodeBatchHead(bytes, offset, segment);
  if (head === undefined) return undefined;
  const body = bodyOf(bytes, offset, head, segment);
  if (body === undefined) return undefined;
  const { sequence, keyId } = head;
  return {
    batch: { sequence, keyId, body },
    next: offset + aligned(batchHeadBytes + head.bodyBytes),
  };
}

/** Compares the bytes with themselves, shifted by one: far faster than a loop over megabytes. */
function isZero(bytes: Uint8Array, from: number): boolean {
  if (from >= bytes.length) return true;
  return bytes[from] === 0 && !Buffer.compare(bytes.subarray(from, -1), bytes.subarray(from + 1));
}

function classifyTail(bytes: Uint8Array, from: number, segment: SegmentHead): Tail {
  if (isZero(bytes, from)) return 'clean';
  for (let at = from; at + batchHeadBytes <= bytes.length; at += alignmentBytes) {
    if (readBatch(bytes, at, segment) !== undefined) return 'damaged';
  }
  return 'torn';
}

/**
 * Whether the unreadable last batch of a `torn` segment was once complete, and so may have been
 * acknowledged. An interrupted write leaves a whole sector of the batch empty, or ends the file at the
 * end of a sector. Anything else happened to the batch later.
 */
export function wasComplete(bytes: Uint8Array, scan: SegmentScan, sectorBytes: number): boolean {
  const start = scan.endOffset;
  if (!hasBatchMagic(bytes, start)) return false;
  const end = start + batchHeadBytes + (decodeBatchHead(bytes, start, scan.head)?.bodyBytes ?? 0);
  if (end > bytes.length) return bytes.length % sectorBytes !== 0;
  for (let at = start; at < end;) {
    const next = Math.min(end, at - (at % sectorBytes) + sectorBytes);
    if (isZero(bytes.subarray(at, next), 0)) return false;
    at = next;
  }
  return true;
}

/** Returns undefined if the segment head is unreadable. */
export function scanSegment(bytes: Uint8Array): SegmentScan | undefined {
  const head = decodeSegmentHead(bytes);
  if (head === undefined) return undefined;
  const batches: ScannedBatch[] = [];
  let lastOffset: number | undefined;
  let offset = segmentHeadBytes;
  for (;;) {
    const read = readBatch(bytes, offset, head);
    if (read === undefined) break;
    const last = batches.at(-1);
    if (last !== undefined && read.batch.sequence !== last.sequence + 1) {
      return { head, batches, lastOffset, endOffset: offset, tail: 'damaged' };
    }
    batches.push(read.batch);
    lastOffset = offset;
    offset = Math.min(read.next, bytes.length);
  }
  const tail = classifyTail(bytes, offset, head);
  return { head, batches, lastOffset, endOffset: aligned(offset), tail };
}
