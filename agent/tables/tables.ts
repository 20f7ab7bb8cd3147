/**
 * The network tables of this node. It follows the leader's stream during a session, keeps the
 * newest tables in memory and on disk, and reports to the leader what the kernel has applied. Only
 * the session looks for the leader.
 */

import { join } from 'node:path';
import { type Clock, pause, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Client } from '#lib/rpc/types';
import type { NetworkReport, TableSource } from '#machine/network/table-source';
import { isProtected } from '#model/edge/options';
import { digestsOf } from '#model/network/table-digests';
import { findEndpoint, findNode, rowsOfChange, rowsOfTable } from '#model/network/table-rows';
import type {
  NetworkTable,
  NetworkTablesService,
  TableNode,
  TablesMessage,
  WatchTablesRequest,
} from '#proto/gen/shoal';
import { createReportTablesRequest, EndpointState } from '#proto/gen/shoal';
import { applyMessage, replay, type Tables, withoutPatches } from './apply.ts';
import { TablesJournal } from './journal.ts';
import { ReportSender } from './report-sender.ts';
import { loadTables, saveTables } from './table-file.ts';
import { UnhealthyTasks } from './unhealthy-tasks.ts';

/** Changes in quick succession share one report. */
const reportDelayMs = 50;
/** The journal is synced, or the tables are saved, this long after a change. */
const saveDelayMs = 2_000;
/** After this wait for the journal, messages take effect without it until the disk answers. */
const journalWaitMsMax = 3_000;
/** Short, because the leader answers a report from memory. */
const reportDeadlineMs = 5_000;
/** An idle loop is woken when there is work; this only limits the effect of a lost wake-up. */
const idlePeriodMs = 60_000;
/** Long enough to notice that the leader is gone and to elect another. */
const recentMs = 30_000;
/** Far more than the tasks that stop on a node at once; the oldest are dropped. */
const drainedMax = 10_000;

export interface TablesClient extends Omit<Client<typeof NetworkTablesService>, 'reports'> {
  /** Call when the stream of tables has ended. A running report fails. */
  close(): void;
}

export interface NodeTablesOptions {
  readonly dataRoot: string;
}

export interface NodeTablesDeps {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  connect(address: string): TablesClient;
  /** The leader's address; undefined without a session. */
  leader(): string | undefined;
  /** What the node tells the leader when it opens the stream. */
  describe(): Omit<WatchTablesRequest, 'known' | 'digests'>;
  /** What the kernel has applied; called for each report. */
  report(): NetworkReport;
}

function hasProtections({ tables, changes }: TablesMessage): boolean {
  const rows = [...tables.map((it) => it.services), ...changes.map((it) => it.setServices)];
  return rows.flat().some(({ routeOptions }) => isProtected(routeOptions));
}

export class NodeTables implements TableSource {
  readonly #deps: NodeTablesDeps;
  readonly #path: string;
  readonly #journal: TablesJournal;
  /** Only the first failure in a row is logged. */
  #isJournalFailing = false;
  /** A `stalled` journal gets no messages. It then has a `gap` until the tables are saved. */
  #journalState: 'whole' | 'stalled' | 'gap' = 'whole';
  /** The tables before a protection that is not on disk. No later version is confirmed. */
  #confirmable: Tables | undefined;
  readonly #listeners = new Set<(networkIds: readonly string[]) => void>();
  readonly #watching: ReconcileLoop;
  readonly #reporting: ReconcileLoop;
  readonly #saving: ReconcileLoop;
  /** As the managers sent them. */
  #tables: Tables = new Map();
  readonly #unhealthy = new UnhealthyTasks();
  readonly #primaryChecks = new Map<string, boolean>();
  /** The tasks whose primary check has failed by a timeout. */
  readonly #timedOut = new Set<string>();
  /** Belongs to the open stream, and is set once its first message has arrived. */
  #reports: ReportSender | undefined;
  #endStream = new AbortController();
  /** When the last stream with a message ended, on the monotonic clock. */
  #disconnectedAtMs = Number.NEGATIVE_INFINITY;
  /** Initially equal to `#tables`: a stop before the start must not save empty tables. */
  #saved: Tables | undefined = this.#tables;
  /**
   * The size of the journal, in messages and rows. The tables are saved when it reaches their own
   * size, so that a change costs the same in any table. Infinite if they must be saved in any case.
   */
  #journalSize = 0;
  /** Tasks to which no node sends new connections any more. */
  readonly #drained = new Set<string>();

  constructor(options: NodeTablesOptions, deps: NodeTablesDeps) {
    this.#deps = deps;
    this.#path = join(options.dataRoot, 'network', 'tables.json');
    this.#journal = new TablesJournal(
      deps.disk,
      join(options.dataRoot, 'network', 'tables.journal'),
    );
    this.#watching = new ReconcileLoop({ ...deps, round: (signal) => this.#watch(signal) });
    this.#reporting = new ReconcileLoop({ ...deps, round: (signal) => this.#report(signal) });
    this.#saving = new ReconcileLoop({ ...deps, round: (signal) => this.#save(signal) });
  }

  /** Resolves once the tables of an earlier run are loaded. */
  async start(): Promise<void> {
    const saved = await loadTables(this.#deps.disk, this.#path, this.#deps.log);
    const since = await this.#journal.read().catch((error: unknown) => {
      this.#deps.log.error(
        'the journal of the network tables is unreadable; managers send new tables',
        {
          err: explain(error),
        },
      );
      return [];
    });
    this.#tables = replay(saved, since);
    this.#saved = since.length === 0 ? this.#tables : undefined;
    this.#watching.start();
    this.#reporting.start();
    this.#saving.start();
    if (since.length > 0) this.#requireSave();
  }

  async stop(): Promise<void> {
    this.#endStream.abort(new ShoalError('cancelled', 'the agent stops'));
    await Promise.all([this.#watching.stop(), this.#reporting.stop(), this.#saving.stop()]);
    if (this.#saved !== this.#tables) {
      await this.#saveNow().catch((error: unknown) => {
        this.#deps.log.warn('the network tables were not saved', { err: explain(error) });
      });
    }
    await this.#journal.close();
  }

  /** Call when the session began, ended or moved to another leader. */
  sessionChanged(): void {
    this.#endStream.abort(new ShoalError('cancelled', 'the session with the leader changed'));
    this.#watching.wake();
  }

  /** Call when the result of `report` has changed. */
  reportChanged(): void {
    this.#reporting.wake();
  }

  /** Whether this node receives tables from the leader. */
  get isConnected(): boolean {
    return this.#reports !== undefined;
  }

  table(networkId: string): NetworkTable | undefined {
    const table = this.#tables.get(networkId);
    return table && this.#unhealthy.correct(table);
  }

  tables(): readonly NetworkTable[] {
    return [...this.#tables.values()].map((table) => this.#unhealthy.correct(table));
  }

  /** The gateway table as the managers sent it; undefined if they have been silent for long. */
  recentGatewayTable(): NetworkTable | undefined {
    const silentMs = this.isConnected ? 0 : this.#deps.clock.monotonic() - this.#disconnectedAtMs;
    if (silentMs > recentMs) return undefined;
    return [...this.#tables.values()].find(({ gateway }) => gateway);
  }

  recentGatewayRow(nodeId: string): TableNode | undefined {
    const table = this.recentGatewayTable();
    return table && findNode(table, nodeId);
  }

  /**
   * Says whether a task of this node is healthy if the managers may be wrong about it. Call it with
   * true when the task is healthy again or gone.
   */
  setHealthy(taskId: string, isHealthy: boolean): void {
    if (!this.#unhealthy.set(taskId, isHealthy)) return;
    const affected = [...this.#tables.values()].filter(
      (table) => findEndpoint(table, taskId) !== undefined,
    );
    this.#notify(affected.map(({ networkId }) => networkId));
    this.reportChanged();
  }

  /** Tells the leader whether a task passes its primary check; undefined if that is unknown. */
  setPrimaryCheck(taskId: string, passes: boolean | undefined, hasTimedOut = false): void {
    const isSame = this.#primaryChecks.get(taskId) === passes;
    if (isSame && this.#timedOut.has(taskId) === hasTimedOut) return;
    this.#timedOut[hasTimedOut ? 'add' : 'delete'](taskId);
    if (passes === undefined) this.#primaryChecks.delete(taskId);
    else this.#primaryChecks.set(taskId, passes);
    this.reportChanged();
  }

  onChange(listener: (networkIds: readonly string[]) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  isDrained(taskId: string): boolean {
    return this.#drained.has(taskId);
  }

  /** Call when the task is gone. */
  forgetDrained(taskId: string): void {
    this.#drained.delete(taskId);
  }

  /** Follows one stream until it ends. */
  async #watch(stop: AbortSignal): Promise<number> {
    const leader = this.#deps.leader();
    if (leader === undefined || stop.aborted) return this.#deps.clock.now() + idlePeriodMs;
    this.#endStream = new AbortController();
    const signal = AbortSignal.any([stop, this.#endStream.signal]);
    const client = this.#deps.connect(leader);
    try {
      const digests = Object.fromEntries(
        [...this.#tables].map(([id, each]) => [id, digestsOf(each)]),
      );
      const request = { ...this.#deps.describe(), known: [...this.#tables.keys()], digests };
      for await (const received of client.watch(request, { signal })) {
        const message = withoutPatches(this.#tables, received);
        await this.#record(message);
        this.#apply(message);
        if (this.#reports !== undefined) continue;
        this.#reports = new ReportSender(client);
        this.#notify([]);
        this.#reporting.wake();
      }
      throw new ShoalError('unavailable', 'the manager ended the stream of network tables');
    } catch (error) {
      if (!signal.aborted) throw error;
      return this.#deps.clock.now();
    } finally {
      client.close();
      if (this.isConnected) {
        this.#disconnectedAtMs = this.#deps.clock.monotonic();
        this.#reports = undefined;
        this.#notify([]);
      }
    }
  }

  /** Names and routes must follow the managers even while the disk hangs. */
  async #record(message: TablesMessage): Promise<void> {
    const isInTime =
      this.#journalState !== 'stalled' &&
      (await within(
        this.#deps.clock,
        journalWaitMsMax,
        this.#writeJournal(message).then(() => true),
      ));
    if (!isInTime) {
      this.#journalState = 'stalled';
      this.#requireSave();
    }
    if (this.#journalState !== 'whole' && hasProtections(message))
      this.#confirmable ??= this.#tables;
  }

  #confirmed(networkId: string, applied: number): number {
    if (this.#confirmable === undefined || !this.#tables.get(networkId)?.gateway) return applied;
    return Math.min(applied, this.#confirmable.get(networkId)?.version ?? 0);
  }

  /** Only logs a failure: a full disk must not keep the node from following its managers. */
  async #writeJournal(message: TablesMessage): Promise<void> {
    try {
      await this.#journal.append(message);
      // The leader counts on a protection that this node has confirmed, also after a power cut.
      if (hasProtections(message)) await this.#journal.sync();
      this.#isJournalFailing = false;
    } catch (error) {
      this.#requireSave();
      if (this.#isJournalFailing) return;
      this.#isJournalFailing = true;
      this.#deps.log.error('the journal of the network tables was not written', {
        err: explain(error),
      });
    }
  }

  #apply(message: TablesMessage): void {
    const result = applyMessage(this.#tables, message);
    if (result.kind === 'gap') throw new ShoalError('data_loss', result.reason);
    this.#forgetResumed(message);
    for (const taskId of message.drained) this.#drained.add(taskId);
    for (const taskId of this.#drained) {
      if (this.#drained.size <= drainedMax) break;
      this.#drained.delete(taskId);
    }
    this.#tables = result.tables;
    this.#journalSize += message.changes.reduce((sum, change) => sum + rowsOfChange(change), 1);
    // A replay skips a whole table with a lower version, as a cluster restored from a backup sends.
    if (message.tables.length + message.gone.length > 0) this.#requireSave();
    if (result.changed.length > 0) this.#saving.wake();
    if (result.changed.length > 0 || message.drained.length > 0) this.#notify(result.changed);
  }

  /** The tasks of a node drain while it is down. If they serve again, they must drain again. */
  #forgetResumed({ tables, changes }: TablesMessage): void {
    if (this.#drained.size === 0) return;
    const rows = [
      ...tables.map((each) => each.endpoints),
      ...changes.map((each) => each.setEndpoints),
    ];
    for (const { taskId, state } of rows.flat()) {
      if (state !== EndpointState.ENDPOINT_DRAINING) this.#drained.delete(taskId);
    }
  }

  #notify(networkIds: readonly string[]): void {
    for (const listener of [...this.#listeners]) listener(networkIds);
  }

  async #report(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    await pause(clock, reportDelayMs, signal);
    if (this.#reports === undefined || signal.aborted) return clock.now() + idlePeriodMs;
    const { applied, gatewayAddresses, verifications, ...rest } = this.#deps.report();
    const request = createReportTablesRequest({
      ...rest,
      applied: Object.fromEntries([...applied].map(([id, at]) => [id, this.#confirmed(id, at)])),
      gatewayAddresses: Object.fromEntries(gatewayAddresses),
      verifications: Object.fromEntries(verifications),
      unhealthyTasks: this.#unhealthy.ids,
      primaryChecks: Object.fromEntries(this.#primaryChecks),
      timedOutTasks: [...this.#timedOut],
    });
    await this.#reports.send(request, { signal, deadlineMs: reportDeadlineMs });
    return clock.now() + idlePeriodMs;
  }

  #requireSave(): void {
    this.#journalSize = Number.POSITIVE_INFINITY;
    this.#saving.wake();
  }

  async #saveNow(): Promise<void> {
    await this.#journal.rotate();
    this.#journalSize = 0;
    if (this.#journalState === 'stalled') this.#journalState = 'gap';
    // Read after the rotation, so that the tables include every rotated message.
    const tables = this.#tables;
    await saveTables(this.#deps.disk, this.#path, tables);
    await this.#journal.removeRotated();
    this.#saved = tables;
    if (this.#journalState !== 'gap') return;
    this.#journalState = 'whole';
    this.#confirmable = undefined;
    this.reportChanged();
  }

  async #save(signal: AbortSignal): Promise<number> {
    await pause(this.#deps.clock, saveDelayMs, signal);
    if (this.#tables !== this.#saved) {
      try {
        const rows = [...this.#tables.values()].reduce((sum, each) => sum + rowsOfTable(each), 0);
        await (this.#journalSize < rows ? this.#journal.sync() : this.#saveNow());
      } catch (error) {
        this.#requireSave();
        throw new ShoalError('unavailable', `network tables not saved: ${explain(error)}`, {
          cause: error,
        });
      }
    }
    return this.#deps.clock.now() + idlePeriodMs;
  }
}
