/**
 * Keeps the keys and settings of the edge on disk, encrypted like the node's secrets, so that a node
 * serves its routes after a reboot while no manager is reachable.
 */
import { join } from 'node:path';
import { type Clock, pause } from '#lib/clock';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { EdgeUpdate } from '#proto/gen/shoal';
import type { SavedDependenciesDeps } from '../secrets/saved-dependencies.ts';
import { asUpdate, type EdgeKeys, noKeys, withUpdate } from './keys.ts';

/** Another format gets another number. */
const header = Buffer.from('shoal edge 1\n');
/** The file has all keys, so changes in quick succession share a write. */
const pauseMs = 250;
const retryMs = 5_000;
/** The loop is woken when there is work; this only limits the effect of a lost wake-up. */
const idlePeriodMs = 3_600_000;

export interface SavedKeysDeps extends SavedDependenciesDeps {
  readonly clock: Clock;
}

export class SavedKeys {
  readonly #path: string;
  readonly #deps: SavedKeysDeps;
  readonly #loop: ReconcileLoop;
  #keys: EdgeKeys | undefined;
  #isSaved = true;
  /** Only the first failure in a row is logged. */
  #isFailing = false;

  /** The file lies beside the task file, so a leave removes it. */
  constructor(dataRoot: string, deps: SavedKeysDeps) {
    this.#path = join(dataRoot, 'worker', 'edge');
    this.#deps = deps;
    const { clock, log } = deps;
    this.#loop = new ReconcileLoop({ clock, log, round: (signal) => this.#round(signal) });
  }

  /** Undefined while they are unknown. */
  get keys(): EdgeKeys | undefined {
    return this.#keys;
  }

  /** Reads the file, and from then on writes each change. */
  async start(): Promise<void> {
    this.#keys = await this.#read();
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
    await this.#save();
  }

  /** Undefined removes the file. */
  set(keys: EdgeKeys | undefined): void {
    if (keys === this.#keys) return;
    this.#keys = keys;
    this.#changed();
  }

  /** Call when the node has a new private key, from which the file's key is derived. */
  sealAgain(): void {
    if (this.#keys !== undefined) this.#changed();
  }

  #changed(): void {
    this.#isSaved = false;
    this.#loop.wake();
  }

  async #read(): Promise<EdgeKeys | undefined> {
    const { disk, sealing, log } = this.#deps;
    try {
      const content = await disk.read(this.#path);
      if (content === undefined) return undefined;
      if (content.subarray(0, header.length).equals(header)) {
        return withUpdate(noKeys, EdgeUpdate.decode(sealing.open(content.subarray(header.length))));
      }
    } catch {
      // The error may quote data. What the operator can do does not depend on it.
    }
    log.warn('the saved certificates of routes are unreadable: the edge waits for a manager', {
      path: this.#path,
    });
    return undefined;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    if (!this.#isSaved) {
      await this.#save();
      await pause(clock, pauseMs, signal);
    }
    return clock.now() + (this.#isFailing ? retryMs : idlePeriodMs);
  }

  async #save(): Promise<void> {
    if (this.#isSaved) return;
    this.#isSaved = true;
    const { disk, sealing, log } = this.#deps;
    try {
      if (this.#keys === undefined) {
        await removeDurable(disk, this.#path);
      } else {
        const sealed = sealing.seal(EdgeUpdate.encode(asUpdate(this.#keys)));
        await writeDurable(disk, this.#path, Buffer.concat([header, sealed]));
      }
      this.#isFailing = false;
    } catch (error) {
      this.#isSaved = false;
      if (this.#isFailing) return;
      this.#isFailing = true;
      log.warn('the certificates of routes were not saved: after a restart, they are outdated', {
        err: explain(error),
        path: this.#path,
      });
    }
  }
}
