/** Samples this node and its tasks each minute, and answers managers from the history. */

import type { AssignedTask } from '#agent/worker/worker';
import { within } from '#lib/clock';
import { explain } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import { msPerSecond, nsPerMs } from '#lib/time-units';
import type { DiskWatch } from '#machine/conditions/disk-watch';
import { readNodeTotals, readTotals, type Totals } from '#machine/containers/stats/read-totals';
import type { UsageDeps } from '#machine/containers/stats/watch-usage';
import { msOfTimestamp } from '#model/base/time';
import { stepMs, stepOf } from '#model/node/usage-history';
import { type ReadUsageHistoryRequest, ReadUsageHistoryResponse } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { TaskMeter } from '../metrics/task-meter.ts';
import { History, type HistoryDeps, type Values } from './history.ts';

const samplePeriodMs = 60_000;
/** A rate needs two samples, so the second one comes early. */
const secondSampleMs = 10_000;
/** All nodes sample just after the full minute, so that a new step soon has all parts of a sum. */
const sampleOffsetMs = 1_000;
/** A containerd or a disk that hangs must stop neither the samples of the node nor the daemon. */
const patienceMs = 5_000;
/** The kernel may take memory from a container that does nothing. */
const stepsPerFullRead = 3;
const nodeKey = 'node';
const nothing: Totals = { cpuNs: 0, memoryBytes: 0, readBytes: 0, writtenBytes: 0 };

export interface RecorderDeps extends UsageDeps, HistoryDeps {
  readonly diskWatch: Pick<DiskWatch, 'problem' | 'dataSpace'>;
  tasks(): readonly AssignedTask[];
}

/** What was used since `before`. A counter begins again when its container does. */
function since(now: Totals, before: Totals): Totals {
  return {
    cpuNs: Math.max(0, now.cpuNs - before.cpuNs),
    memoryBytes: now.memoryBytes,
    readBytes: Math.max(0, now.readBytes - before.readBytes),
    writtenBytes: Math.max(0, now.writtenBytes - before.writtenBytes),
  };
}

function addTo(sums: Map<string, Totals>, key: string, more: Totals, memory: 'sum' | 'peak'): void {
  const { cpuNs, memoryBytes: bytes, readBytes, writtenBytes } = sums.get(key) ?? nothing;
  sums.set(key, {
    cpuNs: cpuNs + more.cpuNs,
    memoryBytes: memory === 'sum' ? bytes + more.memoryBytes : Math.max(bytes, more.memoryBytes),
    readBytes: readBytes + more.readBytes,
    writtenBytes: writtenBytes + more.writtenBytes,
  });
}

export class UsageRecorder {
  readonly #deps: RecorderDeps;
  readonly #history: History;
  readonly #meter: TaskMeter<Totals>;
  readonly #loop: ReconcileLoop;
  readonly #startedMs: number;
  /** The last reading of each task, by its id. */
  readonly #readings = new Map<string, Totals>();
  /** Lets `readTotals` skip files of quiet containers. */
  #recent = new WeakMap<object, Totals>();
  #last: { readonly node: Totals; readonly monotonicMs: number } | undefined;
  /** The sums of the current step by key, and the time that they cover. */
  #step = { number: -1, coveredMs: 0, sums: new Map<string, Totals>() };
  #loading: Promise<void> | undefined;
  #saving: Promise<void> | undefined;

  constructor(folder: string, deps: RecorderDeps) {
    this.#deps = deps;
    this.#history = new History(folder, deps);
    this.#meter = new TaskMeter(deps, (source) => {
      const totals = readTotals(source.cgroup, deps.readKernelFile, this.#recent.get(source));
      if (totals !== undefined) this.#recent.set(source, totals);
      return totals;
    });
    this.#loop = new ReconcileLoop({ ...deps, timing: 'rough', round: (end) => this.#round(end) });
    this.#startedMs = deps.clock.now();
  }

  start(): void {
    this.#loading = this.#history.load();
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
    const saved = Promise.resolve(this.#saving).then(() => this.#save());
    await within(this.#deps.clock, patienceMs, saved);
  }

  async read({ serviceId, nowMs }: ReadUsageHistoryRequest): Promise<ReadUsageHistoryResponse> {
    await this.#loading;
    const { clock, readKernelFile } = this.#deps;
    const lastStep = stepOf(nowMs) + Math.round((clock.now() - nowMs) / stepMs);
    const day = (column: 0 | 1 | 2 | 3): number[] =>
      this.#history.day(serviceId || nodeKey, column, lastStep);
    const common = { cpus: day(0), memoryBytes: day(1) };
    if (serviceId !== '') {
      return ReadUsageHistoryResponse.create({ ...common, readRates: day(2), writeRates: day(3) });
    }
    const { cpus, memoryTotalBytes } = readNodeTotals(readKernelFile);
    return ReadUsageHistoryResponse.create({
      ...{ ...common, diskUsedBytes: day(2), cpuCount: cpus, memoryTotalBytes },
      diskTotalBytes: this.#disk()?.totalBytes ?? 0,
    });
  }

  /** As in the column `Use%` of df(1), blocks that are reserved for root do not count. */
  #disk(): { readonly usedBytes: number; readonly totalBytes: number } | undefined {
    const space = this.#deps.diskWatch.dataSpace;
    if (space === undefined || space.sizeBytes === 0) return undefined;
    const usedBytes = space.sizeBytes - space.freeBytes;
    return { usedBytes, totalBytes: usedBytes + space.availableBytes };
  }

  /** Leaves the last room on a full disk to removals. */
  async #save(): Promise<void> {
    if (this.#deps.diskWatch.problem !== undefined) return;
    this.#saving ??= this.#history.save().finally(() => {
      this.#saving = undefined;
    });
    await this.#saving;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock, log } = this.#deps;
    const isFirst = this.#last === undefined;
    await abortable(this.#sample(), signal).catch((error: unknown) => {
      if (!signal.aborted) log.warn('the use of this node is unknown', { reason: explain(error) });
    });
    const nowMs = clock.now();
    if (isFirst) return nowMs + secondSampleMs;
    return nowMs - (nowMs % samplePeriodMs) + samplePeriodMs + sampleOffsetMs;
  }

  async #sample(): Promise<void> {
    const { clock, readKernelFile } = this.#deps;
    await this.#loading;
    const used = await this.#sampleServices();
    const last = this.#last;
    const now = { node: readNodeTotals(readKernelFile), monotonicMs: clock.monotonic() };
    this.#last = now;
    if (last === undefined) return;
    const number = stepOf(clock.now());
    if (number !== this.#step.number) {
      void this.#save();
      if (number % stepsPerFullRead === 0) this.#recent = new WeakMap();
      this.#step = { number, coveredMs: 0, sums: new Map() };
    }
    this.#step.coveredMs += now.monotonicMs - last.monotonicMs;
    const { sums, coveredMs } = this.#step;
    addTo(sums, nodeKey, since(now.node, last.node), 'peak');
    for (const [id, totals] of used) addTo(sums, id, totals, 'peak');
    const rate = (count: number): number => (count / coveredMs) * msPerSecond;
    const values = new Map<string, Values>();
    for (const [key, { cpuNs, memoryBytes, readBytes, writtenBytes }] of sums) {
      const disk = key === nodeKey ? (this.#disk()?.usedBytes ?? Number.NaN) : rate(readBytes);
      values.set(key, [cpuNs / nsPerMs / coveredMs, memoryBytes, disk, rate(writtenBytes)]);
    }
    this.#history.set(number, values);
  }

  /** What each service has used since the last sample; nothing if the tasks cannot be read. */
  async #sampleServices(): Promise<ReadonlyMap<string, Totals>> {
    const { clock, log } = this.#deps;
    const assigned = this.#deps.tasks();
    const ids = new Set(assigned.map(({ task }) => task.id));
    for (const id of this.#readings.keys()) if (!ids.has(id)) this.#readings.delete(id);
    const measured = await within(clock, patienceMs, this.#meter.read(assigned)).catch(
      (error: unknown) => log.warn('the use of tasks is unknown', { reason: explain(error) }),
    );
    const used = new Map<string, Totals>();
    for (const { task, usage } of measured ?? []) {
      const before = this.#readings.get(task.id) ?? (this.#isNew(task) ? nothing : usage);
      this.#readings.set(task.id, usage);
      if (task.serviceId !== '') addTo(used, task.serviceId, since(usage, before), 'sum');
    }
    return used;
  }

  /** The counters of an older task include what it used before this daemon started. */
  #isNew({ meta }: Task): boolean {
    return meta?.createdAt !== undefined && msOfTimestamp(meta.createdAt) > this.#startedMs;
  }
}
