/**
 * The logs of one node's tasks as a source of a merge. A broken stream is opened again and continues
 * after the last line of each task.
 */
import { Backoff } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, type ShoalError } from '#lib/errors';
import type { MergeControl } from '#lib/merge/merge';
import type { Random } from '#lib/random';
import type { Client, Sender } from '#lib/rpc/types';
import { ignoreRejection, Wakeup } from '#lib/signal';
import { searchLimit } from '#lib/text/find-lines';
import { lastTimeOf } from '#model/logging/line-run';
import type { Search } from '#model/logging/search';
import {
  type AgentService,
  createReadLogsRequest,
  createTaskLogRequest,
  LogLineKind,
  type LogSelection,
  type ReadLogsRequest,
  type TaskLogLine,
} from '#proto/gen/shoal';
import type { Archive } from '../archive/types.ts';
import { entryOf, incompleteNote, newEntryMerge } from './entries.ts';
import { reopenCapMs, reopenFirstMs, tasksPerRequestMax } from './limits.ts';
import { searcherOf, tailWithout } from './shown-archive.ts';
import type { LogEntry, LogTask } from './types.ts';

export interface NodeLogsDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly archive?: Pick<Archive, 'log'> | undefined;
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'readLogs'>;
  /** Returns the search if this manager has to do it, because the node cannot. */
  searchFor?(nodeId: string): Search | undefined;
}

interface Progress {
  readonly task: LogTask;
  /** Undefined once a line has come: what follows must be complete. */
  tail: number | undefined;
  after: string;
  isCaughtUp: boolean;
  attributes: LogEntry['attributes'];
  readonly select: ReturnType<typeof searcherOf>;
}

export class NodeLogs {
  readonly #selection: LogSelection;
  readonly #deps: NodeLogsDeps;
  /** By task id. */
  readonly #tasks = new Map<string, Progress>();
  readonly #first: LogTask;
  readonly #search: Search | undefined;
  readonly #changed = new Wakeup();
  /** Tasks that the open stream does not know. */
  #added: Progress[] = [];
  #isClosed = false;
  #isUrgent = false;

  constructor(first: LogTask, selection: LogSelection, deps: NodeLogsDeps) {
    this.#first = first;
    this.#search = deps.searchFor?.(first.nodeId);
    const search = this.#search === undefined ? selection.search : undefined;
    this.#selection = { ...selection, search, acceptsRuns: true };
    this.#deps = deps;
  }

  add(task: LogTask, tail: number | undefined): void {
    const start = { tail: tailWithout(this.#search, tail), after: '', isCaughtUp: false };
    const progress = { task, ...start, attributes: {}, select: searcherOf(this.#search) };
    this.#tasks.set(task.id, progress);
    this.#added.push(progress);
    this.#changed.signal();
  }

  /** Call when the managers have forgotten the task. A new stream no longer asks for it. */
  remove(taskId: string): void {
    this.#tasks.delete(taskId);
  }

  /**
   * No more tasks will be added: the source ends when the node has sent all lines. With `isUrgent`,
   * it does not wait for a node that is away.
   */
  close(isUrgent: boolean): void {
    this.#isClosed = true;
    this.#isUrgent = isUrgent;
    this.#changed.signal();
  }

  async *read(control: MergeControl<LogEntry>): AsyncGenerator<readonly LogEntry[]> {
    const { signal, setLive } = control;
    const { clock, random } = this.#deps;
    const backoff = new Backoff({ firstMs: reopenFirstMs, capMs: reopenCapMs }, random);
    let isReported = false;
    while (!signal.aborted) {
      let hasAnswered = false;
      try {
        for await (const entries of this.#session(control)) {
          if (!hasAnswered) backoff.reset();
          hasAnswered = true;
          isReported = false;
          yield entries;
        }
        return;
      } catch (error) {
        if (signal.aborted) return;
        if (!isShoalError(error)) throw error;
        // Another attempt would get another budget.
        if (error.details.limit === searchLimit.limit) {
          yield [incompleteNote(this.#first, error.message, clock.now())];
          return;
        }
        if (!hasAnswered && !isReported) {
          isReported = true;
          yield* this.#standIn(error.message, signal);
        }
        setLive();
        if (!hasAnswered && !this.#isWorthRetrying(error)) return;
      }
      await sleep(clock, backoff.nextMs(), signal);
    }
  }

  #isWorthRetrying(error: ShoalError): boolean {
    const isLasting = isShoalError(error, 'not_found') || isShoalError(error, 'unimplemented');
    return this.#selection.follow && !isLasting && !this.#isUrgent;
  }

  /**
   * Yields what the archive has for the node that does not answer, and then a note. If the node comes
   * back, it continues after these lines.
   */
  async *#standIn(reason: string, signal: AbortSignal): AsyncGenerator<readonly LogEntry[]> {
    const { archive, clock } = this.#deps;
    let outcome = '';
    let last: Pick<LogEntry, 'task' | 'attributes'> = { task: this.#first, attributes: {} };
    if (archive !== undefined) {
      const selection = this.#selection;
      const merge = newEntryMerge(clock);
      for (const { task, tail, after } of this.#tasks.values()) {
        merge.add(async function* (control) {
          const query = { ...selection, tail, after };
          for await (const entries of archive.log(task, query, control.signal)) {
            outcome = '; the lines that it had sent to NATS are shown';
            yield entries;
          }
        });
      }
      merge.close();
      try {
        for await (const entries of merge.batches(signal)) {
          for (const entry of entries) this.#advance(entry);
          last = entries.at(-1) ?? last;
          yield entries;
        }
      } catch (error) {
        if (!isShoalError(error)) throw error;
        outcome = `; ${error.message}`;
      }
    }
    const note = incompleteNote(last.task, `${reason}${outcome}`, clock.now());
    yield [{ ...note, attributes: last.attributes }];
  }

  #advance(entry: LogEntry): void {
    const progress = this.#tasks.get(entry.task.id);
    if (progress === undefined) return;
    progress.after = lastTimeOf(entry);
    progress.tail = undefined;
  }

  /** One stream to the node. Fails if it breaks. */
  async *#session({
    signal,
    setLive,
  }: MergeControl<LogEntry>): AsyncGenerator<readonly LogEntry[]> {
    const call = this.#deps.agentOf(this.#first.nodeId).readLogs({ signal });
    const ended = new AbortController();
    const sent: Progress[] = [];
    this.#added = [...this.#tasks.values()];
    // If it fails, so do the responses.
    ignoreRejection(this.#send(call, sent, ended.signal));
    try {
      for await (const { lines } of call.responses) {
        const entries: LogEntry[] = [];
        for (const line of lines) {
          const progress = sent[line.task];
          if (progress === undefined) continue;
          const found = this.#entriesOf(line, progress);
          entries.push(...(this.#search === undefined ? found : await progress.select(found)));
        }
        if (sent.every(({ isCaughtUp }) => isCaughtUp)) setLive();
        yield entries;
      }
    } finally {
      ended.abort();
    }
  }

  async #send(call: Sender<ReadLogsRequest>, sent: Progress[], ended: AbortSignal): Promise<void> {
    let selection: LogSelection | undefined = this.#selection;
    while (!ended.aborted) {
      const tasks = this.#added.splice(0, tasksPerRequestMax);
      if (tasks.length > 0) {
        sent.push(...tasks);
        const requests = tasks.map(({ task, tail, after }) =>
          createTaskLogRequest({ taskId: task.id, tail, after }),
        );
        await call.send(createReadLogsRequest({ selection, tasks: requests }));
        selection = undefined;
      } else if (this.#isClosed) {
        call.end();
        return;
      } else await this.#changed.wait(ended);
    }
  }

  #entriesOf(line: TaskLogLine, progress: Progress): readonly LogEntry[] {
    const { kind, attributes } = line;
    if (Object.keys(attributes).length > 0) progress.attributes = attributes;
    if (kind !== LogLineKind.LOG_PROGRESS) {
      progress.after = lastTimeOf(line);
      progress.tail = undefined;
    }
    if (kind !== LogLineKind.LOG_CAUGHT_UP) return [entryOf(line, progress)];
    progress.isCaughtUp = true;
    return [];
  }
}
