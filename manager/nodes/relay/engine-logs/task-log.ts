/**
 * The log of one task of a Docker Engine as a source of a merge. An Engine that follows a log says
 * neither where the past ends nor that the task has ended. So the past, the present and the last
 * lines are three subscriptions, each of which continues after the latest line of the one before.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { MergeControl } from '#lib/merge/merge';
import type { Store } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { parseRfc3339, rfc3339, timestampOfMs } from '#model/base/time';
import {
  createTaskLogLine,
  LogLineKind,
  type LogSelection,
  type TaskLogLine,
  type TaskLogRequest,
} from '#proto/gen/shoal';
import { type LogMessage, LogStream, LogSubscriptionOptions } from '#proto/gen/swarm';
import type { LogBroker } from './broker.ts';
import { lastLinesMs, silenceDeadlineMs } from './limits.ts';

export interface EngineLogDeps {
  readonly broker: Pick<LogBroker, 'requireListening' | 'subscribe'>;
  readonly store: Store;
  readonly clock: Clock;
}

export interface EngineTaskOptions extends TaskLogRequest {
  readonly nodeId: string;
  /** See `TaskLogLine.task`. */
  readonly index: number;
  readonly selection: LogSelection;
}

type Lines = AsyncGenerator<readonly TaskLogLine[]>;

/** Always with nine digits, because times are compared as texts. */
function timeOf(timestamp: LogMessage['timestamp']): string {
  const [whole, fraction = ''] = rfc3339(timestamp).slice(0, -1).split('.');
  return `${whole}.${fraction.padEnd(9, '0')}Z`;
}

export class EngineTaskLog {
  readonly #options: EngineTaskOptions;
  readonly #deps: EngineLogDeps;
  readonly #until: string | undefined;
  /** The time of the latest line, selected or not. The Engine's clock is the only one that counts. */
  #latest: string;
  #hasSentAttributes = false;

  constructor(options: EngineTaskOptions, deps: EngineLogDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#latest = options.after;
    const { untilMs } = options.selection;
    this.#until = untilMs === 0 ? undefined : timeOf(timestampOfMs(untilMs));
  }

  async *read({ signal, setLive }: MergeControl<TaskLogLine>): Lines {
    const { nodeId, taskId, index: task, selection, tail } = this.#options;
    const isOwn = this.#deps.store.view.task.get(taskId)?.nodeId === nodeId;
    const mayWrite = isOwn && !this.#hasEnded();
    if (isOwn) yield* this.#stored(tail, signal);
    if (!selection.follow) return;
    yield [createTaskLogLine({ task, time: this.#latest, kind: LogLineKind.LOG_CAUGHT_UP })];
    setLive();
    if (!mayWrite) return;
    yield* this.#followed(signal);
    yield* this.#stored(undefined, signal);
  }

  #hasEnded(): boolean {
    const task = this.#deps.store.view.task.get(this.#options.taskId);
    return task === undefined || isTerminal(observedState(task));
  }

  async *#stored(tail: number | undefined, signal: AbortSignal): Lines {
    // SwarmKit's -n-1 means the last n lines. Even for none, the time of the last one is needed.
    const { subscription, name, close } = this.#subscribe({
      tail: tail === undefined ? 0 : -Math.max(tail, 1) - 1,
    });
    const message = `${name} did not answer within ${silenceDeadlineMs / 1_000} s`;
    subscription.endAfterSilence(silenceDeadlineMs, new ShoalError('deadline_exceeded', message));
    try {
      yield* this.#linesOf(subscription.batches(signal), tail !== 0);
    } finally {
      close();
    }
  }

  async *#followed(signal: AbortSignal): Lines {
    const { subscription, close } = this.#subscribe({ follow: true });
    const endWithTask = (): void => {
      if (!this.#hasEnded()) return;
      unwatch();
      subscription.endAfterSilence(lastLinesMs);
    };
    const unwatch = this.#deps.store.watch(endWithTask);
    try {
      endWithTask();
      yield* this.#linesOf(subscription.batches(signal), true);
    } finally {
      unwatch();
      close();
    }
  }

  /** Asks for both streams, so that the latest line is known even if it is not selected. */
  #subscribe(fields: Partial<LogSubscriptionOptions>): ReturnType<LogBroker['subscribe']> {
    const { nodeId, taskId, selection } = this.#options;
    const first = selection.sinceMs === 0 ? '' : timeOf(timestampOfMs(selection.sinceMs));
    const isPastFirst = this.#latest > first;
    const options = LogSubscriptionOptions.create({
      streams: [LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR],
      since: parseRfc3339(isPastFirst ? this.#latest : first),
      ...fields,
    });
    return this.#deps.broker.subscribe(nodeId, taskId, options);
  }

  async *#linesOf(batches: AsyncIterable<readonly LogMessage[]>, isWanted: boolean): Lines {
    // Fixed for the subscription: the parts of a long line share one time, and must all pass.
    const known = this.#latest;
    for await (const messages of batches) {
      const lines: TaskLogLine[] = [];
      for (const message of messages) {
        const time = timeOf(message.timestamp);
        if (time > this.#latest) this.#latest = time;
        if (isWanted && time > known && this.#isSelected(message, time)) {
          lines.push(this.#lineOf(message, time));
        }
      }
      if (lines.length > 0) yield lines;
    }
  }

  #isSelected({ stream }: LogMessage, time: string): boolean {
    const { stdout, stderr } = this.#options.selection;
    if (this.#until !== undefined && time > this.#until) return false;
    return stream === LogStream.LOG_STREAM_STDERR ? stderr : stdout;
  }

  #lineOf({ stream, data, attrs }: LogMessage, time: string): TaskLogLine {
    const isError = stream === LogStream.LOG_STREAM_STDERR;
    const kind = isError ? LogLineKind.LOG_STDERR : LogLineKind.LOG_STDOUT;
    const unsent = this.#hasSentAttributes ? [] : attrs;
    this.#hasSentAttributes = true;
    const attributes = Object.fromEntries(unsent.map(({ key, value }) => [key, value]));
    return createTaskLogLine({ task: this.#options.index, time, kind, data, attributes });
  }
}
