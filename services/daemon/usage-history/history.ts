/**
 * A day of use, in a ring of hours. Each hour is one buffer and one file, so a save writes little
 * and a damaged file loses one hour. An hour has a row for each key: the key, then the values of
 * its steps as floats, where NaN is a gap.
 */
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { stepsPerDay } from '#model/node/usage-history';

/** Processors, memory, and two values of the disk. */
export type Values = readonly [number, number, number, number];

/** The node and 1,000 services. Further services get a row in the next hour that has room. */
export const rowsPerHourMax = 1_001;
const stepsPerHour = 12;
/** A day touches 25 hours of the clock. */
const slots = stepsPerDay / stepsPerHour + 1;
/** Ids have 25 characters. */
const keyBytes = 32;
const valueBytes = 4;
const stepBytes = 4 * valueBytes;
const rowBytes = keyBytes + stepsPerHour * stepBytes;
/** A file begins with the checksum of the rest, the format, and the number of its hour. */
const head = { formatAt: 4, hourAt: 8, bytes: 12 } as const;
const format = 1;
/** Four of these bytes are a NaN. */
const gapByte = 0xff;

interface Hour {
  /** Counted from 1970. */
  readonly number: number;
  readonly rows: Buffer;
}

export interface HistoryDeps {
  readonly disk: Disk;
  readonly log: Logger;
}

function emptyRow(key: string): Buffer {
  const row = Buffer.alloc(rowBytes, gapByte).fill(0, 0, keyBytes);
  row.write(key, 0, keyBytes);
  return row;
}

/** The offset of the row that has the key of `row`, or -1. */
function findRow(rows: Buffer, row: Buffer): number {
  const key = row.subarray(0, keyBytes);
  let at = rows.indexOf(key);
  while (at > 0 && at % rowBytes !== 0) at = rows.indexOf(key, at + 1);
  return at;
}

function placeOf(step: number): { number: number; slot: number; offset: number } {
  const number = Math.floor(step / stepsPerHour);
  return { number, slot: number % slots, offset: keyBytes + (step % stepsPerHour) * stepBytes };
}

function encode({ number, rows }: Hour): Buffer {
  const file = Buffer.concat([Buffer.alloc(head.bytes), rows]);
  file.writeUInt32LE(format, head.formatAt);
  file.writeUInt32LE(number, head.hourAt);
  file.writeUInt32LE(crc32(file.subarray(head.formatAt)));
  return file;
}

function decode(file: Buffer): Hour {
  const isWhole =
    file.length % rowBytes === head.bytes &&
    file.readUInt32LE() === crc32(file.subarray(head.formatAt)) &&
    file.readUInt32LE(head.formatAt) === format;
  if (!isWhole) throw new Error('the file is damaged, or of a newer version');
  return { number: file.readUInt32LE(head.hourAt), rows: file.subarray(head.bytes) };
}

export class History {
  readonly #folder: string;
  readonly #deps: HistoryDeps;
  /** By slot. Nothing is removed for its age, so a clock that is briefly wrong costs one hour. */
  readonly #hours = new Map<number, Hour>();
  readonly #unsaved = new Set<number>();

  constructor(folder: string, deps: HistoryDeps) {
    this.#folder = folder;
    this.#deps = deps;
  }

  /** Leaves a gap for each file that it cannot read. */
  async load(): Promise<void> {
    for (let slot = 0; slot < slots; slot++) {
      const path = join(this.#folder, String(slot));
      try {
        const file = await this.#deps.disk.read(path);
        if (file !== undefined) this.#hours.set(slot, decode(file));
      } catch (error) {
        this.#deps.log.warn('the history of use lacks an hour', { path, reason: explain(error) });
      }
    }
  }

  /** Writes the hours that have changed. After a failure, the next call writes them. */
  async save(): Promise<void> {
    for (const [slot, hour] of this.#hours) {
      if (!this.#unsaved.delete(slot)) continue;
      try {
        await writeDurable(this.#deps.disk, join(this.#folder, String(slot)), encode(hour));
      } catch (error) {
        this.#unsaved.add(slot);
        this.#deps.log.warn('the history of use was not saved', { reason: explain(error) });
        return;
      }
    }
  }

  /** Replaces all values of a step, also those from before the clock was set back. */
  set(step: number, byKey: ReadonlyMap<string, Values>): void {
    const { number, slot, offset } = placeOf(step);
    const hour = this.#hours.get(slot);
    const rows = hour?.number === number ? hour.rows : Buffer.alloc(0);
    for (let at = offset; at < rows.length; at += rowBytes) rows.fill(gapByte, at, at + stepBytes);
    const added: Buffer[] = [];
    for (const [key, values] of byKey) {
      const empty = emptyRow(key);
      const at = findRow(rows, empty);
      if (at < 0 && rows.length / rowBytes + added.length < rowsPerHourMax) added.push(empty);
      const row = at < 0 ? empty : rows.subarray(at);
      for (const [n, value] of values.entries()) row.writeFloatLE(value, offset + n * valueBytes);
    }
    this.#hours.set(slot, { number, rows: added[0] ? Buffer.concat([rows, ...added]) : rows });
    this.#unsaved.add(slot);
  }

  /** One of the values of a key, for each step of the day that ends with `lastStep`. */
  day(key: string, column: 0 | 1 | 2 | 3, lastStep: number): number[] {
    const empty = emptyRow(key);
    const found = new Map([...this.#hours].map(([slot, { rows }]) => [slot, findRow(rows, empty)]));
    return Array.from({ length: stepsPerDay }, (_, index) => {
      const { number, slot, offset } = placeOf(lastStep - stepsPerDay + 1 + index);
      const [hour, at = -1] = [this.#hours.get(slot), found.get(slot)];
      if (hour?.number !== number || at < 0) return Number.NaN;
      return hour.rows.readFloatLE(at + offset + column * valueBytes);
    });
  }
}
