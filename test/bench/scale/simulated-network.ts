/**
 * Follows the network tables as `agent/tables/tables.ts` does, and reports each version as applied.
 * All workers of a process share the rows, in `table-versions.ts`.
 */

import { ReportSender } from '#agent/tables/report-sender';
import type { TablesClient } from '#agent/tables/tables';
import { assert, must } from '#lib/assert';
import { systemClock, within } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { drainDeadlineMs } from '#manager/traffic/network-tables/limits';
import { ReportTablesRequest, type TablesMessage, WatchTablesRequest } from '#proto/gen/shoal';
import { pause } from '../until.ts';
import { digestsOfVersion, keepVersion } from './table-versions.ts';

/** A real node writes to its kernel for 20 ms and then waits 50 ms for further changes. */
const reportDelayMs = 70;
const reportDeadlineMs = 5_000;
const idleMs = 60_000;

function startLoop(work: () => Promise<void>): ReconcileLoop {
  const round = (): Promise<number> => work().then(() => systemClock.now() + idleMs);
  const loop = new ReconcileLoop({
    clock: systemClock,
    random: systemRandom,
    log: nullLogger,
    round,
  });
  loop.start();
  return loop;
}

export class SimulatedNetwork {
  readonly #open: () => TablesClient;
  readonly #wireguardKey = Buffer.from(systemRandom.bytes(32)).toString('base64');
  readonly #applied = new Map<string, number>();
  /** These two are by task id. */
  readonly #addresses = new Map<string, string>();
  readonly #drained = new Map<string, PromiseWithResolvers<void>>();
  #session: AbortController | undefined;
  #reports: ReportSender | undefined;
  #block = '';
  #lastHost = 1;
  readonly #watching = startLoop(() => this.#watch());
  readonly #reporting = startLoop(() => this.#report());

  constructor(open: () => TablesClient) {
    this.#open = open;
  }

  get isConnected(): boolean {
    return this.#reports !== undefined;
  }

  sessionChanged(isConnected: boolean): void {
    this.#session?.abort();
    this.#session = isConnected ? new AbortController() : undefined;
    this.#watching.wake();
  }

  setBlock(block: string): void {
    this.#block = block;
  }

  attach(taskId: string): void {
    this.#addresses.set(taskId, this.#block.replace(/0\/\d+$/, String(++this.#lastHost)));
    this.#drained.set(taskId, Promise.withResolvers());
    this.#reporting.wake();
  }

  async drain(taskId: string): Promise<void> {
    const drained = this.#drained.get(taskId);
    if (drained !== undefined) await within(systemClock, drainDeadlineMs, drained.promise);
  }

  detach(taskId: string): void {
    this.#addresses.delete(taskId);
    this.#drained.delete(taskId);
    this.#reporting.wake();
  }

  async #watch(): Promise<void> {
    const signal = this.#session?.signal;
    if (signal === undefined) return;
    const client = this.#open();
    const request = WatchTablesRequest.create({
      wireguardKey: this.#wireguardKey,
      underlayMtu: 1_500,
      known: [...this.#applied.keys()],
      digests: Object.fromEntries(
        [...this.#applied].map(([id, version]) => [id, digestsOfVersion(id, version)]),
      ),
    });
    try {
      for await (const message of client.watch(request, { signal })) {
        this.#reports ??= new ReportSender(client);
        this.#apply(message);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#reports = undefined;
      client.close();
    }
  }

  #reach(networkId: string, version: number, part: object, base?: number): void {
    keepVersion(networkId, version, part, base);
    this.#applied.set(networkId, version);
  }

  #apply({ tables, changes, patches, gone, drained }: TablesMessage): void {
    for (const table of tables) this.#reach(table.networkId, table.version, table);
    for (const patch of patches) {
      const { networkId, version } = must(patch.table, 'a patch has a table');
      const base = must(this.#applied.get(networkId), 'a patch is for a known table');
      this.#reach(networkId, version, patch, base);
    }
    for (const change of changes) {
      const { networkId, fromVersion, toVersion } = change;
      assert(this.#applied.get(networkId) === fromVersion, 'a change fits the table of its node');
      this.#reach(networkId, toVersion, change, fromVersion);
    }
    for (const networkId of gone) this.#applied.delete(networkId);
    for (const taskId of drained) this.#drained.get(taskId)?.resolve();
    this.#reporting.wake();
  }

  async #report(): Promise<void> {
    await pause(reportDelayMs);
    const request = ReportTablesRequest.create({
      applied: Object.fromEntries(this.#applied),
      gatewayAddresses: Object.fromEntries(this.#addresses),
    });
    await this.#reports?.send(request, { deadlineMs: reportDeadlineMs });
  }
}
