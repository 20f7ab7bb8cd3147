/** A node's logs in a temporary directory, with tasks that a test starts, lets write and removes. */
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Clock, sleep, systemClock } from '#lib/clock';
import type { DiskSpace } from '#lib/disk/space';
import { nullLogger } from '#lib/log';
import type { FakeClock } from '#lib/testing/fake-clock';
import type { LogSettings } from '#model/logging/log-driver';
import { hasOwnSize } from '#model/logging/log-driver';
import type { LogOwner } from '#model/logging/log-owner';
import { removedLogMs } from '#model/logging/removed-log';
import {
  createListKeptLogsRequest,
  createLogSelection,
  createReadKeptLogsRequest,
  type KeptService,
  type LogSelection,
  type ReadKeptLogsRequest,
} from '#proto/gen/shoal';
import { wholeLog } from '../../runtime/log-query.ts';
import { rawPaths } from '../container-log.ts';
import { NodeLogHistory } from '../history/history.ts';
import { logLimits } from '../limits.ts';
import { LogCollector } from '../log-collector.ts';
import { RemovedLogs } from '../removed-logs.ts';

const limits = {
  ...{ ...logLimits, segmentBytesMax: 64 * 1024, batchBytesMax: 20 * 1024 },
  batchPauseMs: 0,
};
const never = new AbortController().signal;

export class HistoryNode {
  readonly root: string;
  readonly clock: FakeClock;
  /** Those of the existing containers. A container has the id of its task. */
  readonly owners = new Map<string, LogOwner>();
  space: DiskSpace = { sizeBytes: 1e12, availableBytes: 1e12, freeBytes: 1e12, freeInodes: 1e9 };
  logs!: LogCollector;
  removedLogs!: RemovedLogs;
  history!: NodeLogHistory;
  #stop: () => Promise<unknown> = async () => undefined;

  private constructor(root: string, clock: FakeClock) {
    this.root = root;
    this.clock = clock;
  }

  static async open(clock: FakeClock): Promise<HistoryNode> {
    const node = new HistoryNode(await mkdtemp(join(tmpdir(), 'shoal-history-')), clock);
    await node.restart();
    return node;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop();
    await rm(this.root, { recursive: true, force: true, maxRetries: 5 });
  }

  /** `meanwhile` runs while no daemon does. */
  async restart(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.#stop();
    await meanwhile?.();
    const { root, clock } = this;
    const stopping = new AbortController();
    // Copies need no help from the test, but their lines get its time.
    const copyClock: Clock = { ...systemClock, now: () => clock.now() };
    const watchFolder = () => ({ close: () => undefined });
    const logs = new LogCollector(
      { root, limits },
      { clock: copyClock, logger: nullLogger, watchFolder },
    );
    const deps = { clock, logger: nullLogger, logs };
    const shelve = (id: string, owner: LogOwner) => this.history.shelve(id, owner);
    this.logs = logs;
    this.removedLogs = new RemovedLogs({ ...deps, shelve }, stopping.signal);
    this.history = new NodeLogHistory({
      ...{ ...deps, removedLogs: this.removedLogs },
      disks: { space: async () => this.space },
      owners: async () => this.owners,
    });
    await this.history.load();
    for (const id of await logs.list()) {
      if (!this.owners.has(id)) await this.removedLogs.adopt(id);
    }
    const running = Promise.all([logs.run(stopping.signal), this.history.run(stopping.signal)]);
    this.#stop = () => {
      stopping.abort();
      return running;
    };
  }

  /** The service has its name as its id, unless `fields` say otherwise. */
  async start(
    taskId: string,
    service: string,
    fields: Partial<LogOwner> = {},
    log?: LogSettings,
  ): Promise<void> {
    const names = { serviceId: service, serviceName: service, stack: 'shop' };
    const owner = { taskId, slot: 1, ...names, hasOwnSize: hasOwnSize(log), ...fields };
    this.owners.set(taskId, owner);
    await this.logs.follow(taskId, log, owner);
  }

  /** Resolves when the node has stored the text, which has to end with a line feed. */
  async write(taskId: string, text: string, stream: 'stdout' | 'stderr' = 'stdout'): Promise<void> {
    const owner = this.owners.get(taskId);
    this.clock.advance(1);
    await this.logs.follow(taskId, undefined, owner);
    await appendFile(rawPaths(this.logs.folder(taskId))[stream], text);
    const query = { ...wholeLog, tail: 1, sinceMs: this.clock.now() };
    await this.until(async () => {
      const [line] = (await Array.fromAsync(this.logs.read(taskId, query, never))).flat();
      return line !== undefined && text.endsWith(Buffer.from(line.data).toString());
    }, 0);
  }

  async remove(taskId: string): Promise<void> {
    await this.logs.finish(taskId);
    await this.removedLogs.keep(taskId, removedLogMs, this.owners.get(taskId));
    this.owners.delete(taskId);
  }

  /** Waits until the logs of all removed tasks have moved. */
  async shelveAll(): Promise<void> {
    this.clock.advance(removedLogMs);
    await this.until(async () => this.removedLogs.owners.size === 0);
  }

  /** Lets time pass in steps until the condition holds. */
  async until(holds: () => Promise<boolean>, stepMs = 10_000): Promise<void> {
    const signal = AbortSignal.timeout(120_000);
    while (!(await holds())) {
      this.clock.advance(stepMs);
      await sleep(systemClock, 2, signal);
    }
  }

  /** Returns `TASK LINE` for each line of the services. */
  async read(
    services: readonly string[],
    selection: Partial<LogSelection> = {},
    fields: Partial<ReadKeptLogsRequest> = {},
  ): Promise<string[]> {
    const request = createReadKeptLogsRequest({
      selection: createLogSelection({ stdout: true, stderr: true, ...selection }),
      sinceMsByService: Object.fromEntries(services.map((id) => [id, 0])),
      ...fields,
    });
    return (await Array.fromAsync(this.history.read(request, never)))
      .flat()
      .flatMap(({ task, data }) =>
        Buffer.from(data)
          .toString()
          .split('\n')
          .slice(0, -1)
          .map((line) => `${task.id} ${line}`),
      );
  }

  async describe(serviceId: string): Promise<KeptService | undefined> {
    const request = createListKeptLogsRequest({ serviceIds: [serviceId] });
    return (await this.history.list(request, never)).services[0];
  }
}
