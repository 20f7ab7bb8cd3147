/** Runs a sender for the log of each task of this node. */

import type { AssignedTask } from '#agent/worker/worker';
import { withEither } from '#lib/signal';
import { Pace } from '#machine/logs/drivers/pace';
import { isTerminal } from '#model/base/task-state';
import { removedLogMs } from '#model/logging/removed-log';
import { TaskState } from '#proto/gen/swarm';
import { keepsLog } from '#services/daemon/api/logs/cluster-logs';
import type { Link } from '../link.ts';
import { archivedTask } from '../messages.ts';
import { LogSender, type LogSenderDeps } from './log-sender.ts';

export interface LogSendersOptions {
  readonly hostname: string;
  readonly ageMsMax: number;
}

export interface LogSendersDeps extends Pick<LogSenderDeps, 'clock' | 'containers'> {
  readonly link: Link;
}

interface Entry {
  readonly stopping: AbortController;
  /** When the node had the task last. */
  seenAtMs: number;
  isActive: boolean;
  isDone: boolean;
  sending?: Promise<void>;
}

const lossText = 'lines of task logs were removed from this node before NATS had them';

export class LogSenders {
  readonly #options: LogSendersOptions;
  readonly #deps: LogSendersDeps;
  readonly #pace: Pace;
  /** By task id. A removed task stays as long as its log does, unless all of it is sent. */
  readonly #entries = new Map<string, Entry>();

  constructor(options: LogSendersOptions, deps: LogSendersDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pace = new Pace(deps.clock);
  }

  /** `tasks` are all tasks of this node. */
  reconcile(tasks: readonly AssignedTask[]): void {
    const nowMs = this.#deps.clock.monotonic();
    const removed = new Map(this.#entries);
    for (const assigned of tasks) {
      const { task, status } = assigned;
      const hasLog = task.spec?.container !== undefined && keepsLog(task);
      if (!hasLog || status.state < TaskState.STARTING) continue;
      const entry = this.#entries.get(task.id) ?? this.#start(assigned);
      entry.seenAtMs = nowMs;
      entry.isActive = !isTerminal(status.state);
      removed.delete(task.id);
    }
    for (const [id, entry] of removed) {
      entry.isActive = false;
      if (!entry.isDone && nowMs - entry.seenAtMs < removedLogMs) continue;
      if (!entry.isDone) this.#deps.link.reportLoss(lossText);
      entry.stopping.abort();
      this.#entries.delete(id);
    }
  }

  /** Call when all containers have ended. Resolves when their logs are sent. */
  async finish(): Promise<void> {
    this.reconcile([]);
    await Promise.all([...this.#entries.values()].map(({ sending }) => sending));
  }

  #start({ task, containerId }: AssignedTask): Entry {
    const { hostname, ageMsMax } = this.#options;
    const { link } = this.#deps;
    const entry: Entry = {
      stopping: new AbortController(),
      seenAtMs: 0,
      isActive: true,
      isDone: false,
    };
    const sender = new LogSender(
      { task: archivedTask(task, hostname), containerId, ageMsMax },
      {
        ...this.#deps,
        pace: this.#pace,
        isActive: () => entry.isActive,
        onGap: () => link.reportLoss(lossText),
      },
    );
    entry.sending = withEither([link.signal, entry.stopping.signal], async (signal) => {
      await link.persist('logs', signal, (attempt) => sender.send(attempt));
      entry.isDone = true;
    });
    this.#entries.set(task.id, entry);
    return entry;
  }
}
