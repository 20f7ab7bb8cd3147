/**
 * Watches the disks that the daemon writes to, and keeps a condition for each one that is filling,
 * full, read-only, failing, slow or stalled. It also makes room for removals on a full disk.
 */
import { join } from 'node:path';
import { type Clock, within } from '#lib/clock';
import type { DiskProblem } from '#lib/disk/problem';
import type { DiskSpace, Disks } from '#lib/disk/space';
import { explain } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { NodeCondition } from '#proto/gen/swarm';
import {
  type DiskState,
  diskCondition,
  isFilling,
  judgeFilling,
  judgeSpace,
  slowCondition,
} from './disk-state.ts';
import type { NodeConditions } from './node-conditions.ts';
import { pieceBytes, piecesMax, type Reserve } from './reserve.ts';
import { SlowWrites, suspectPeriodMs } from './slow-writes.ts';

/** A round without a write costs two system calls for each disk. */
export const watchPeriodMs = 4_000;
/** Only a write shows a quota or a stall. It is as rare as an alert within two minutes allows. */
export const writePeriodMs = 27_000;
/** A disk that hangs, such as a lost network share, must not hold up the callers for longer. */
const answerMsMax = 5_000;
/**
 * The disk is stalled after so many further rounds without an answer: about 20 s in all, which a busy
 * disk does not need for one byte. Rounds do not pass while the whole machine stands still.
 */
const stalledRounds = 4;
/** Folders of the data directory that operators put on disks of their own. */
const mountPoints = ['containerd', 'container-logs', 'volumes'];
/** The reserve is filled only if it takes at most a quarter of the free space. */
const refillAboveBytes = 4 * piecesMax * pieceBytes;
const refillAboveInodes = 16 * piecesMax;
/** What a removal needs at most: a replaced record, and the pipes of a shim. */
const removalInodes = 4;

export interface DiskWatchOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  readonly ignoresFilling?: boolean;
}

export interface DiskWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disks: Disks;
  readonly reserve: Pick<Reserve, 'fill' | 'spend'>;
  readonly conditions: Pick<NodeConditions, 'set' | 'expect'>;
}

/** What other parts ask of the watch. No call rejects. */
export type NodeDisk = Pick<DiskWatch, 'problem' | 'check' | 'makeRoom' | 'canSpare'>;

export class DiskWatch extends ReconcileLoop {
  readonly #options: DiskWatchOptions;
  readonly #deps: DiskWatchDeps;
  /** An older look must not overwrite the result of a newer one. */
  readonly #mutex = new KeyedMutex();
  /** One directory for each file system, with its state. */
  #states = new Map<string, DiskState | undefined>();
  readonly #writes = new Map<string, SlowWrites>();
  #dataSpace: DiskSpace | undefined;
  #writeDueMs = 0;
  #isReserveFull = false;
  #isHanging = false;
  #hangingRounds = 0;
  /** The directory that the running action waits for. */
  #awaited: string;

  constructor(options: DiskWatchOptions, deps: DiskWatchDeps) {
    super({ ...deps, timing: 'rough', round: () => this.#round() });
    this.#options = options;
    this.#deps = deps;
    this.#awaited = options.dataRoot;
  }

  /** Resolves when the state of the disks is known, and there is room to start containerd. */
  override async start(): Promise<void> {
    this.#deps.conditions.expect('disks', 'disk-full');
    await this.check();
    await this.makeRoom();
    super.start();
  }

  /** The room of the data directory, as of the last look. */
  get dataSpace(): DiskSpace | undefined {
    return this.#dataSpace;
  }

  /** The condition of the first disk that takes no writes, as of the last look. */
  get problem(): NodeCondition | undefined {
    for (const [directory, state] of this.#states) {
      if (state !== undefined && !isFilling(state)) return diskCondition(state, directory);
    }
    return undefined;
  }

  /** Looks at the disks now. Call this after a failure that a disk may have caused. */
  async check(): Promise<NodeCondition | undefined> {
    await this.#attempt('the disks were not checked', () => this.#look(true));
    return this.problem;
  }

  /** Whether the disk of the images stays clear of `filling` with so many more bytes. */
  async canSpare(bytes: number): Promise<boolean> {
    let hasRoom = false;
    await this.#attempt('the room for images was not checked', async () => {
      const { dataRoot } = this.#options;
      const own = join(dataRoot, 'containerd');
      const space = await this.#deps.disks.space(this.#states.has(own) ? own : dataRoot);
      const [availableBytes, freeBytes] = [space.availableBytes - bytes, space.freeBytes - bytes];
      hasRoom = judgeFilling({ ...space, availableBytes, freeBytes }, 'filling') === undefined;
    });
    return hasRoom;
  }

  /** Gives up a part of the reserve if the disk has no room for a removal. */
  makeRoom(): Promise<void> {
    const { disks, reserve, log } = this.#deps;
    const { dataRoot } = this.#options;
    return this.#attempt('no room was made on the disk', async () => {
      if (!this.#states.has(dataRoot) || (await disks.isReadOnly(dataRoot))) return;
      const { freeBytes, freeInodes } = await disks.space(dataRoot);
      // A quota does not show in the free space.
      const isRefused = this.problem !== undefined && (await disks.tryWrite(dataRoot)) === 'full';
      const isShort = isRefused || freeBytes < pieceBytes / 2;
      const pieces = Math.max(Number(isShort), removalInodes - freeInodes);
      for (let spent = 0; spent < pieces && (await reserve.spend()); spent++) {
        this.#isReserveFull = false;
        log.info('gave up a part of the reserve on the full disk', { path: dataRoot });
      }
    });
  }

  async #round(): Promise<number> {
    const { clock } = this.#deps;
    if (this.#isHanging && ++this.#hangingRounds === stalledRounds) this.#setStalled();
    const isDue = clock.monotonic() >= this.#writeDueMs;
    const mayWrite = isDue || this.problem !== undefined || this.#isSuspected;
    await this.#attempt('the disks were not checked', () => this.#look(mayWrite));
    if (!this.#isReserveFull) {
      await this.#attempt('the reserve for a full disk was not written', () => this.#refill());
    }
    return clock.now() + (this.#isSuspected ? suspectPeriodMs : watchPeriodMs);
  }

  /** Whether a disk that takes writes has lately been slow. */
  get #isSuspected(): boolean {
    if (this.#isHanging || this.problem !== undefined) return false;
    return [...this.#states.keys()].some((directory) => this.#writes.get(directory)?.isSuspected);
  }

  /** Needs neither the disk nor the thread pool. */
  #setStalled(): void {
    const directory = this.#awaited;
    this.#states.set(directory, 'stalled');
    this.#deps.conditions.set(`disk ${directory}`, diskCondition('stalled', directory));
  }

  /** Logs a failure, after which the last known state stays. */
  async #attempt(failure: string, action: () => Promise<void>): Promise<void> {
    if (this.#isHanging) return;
    const done = this.#mutex.run('', action).then(
      () => true,
      (error: unknown) => {
        this.#deps.log.warn(failure, { reason: explain(error) });
        return true;
      },
    );
    if ((await within(this.#deps.clock, answerMsMax, done)) === true) return;
    this.#deps.log.warn(failure, { reason: 'a disk does not answer' });
    this.#isHanging = true;
    this.#hangingRounds = 0;
    void done.then(() => {
      this.#isHanging = false;
    });
  }

  async #look(mayWrite: boolean): Promise<void> {
    const { clock, conditions } = this.#deps;
    if (mayWrite) this.#writeDueMs = clock.monotonic() + writePeriodMs;
    const before = this.#states;
    const states = new Map<string, DiskState | undefined>();
    const isListed = !mayWrite && before.has(this.#options.dataRoot);
    for (const directory of isListed ? before.keys() : await this.#directories()) {
      this.#awaited = directory;
      const state = await this.#stateOf(directory, mayWrite);
      // Only a prompt answer ends a stall, so that a very slow disk does not come and go.
      const isStalled = this.#isHanging && before.get(directory) === 'stalled';
      states.set(directory, isStalled ? 'stalled' : state);
    }
    this.#awaited = this.#options.dataRoot;
    this.#states = states;
    for (const directory of new Set([...before.keys(), ...states.keys()])) {
      const state = states.get(directory);
      if (!states.has(directory)) this.#writes.delete(directory);
      const isSlow = this.#writes.get(directory)?.isSlow && (!state || isFilling(state));
      const usual = state && diskCondition(state, directory);
      conditions.set(`disk ${directory}`, isSlow ? slowCondition(directory) : usual);
    }
    conditions.set('disks', undefined);
  }

  async #stateOf(directory: string, mayWrite: boolean): Promise<DiskState | undefined> {
    const { disks } = this.#deps;
    // Both answers usually arrive together, and wake an idle daemon only once.
    const space = disks.space(directory);
    const [isReadOnly] = await Promise.all([disks.isReadOnly(directory), space.catch(() => {})]);
    if (isReadOnly) return 'read-only';
    const [room, before] = [await space, this.#states.get(directory)];
    if (directory === this.#options.dataRoot) this.#dataSpace = room;
    const state =
      judgeSpace(room, before) ?? (mayWrite ? await this.#timedWrite(directory) : undefined);
    return state ?? (this.#options.ignoresFilling ? undefined : judgeFilling(room, before));
  }

  async #timedWrite(directory: string): Promise<DiskProblem | undefined> {
    const { disks, clock } = this.#deps;
    const startMs = clock.monotonic();
    const problem = await disks.tryWrite(directory);
    this.#writes
      .getOrInsertComputed(directory, () => new SlowWrites())
      .note(clock.monotonic() - startMs);
    return problem;
  }

  async #directories(): Promise<readonly string[]> {
    const { dataRoot, execRoot } = this.#options;
    const byDevice = new Map<number, string>();
    for (const path of [dataRoot, ...mountPoints.map((name) => join(dataRoot, name)), execRoot]) {
      this.#awaited = path;
      const device = await this.#deps.disks.device(path);
      if (device !== undefined && !byDevice.has(device)) byDevice.set(device, path);
    }
    return [...byDevice.values()];
  }

  async #refill(): Promise<void> {
    const { dataRoot } = this.#options;
    if (this.problem !== undefined || !this.#states.has(dataRoot)) return;
    const { availableBytes, freeInodes } = await this.#deps.disks.space(dataRoot);
    if (availableBytes < refillAboveBytes || freeInodes < refillAboveInodes) return;
    await this.#deps.reserve.fill();
    this.#isReserveFull = true;
  }
}
