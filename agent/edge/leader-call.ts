/** The node's end of one call of `Agent.ServeEdge`. */

import { isShoalError } from '#lib/errors';
import { StreamWaiter } from '#lib/rpc/stream-waiter';
import { deepEqual } from '#model/base/equal';
import { trafficEntriesMax } from '#model/edge/report-limits';
import { followedBy } from '#model/edge/traffic-counts';
import { EdgeReport, type EdgeTraffic, type EdgeUpdate } from '#proto/gen/shoal';
import { type HoldReport, noHolds } from './hold-watch.ts';
import { type EdgeKeys, noKeys, withUpdate } from './keys.ts';
import { merged } from './traffic.ts';

export type EdgeStatus = Omit<EdgeReport, 'traffic' | keyof HoldReport>;

export class LeaderCall {
  readonly #stream: StreamWaiter;
  readonly #onKeys: (keys: EdgeKeys) => void;
  #version = 0;
  #status: EdgeStatus | undefined;
  #holds = noHolds;
  #traffic: EdgeTraffic[] = [];

  /** `onKeys` gets only complete states, and none after the end of the call. */
  constructor(signal: AbortSignal, onKeys: (keys: EdgeKeys) => void) {
    this.#stream = new StreamWaiter(signal);
    this.#onKeys = onKeys;
  }

  /** The update that has led to the last keys; 0 until the first state is complete. */
  get version(): number {
    return this.#version;
  }

  end(error?: Error): void {
    this.#stream.end(error);
  }

  report(status: EdgeStatus): void {
    this.#status = status;
    this.#stream.wake();
  }

  reportHolds(holds: HoldReport): void {
    this.#holds = holds;
    this.#stream.wake();
  }

  /** The entries are summed up while the leader does not read. */
  addTraffic(entries: readonly EdgeTraffic[]): void {
    this.#traffic = merged([...this.#traffic, ...entries], followedBy);
    this.#stream.wake();
  }

  async *run(updates: AsyncIterable<EdgeUpdate>): AsyncGenerator<EdgeReport> {
    const stream = this.#stream;
    void this.#read(updates);
    let sent: EdgeStatus | undefined;
    try {
      while (!stream.isEnded) {
        const status = this.#status && { ...this.#status, ...this.#holds };
        if (status === undefined || (this.#traffic.length === 0 && deepEqual(status, sent))) {
          await stream.wait();
          continue;
        }
        sent = status;
        yield EdgeReport.create({ ...status, traffic: this.#traffic.splice(0, trafficEntriesMax) });
      }
      stream.throwIfFailed();
    } finally {
      stream.end();
    }
  }

  async #read(updates: AsyncIterable<EdgeUpdate>): Promise<void> {
    let keys = noKeys;
    try {
      for await (const update of updates) {
        if (this.#stream.isEnded) return;
        keys = withUpdate(keys, update);
        if (this.#version === 0 && !update.isComplete) continue;
        this.#version = update.version;
        this.#onKeys(keys);
      }
      this.end();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.end(error);
    }
  }
}
