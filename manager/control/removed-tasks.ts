/**
 * Tasks that were removed a short time ago, so that users can still find their logs. Every manager
 * follows the commits from its start, leading or not, so that a new leader knows them, too.
 */
import type { Clock } from '#lib/clock';
import { slices } from '#lib/slices';
import type { Commit } from '#manager/state/store/types';
import { removedLogMs } from '#model/logging/removed-log';
import { type Network, Task } from '#proto/gen/swarm';

/** A task takes about 600 bytes. */
const tasksMax = 10_000;

/** The parts that a task shares with its siblings stay objects, because they can be large. */
interface Entry extends Pick<Task, 'spec' | 'serviceAnnotations' | 'endpoint'> {
  readonly networks: readonly (Network | undefined)[];
  /** The rest, encoded. A string of one byte for each character costs less than a buffer. */
  readonly rest: string;
  readonly untilMs: number;
}

function entryOf(task: Task, untilMs: number): Entry {
  const { spec, serviceAnnotations, endpoint, networks } = task;
  const { buffer, byteOffset, length } = Task.encode({
    ...task,
    ...{ spec: undefined, serviceAnnotations: undefined, endpoint: undefined },
    networks: networks.map((each) => ({ ...each, network: undefined })),
  });
  return {
    spec,
    serviceAnnotations,
    endpoint,
    networks: networks.map(({ network }) => network),
    rest: Buffer.from(buffer, byteOffset, length).toString('latin1'),
    untilMs,
  };
}

function taskOf({ spec, serviceAnnotations, endpoint, networks, rest }: Entry): Task {
  const task = Task.decode(Buffer.from(rest, 'latin1'));
  const attachments = task.networks.map((each, at) => ({ ...each, network: networks[at] }));
  return { ...task, spec, serviceAnnotations, endpoint, networks: attachments };
}

export class RemovedTasks {
  readonly #clock: Clock;
  /** By task id, in the order of removal. */
  readonly #entries = new Map<string, Entry>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  follow({ changes }: Commit): void {
    const untilMs = this.#clock.monotonic() + removedLogMs;
    for (const { table, kind, object } of changes) {
      // A task without a node has no log.
      if (table !== 'task' || kind !== 'remove' || object.nodeId === '') continue;
      this.#entries.set(object.id, entryOf(object, untilMs));
    }
    this.#forgetOld();
  }

  /** Like `slices` of all tasks. */
  async *slices(size: number): AsyncGenerator<readonly Task[]> {
    this.#forgetOld();
    for await (const part of slices([...this.#entries.values()], size)) yield part.map(taskOf);
  }

  #forgetOld(): void {
    const nowMs = this.#clock.monotonic();
    for (const [id, { untilMs }] of this.#entries) {
      if (untilMs > nowMs && this.#entries.size <= tasksMax) return;
      this.#entries.delete(id);
    }
  }
}
