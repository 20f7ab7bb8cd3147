/** The streams of a container's main process for a client that attaches to it. */
import { hasCode, ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { noLogDriver } from '#model/logging/log-driver';
import { Status } from '#proto/gen/containerd/task-types';
import { stdinPath } from '../../logs/container-log.ts';
import type { LogCollector } from '../../logs/log-collector.ts';
import type { LogMark } from '../../logs/piped-log.ts';
import type { Attachment } from '../../pipes/attachments.ts';
import { PipeWriter } from '../../pipes/pipe-writer.ts';
import { wholeLog } from '../../runtime/log-query.ts';
import {
  closingOutput,
  type OutputChunk,
  type ProcessInput,
  type ProcessOutput,
  type ProcessStreams,
} from '../../runtime/process.ts';
import type { AttachOptions } from '../../runtime/types.ts';
import type { RecordStore } from '../containers/record-store.ts';

export interface AttachDeps {
  readonly records: RecordStore;
  readonly logs: LogCollector;
  /** Makes the shim close its end of the input, so that the process reads its end. */
  closeInput(id: string): Promise<void>;
}

export async function attach(
  id: string,
  { withLog = false }: AttachOptions,
  deps: AttachDeps,
): Promise<ProcessStreams> {
  const { records, logs } = deps;
  const [record, task] = await Promise.all([records.get(id), records.task(id)]);
  const { tty, openStdin, log, name } = record.request;
  const isAlive = task?.status === Status.RUNNING || task?.status === Status.PAUSED;
  const isPiped = logs.isPiped(id);
  if (isAlive && !isPiped && log?.driver === noLogDriver) {
    const message = `container ${name} keeps no output: its log driver is "${noLogDriver}"`;
    throw new ShoalError('unimplemented', message);
  }
  const add = (): Attachment => logs.attachments.add(id, isAlive);
  const marked =
    withLog && isPiped ? await logs.mark(id, (at) => ({ at, made: add() })) : undefined;
  const { made = add(), at } = marked ?? {};
  const output =
    isAlive && !isPiped
      ? logOutput(logs, id, withLog)
      : withLog
        ? outputWithLog(logs, id, at, made.output)
        : made.output;
  const input = openStdin ? new MainInput(made, deps, id) : undefined;
  return { hasTerminal: tty, input, output };
}

/** The output of a process that writes to files: each line once it is in the log. */
function logOutput(logs: LogCollector, id: string, withLog: boolean): ProcessOutput {
  const closing = new AbortController();
  const query = { ...wholeLog, follow: true, tail: withLog ? undefined : 0 };
  const batches = logs.read(id, query, closing.signal);
  async function* read(): AsyncGenerator<OutputChunk> {
    for await (const lines of batches) yield* lines;
  }
  return closingOutput(read, () => closing.abort());
}

/** The log up to the moment when the client attached, then the output since. */
function outputWithLog(
  logs: LogCollector,
  id: string,
  /** Undefined if the container did not run: then the log was complete. */
  mark: LogMark | undefined,
  since: ProcessOutput,
): ProcessOutput {
  const closing = new AbortController();
  async function* read(): AsyncGenerator<OutputChunk> {
    const last = mark?.timestamp;
    for await (const lines of logs.read(id, wholeLog, closing.signal)) {
      const earlier = lines.filter(({ timestamp }) => last === undefined || timestamp <= last);
      yield* earlier;
      if (earlier.length < lines.length) break;
    }
    yield* mark?.unfinished ?? [];
    yield* since;
  }
  return closingOutput(read, () => {
    closing.abort();
    since.close();
  });
}

/** Opens the pipe once the process takes input: before that, the pipe does not exist. */
class MainInput implements ProcessInput {
  readonly #attachment: Attachment;
  readonly #deps: AttachDeps;
  readonly #id: string;
  #opening: Promise<PipeWriter | undefined> | undefined;
  #isClosed = false;

  constructor(attachment: Attachment, deps: AttachDeps, id: string) {
    this.#attachment = attachment;
    this.#deps = deps;
    this.#id = id;
    ignoreRejection(attachment.ended.then(() => this.close()));
  }

  async write(data: Uint8Array): Promise<void> {
    await (await this.#open())?.write(data);
  }

  async end(): Promise<void> {
    const writer = await this.#open();
    await writer?.flush();
    if (writer !== undefined) await this.#deps.closeInput(this.#id);
    this.close();
  }

  close(): void {
    this.#isClosed = true;
    const closing = this.#opening?.then((writer) => writer?.close());
    if (closing !== undefined) ignoreRejection(closing);
  }

  #open(): Promise<PipeWriter | undefined> {
    this.#opening ??= this.#openNow();
    return this.#opening;
  }

  async #openNow(): Promise<PipeWriter | undefined> {
    if (!(await this.#attachment.started) || this.#isClosed) return undefined;
    try {
      return new PipeWriter(stdinPath(this.#deps.logs.folder(this.#id)));
    } catch (error) {
      // The run has ended, and its pipe is gone.
      if (hasCode(error, 'ENOENT')) return undefined;
      throw error;
    }
  }
}
