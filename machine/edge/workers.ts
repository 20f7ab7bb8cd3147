/** Reads the counters of the current worker and of the old ones that still have connections. */

import { type Layout, parseServerName } from './layout.ts';
import type { Master } from './master.ts';
import { slotName } from './slots.ts';
import {
  Meter,
  parseRequestCount,
  parseRows,
  parseStreams,
  type Row,
  showFrontends,
  showServers,
  showSlots,
  showStreams,
  TrafficSums,
} from './stats.ts';
import type { BackendTraffic } from './types.ts';

/** The states of a request's server side before it is connected. HAProxy 2.4 calls that side `s1`. */
const connecting = / (scb|s1)=\[[0-6],/;

interface BusyServer extends Pick<Row, 'slot' | 'server'> {
  readonly pid: number;
  readonly taskId: string;
}

export class Workers {
  readonly #master: Master;
  readonly #meters = new Map<number, Meter>();
  readonly #sums = new TrafficSums();
  /** The requests that a worker had received when it was last seen without one in flight. */
  readonly #idleAt = new Map<number, number>();

  constructor(master: Master) {
    this.#master = master;
  }

  /** Tells which routes the slots of a worker have. Other workers are not counted. */
  learn(worker: number, layout: Layout): void {
    this.#meters.getOrInsertComputed(worker, () => new Meter()).learn(layout);
  }

  forgetServer(worker: number, slot: number, server: string): void {
    this.#meters.get(worker)?.forget(slot, server);
  }

  /** Adds the latest requests to the sums. Only `current` is asked without the master. */
  async count(current: number | undefined): Promise<void> {
    for (const pid of this.#meters.keys()) {
      const through = pid === current ? undefined : pid;
      const rows = await this.#unlessEnded(pid, async () => {
        // With many slots, the full table takes far longer than this question.
        const received = parseRequestCount(await this.#master.askWorker(showFrontends, through));
        if (this.#idleAt.get(pid) === received) return [];
        const all = await this.read(pid, through);
        if (all.every(({ inFlight }) => inFlight === 0)) this.#idleAt.set(pid, received);
        return all;
      });
      if (rows !== undefined) continue;
      this.#meters.delete(pid);
      this.#idleAt.delete(pid);
    }
  }

  /** Counts the requests of one worker, and resolves to its rows. */
  async read(pid: number, through?: number): Promise<Row[]> {
    const meter = this.#meters.get(pid);
    const rows = parseRows(await this.#master.askWorker(showSlots, through), meter?.repeatingSlots);
    const streams = parseStreams(await this.#master.askWorker(showStreams, through));
    this.#sums.add(meter?.read(rows, streams) ?? []);
    return rows;
  }

  takeTraffic(): BackendTraffic[] {
    for (const meter of this.#meters.values()) this.#sums.add(meter.waiting());
    return this.#sums.take();
  }

  /** The tasks that have a request in flight in any worker, except for endless answers of `held`. */
  async busyTasks(held: ReadonlySet<string>): Promise<Set<string>> {
    return new Set((await this.#busyServers(held)).map(({ taskId }) => taskId));
  }

  async endRequestsExcept(taskIds: ReadonlySet<string>): Promise<void> {
    for (const busy of await this.#busyServers()) {
      if (!taskIds.has(busy.taskId)) await this.#unlessEnded(busy.pid, () => this.#end(busy));
    }
  }

  /**
   * Ends the requests that have reached the server. Those that still connect stay, because HAProxy
   * tries them on another task. An old worker refuses all commands for servers, so its requests are
   * always ended one by one.
   */
  async #end({ pid, slot, server }: BusyServer): Promise<void> {
    const ask = (command: string): Promise<string> => this.#master.askWorker(command, pid);
    const name = slotName(slot);
    const requests = (await ask('show sess'))
      .split('\n')
      .filter((line) => line.includes(` be=${name} srv=${server} `));
    const connected = requests.filter((line) => !connecting.test(line));
    if (connected.length === requests.length) {
      const refusal = await ask(`shutdown sessions server ${name}/${server}`);
      if (refusal.trim() === '') return;
    }
    for (const line of connected) await ask(`shutdown session ${line.split(':')[0]}`);
  }

  async #busyServers(held: ReadonlySet<string> = new Set()): Promise<BusyServer[]> {
    const busy: BusyServer[] = [];
    for (const pid of (await this.#master.processes()).workers) {
      busy.push(...((await this.#unlessEnded(pid, () => this.#busyIn(pid, held))) ?? []));
    }
    return busy;
  }

  async #busyIn(pid: number, held: ReadonlySet<string>): Promise<BusyServer[]> {
    const ask = (command: string): Promise<string> => this.#master.askWorker(command, pid);
    const rows = parseRows(await ask(showServers))
      .filter(({ inFlight }) => inFlight > 0)
      .map((row) => ({ ...row, pid, taskId: parseServerName(row.server).taskId }));
    if (!rows.some(({ taskId }) => held.has(taskId))) return rows;
    const endless = parseStreams(await ask(showStreams), 'endless');
    return rows.filter(
      ({ taskId, slot, server, inFlight }) =>
        !held.has(taskId) || inFlight > (endless?.get(`${slot}/${server}`) ?? 0),
    );
  }

  /** An old worker may end at any moment. One that runs and does not answer is an error. */
  async #unlessEnded<T>(pid: number, ask: () => Promise<T>): Promise<T | undefined> {
    try {
      return await ask();
    } catch (error) {
      if (await this.#master.ends(pid)) return undefined;
      throw error;
    }
  }
}
