/**
 * Sends the log of one task. The log's files are the buffer and the stream is the checkpoint: each
 * attempt continues after the last line that the stream has, and each message names the one before
 * it. So no crash, lost answer or late message can store a line twice.
 */

import { type LogCallsDeps, readTaskLog } from '#agent/logs/task-log';
import { sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Pace } from '#machine/logs/drivers/pace';
import { runBytes } from '#model/logging/line-run';
import {
  createLogSelection,
  createTaskLogRequest,
  LogLineKind,
  type TaskLogLine,
} from '#proto/gen/shoal';
import type { ArchivedTask } from '#services/daemon/api/archive/types';
import { lingerMs, logBatchBytesMax } from '../limits.ts';
import type { Attempt } from '../link.ts';
import { taskSubject } from '../messages.ts';
import { decodeBatch, encodeBatch, endOf, type LogBatch, type OutputRun } from './log-message.ts';

export interface LogSenderOptions {
  readonly task: ArchivedTask;
  readonly containerId: string;
  /** The age limit of the stream; zero for none. Older lines have been there, and have expired. */
  readonly ageMsMax: number;
}

export interface LogSenderDeps extends Pick<LogCallsDeps, 'clock' | 'containers' | 'isActive'> {
  /** The same for all tasks. */
  readonly pace: Pick<Pace, 'run'>;
  onGap(): void;
}

/** What a run takes in a message besides its text. */
const runHeadBytes = 80;
/** Each message repeats the attributes. Larger ones are left out. */
const attributeCharsMax = 16 * 1024;

function* batchesOf(lines: readonly TaskLogLine[]): Generator<readonly OutputRun[]> {
  let runs: OutputRun[] = [];
  let bytes = 0;
  for (const { kind, time, data, moreLines } of lines) {
    if (runs.length > 0 && bytes + data.length > logBatchBytesMax) {
      yield runs;
      runs = [];
      bytes = 0;
    }
    const stream = kind === LogLineKind.LOG_STDERR ? 'stderr' : 'stdout';
    runs.push({ stream, time, data, moreLines });
    bytes += runHeadBytes + data.length;
  }
  if (runs.length > 0) yield runs;
}

export class LogSender {
  readonly #options: LogSenderOptions;
  readonly #deps: LogSenderDeps;
  /** The last message of the task in the stream; zero if there is none. */
  #sequence = 0;
  /** The time of the last line that was sent. */
  #after = '';
  #attributes: LogBatch['attributes'] = {};
  #isAfterGap = false;
  /** Whether the reader has been at the end of the log since its last lines. */
  #wasIdle = false;

  constructor(options: LogSenderOptions, deps: LogSenderDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Resolves when the task has ended and the stream has all its lines, or on abort. */
  async send(attempt: Attempt): Promise<void> {
    const { clock, containers, pace } = this.#deps;
    const { signal } = attempt;
    await this.#resume(attempt);
    const attributes = await containers.logAttributes(this.#options.containerId);
    if (JSON.stringify(attributes).length <= attributeCharsMax) {
      this.#attributes = { ...this.#attributes, ...attributes };
    }
    for await (const lines of this.#unsentLines(attempt)) {
      for (const runs of batchesOf(lines)) {
        await pace.run(() => this.#publish(attempt, runs), signal);
      }
      if (lines.length === 0) continue;
      const bytes = lines.reduce((sum, line) => sum + runBytes(line), 0);
      if (this.#wasIdle && bytes < logBatchBytesMax / 2) await sleep(clock, lingerMs, signal);
      this.#wasIdle = false;
    }
  }

  async #resume({ broker }: Attempt): Promise<void> {
    const last = await broker.last('logs', taskSubject(this.#options.task));
    const batch = last && decodeBatch(last);
    // A stream that is shorter than it was has lost messages. Otherwise, missing ones have expired.
    if (batch !== undefined) this.#after = endOf(batch);
    else if (this.#sequence > 0 && (await broker.head('logs')) < this.#sequence) this.#after = '';
    this.#sequence = last?.sequence ?? 0;
    this.#isAfterGap = false;
  }

  #unsentLines({ signal, onProgress }: Attempt): AsyncIterable<readonly TaskLogLine[]> {
    const { task, containerId, ageMsMax } = this.#options;
    const { clock } = this.#deps;
    const sinceMs = ageMsMax === 0 ? 0 : Math.max(0, Math.floor(clock.now() - ageMsMax));
    const wanted = { stdout: true, stderr: true, follow: true, acceptsRuns: true, sinceMs };
    return readTaskLog(
      { ...createTaskLogRequest({ taskId: task.ID, after: this.#after }), index: 0 },
      createLogSelection(wanted),
      { ...this.#deps, containerIdOf: () => containerId },
      {
        signal,
        push: () => undefined,
        setLive: onProgress,
        onIdle: () => {
          this.#wasIdle = true;
        },
        onGap: (nextTime) => {
          this.#isAfterGap ||= nextTime > this.#after && Date.parse(nextTime) >= sinceMs;
        },
      },
    );
  }

  async #publish({ broker, onProgress }: Attempt, runs: readonly OutputRun[]): Promise<void> {
    const { task } = this.#options;
    const isAfterGap = this.#isAfterGap;
    const message = encodeBatch({ task, attributes: this.#attributes, runs, isAfterGap });
    const sequence =
      (await broker.publish('logs', message, this.#sequence)) ??
      // The earlier messages of a quiet task may have expired.
      (await broker.publish('logs', message, 0));
    if (sequence === undefined) {
      throw new ShoalError('unavailable', 'a message of an earlier attempt has arrived late');
    }
    this.#sequence = sequence;
    this.#after = endOf({ runs });
    this.#isAfterGap = false;
    if (isAfterGap) this.#deps.onGap();
    onProgress();
  }
}
