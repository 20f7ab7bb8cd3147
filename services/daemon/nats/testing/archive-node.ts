/** A node with an archive on a server in memory. A test writes the logs of its tasks by hand. */

import { LogNode } from '#agent/logs/testing/log-node';
import type { AssignedTask } from '#agent/worker/worker';
import { must } from '#lib/assert';
import { sleep } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import type { FakeClock } from '#lib/testing/fake-clock';
import type { ContainerUsage } from '#machine/containers/usage';
import type { FakeContainerState } from '#machine/runtime/testing/fake-container';
import type { EventLog } from '#manager/state/events/event-log';
import { type Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { NatsArchive } from '../archive.ts';
import { settingsOf } from './fixtures.ts';
import type { MemoryServer } from './memory-server.ts';

/** A container that uses a quarter of a processor. */
function usageAt(clock: FakeClock): ContainerUsage {
  const unused = { userNs: 0, kernelNs: 0, periods: 0, throttledPeriods: 0, throttledNs: 0 };
  return {
    readAtMs: clock.now(),
    cpu: { ...unused, totalNs: clock.monotonic() * 250_000, perCpuNs: [] },
    memory: undefined,
    io: { bytes: [], operations: [] },
    processes: { count: 1, limit: undefined },
    networks: {},
    node: { cpuNs: 0, cpus: 1 },
  };
}

export class ArchiveNode {
  readonly logs: LogNode;
  readonly #server: MemoryServer;
  readonly #options: Readonly<Record<string, string>>;
  readonly #random = seededRandom(14);
  tasks: AssignedTask[] = [];
  leaderEvents: EventLog | undefined;
  isMember = true;
  archive: NatsArchive;

  constructor(server: MemoryServer, clock: FakeClock, options: Record<string, string> = {}) {
    this.logs = new LogNode(clock);
    this.#server = server;
    this.#options = options;
    this.archive = this.#start();
  }

  run(task: Task, lines: readonly string[]): FakeContainerState {
    const status = TaskStatus.create({ state: TaskState.RUNNING });
    this.tasks.push({ task, status, containerId: task.id });
    return this.logs.addTask(task.id, lines);
  }

  /** The daemon forgets all that it has in memory. */
  async restart(): Promise<void> {
    await this.archive.stop();
    this.archive = this.#start();
  }

  #start(): NatsArchive {
    const { clock, containers } = this.logs;
    const archive = new NatsArchive(
      { settings: settingsOf({ url: 'u:secret@nats', ...this.#options }), hostname: 'w1' },
      {
        ...{ clock, random: this.#random, log: nullLogger },
        runtime: { watch: () => () => undefined },
        connect: async () => this.#server.connect(),
        node: () => {
          const { tasks, leaderEvents, isMember } = this;
          return isMember ? { clusterId: 'c1', nodeId: 'n1', tasks, leaderEvents } : undefined;
        },
        containers: {
          inspect: async (id) => containers.get(id)?.info(),
          logs: (id, ...query) => must(containers.get(id), 'the task runs').logs(...query),
          logAttributes: async () => this.logs.attributes,
        },
        async *watchUsage(_, periodMs, signal) {
          for (; ; await sleep(clock, periodMs, signal)) yield usageAt(clock);
        },
      },
    );
    archive.start();
    return archive;
  }
}
