/** A node whose task logs a test writes by hand, and reads as managers do. */
import { ShoalError } from '#lib/errors';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { Client } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeContainerState } from '#machine/runtime/testing/fake-container';
import type { ContainerRequest } from '#machine/runtime/types';
import { AgentService } from '#proto/gen/shoal';
import { logCalls } from '../log-calls.ts';

export class LogNode {
  readonly clock: FakeClock;
  /** By task id. */
  readonly containers = new Map<string, FakeContainerState>();
  /** Ids of the tasks that may still start their container. */
  readonly active = new Set<string>();
  /** What the log options of all tasks select. */
  attributes: Readonly<Record<string, string>> = {};
  readonly client: Client<typeof AgentService>;
  /** Break it to lose the connection. */
  readonly link: LocalLink;

  constructor(clock = new FakeClock()) {
    this.clock = clock;
    const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
    this.link = new LocalLink(peer, clock);
    const handlers = logCalls({
      clock,
      containerIdOf: (taskId) => taskId,
      whenStarted: async () => undefined,
      isActive: (taskId) => this.active.has(taskId),
      containers: {
        inspect: async (id) => this.containers.get(id)?.info(),
        logs: (id, query, signal) => this.containers.get(id)?.logs(query, signal) ?? missing(id),
        logAttributes: async () => this.attributes,
      },
    });
    this.client = this.link.client(AgentService, handlers);
  }

  /** Adds a container. With lines, it runs and has written them, one each millisecond. */
  addTask(taskId: string, lines: readonly string[] = []): FakeContainerState {
    const request: Partial<ContainerRequest> = { id: taskId, name: taskId, command: [], args: [] };
    const container = new FakeContainerState(
      request as ContainerRequest,
      {},
      this.clock,
      () => void this.active.delete(taskId),
    );
    this.containers.set(taskId, container);
    this.active.add(taskId);
    if (lines.length > 0) container.start();
    for (const line of lines) {
      this.clock.advance(1);
      container.write('stdout', line);
    }
    return container;
  }
}

// biome-ignore lint/correctness/useYield: it fails before the first line.
async function* missing(id: string): AsyncGenerator<never> {
  throw new ShoalError('not_found', `No such container: ${id}`);
}
