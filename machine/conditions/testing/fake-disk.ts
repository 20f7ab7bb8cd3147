/** A disk whose space a test sets, with the real watch and conditions on top. */
import { type Clock, sleep } from '#lib/clock';
import type { DiskProblem } from '#lib/disk/problem';
import type { Disks } from '#lib/disk/space';
import { nullLogger } from '#lib/log';
import { DiskWatch } from '../disk-watch.ts';
import { NodeConditions } from '../node-conditions.ts';
import { pieceBytes, piecesMax } from '../reserve.ts';

const sizeBytes = 10e9;

export class FakeDisk {
  freeBytes = sizeBytes / 2;
  freeInodes = 1e6;
  isReadOnly = false;
  /** What a write meets although there is space. */
  writeProblem: DiskProblem | undefined;
  /** How long a write takes that begins now. */
  writeMs: () => number = () => 0;
  writes = 0;
  /** Thrown by the look at the space. */
  failure: Error | undefined;
  /** The look at the space waits for this. */
  delay: Promise<void> | undefined;
  /** Files of the reserve. */
  pieces = 0;
  readonly conditions = new NodeConditions({ log: nullLogger });
  readonly watch: DiskWatch;

  constructor(clock: Clock) {
    const disks: Disks = {
      device: async () => 1,
      isReadOnly: async () => this.isReadOnly,
      tryWrite: async () => {
        this.writes++;
        const ms = this.writeMs();
        if (ms > 0) await sleep(clock, ms);
        return this.writeProblem;
      },
      space: async () => {
        await this.delay;
        if (this.failure !== undefined) throw this.failure;
        const { freeBytes, freeInodes } = this;
        return { sizeBytes, availableBytes: freeBytes, freeBytes, freeInodes, inodes: 2e6 };
      },
    };
    const reserve = {
      fill: async () => this.#setPieces(piecesMax),
      spend: async () => {
        if (this.pieces === 0) return false;
        this.#setPieces(this.pieces - 1);
        return true;
      },
    };
    const deps = { clock, log: nullLogger, disks, reserve, conditions: this.conditions };
    this.watch = new DiskWatch({ dataRoot: '/data', execRoot: '/run/shoal' }, deps);
  }

  #setPieces(pieces: number): void {
    this.freeBytes += (this.pieces - pieces) * pieceBytes;
    this.freeInodes += this.pieces - pieces;
    this.pieces = pieces;
  }
}
