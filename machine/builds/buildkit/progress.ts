/** Turns the events of a build into the numbered steps that buildx shows, and queues them. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { Wakeup } from '#lib/signal';
import { timestampOfMs } from '#model/base/time';
import {
  createVertex,
  createVertexStatus,
  type StatusResponse,
  type Vertex,
  type VertexLog,
  type VertexStatus,
  type VertexWarning,
} from '#proto/gen/buildkit/control';
import type { Timestamp } from '#proto/gen/google';
import type { PullProgress } from '../../images/types.ts';
import type { BuildEvent, Step } from '../types.ts';

/** More output makes the build wait for the client, or is dropped if the client reads none. */
export const queuedBytesMax = 256 * 1024;
/** What an entry of the queue costs besides its text. */
const entryBytes = 128;
/** A title may have a whole here-document. */
const titleCharsMax = 4_000;
/** Clients show a step with this error as CANCELED. */
const cancelledText = 'context canceled';
const layerEnd = /^(Pull complete|Already exists|Pushed|Layer already exists|Mounted from)/;

function titleOf({ title, number, count, stage }: Step): string {
  const position = `${String(number).padStart(String(count).length)}/${count}`;
  // Most files have a single stage without a name.
  const prefix = stage === undefined || stage === 'stage-0' ? '' : `${stage} `;
  return `[${prefix}${position}] ${title}`;
}

export class Progress {
  readonly #jobId: string;
  readonly #clock: Clock;
  readonly #wakeup = new Wakeup();
  /** Only the newest state of a vertex or a transfer is sent. */
  readonly #vertexes = new Map<string, Vertex>();
  readonly #statuses = new Map<string, VertexStatus>();
  #logs: VertexLog[] = [];
  #warnings: VertexWarning[] = [];
  #queuedBytes = 0;
  #taken = Promise.withResolvers<void>();
  #reader: 'none' | 'reading' | 'gone' = 'none';
  #isEnded = false;
  #count = 0;
  #current: Vertex | undefined;
  /** Those of the current vertex. */
  readonly #transfers = new Map<string, VertexStatus>();
  /** Warnings from before the first vertex. */
  readonly #early: string[] = [];

  constructor(jobId: string, clock: Clock) {
    this.#jobId = jobId;
    this.#clock = clock;
  }

  /** Resolves when the client can take more. */
  async report(event: Exclude<BuildEvent, { kind: 'dockerfile' }>): Promise<void> {
    if (this.#isEnded) return;
    this.#apply(event);
    if (this.#reader === 'reading' && this.#isFull) await this.#taken.promise;
  }

  /** Ends the current step and starts one with this name. */
  begin(name: string): void {
    this.complete();
    const digest = `sha256:${sha256Hex(`${this.#jobId}/${this.#count++}`)}`;
    this.#set(createVertex({ digest, name: name.slice(0, titleCharsMax), started: this.#now() }));
    for (const text of this.#early.splice(0)) this.warn(text);
  }

  /** Ends the current step, if there is one. */
  complete(changes: Partial<Vertex> = {}): void {
    if (this.#current === undefined || this.#current.completed !== undefined) return;
    for (const { id, current, total } of this.#transfers.values()) {
      this.transfer(id, { current, total }, true);
    }
    this.#set({ ...this.#current, ...changes, completed: this.#now() });
  }

  fail(error: ShoalError): void {
    this.complete({ error: error.code === 'cancelled' ? cancelledText : error.message });
  }

  /** Shows a line with a number of bytes below the current step. */
  transfer(id: string, bytes: Partial<VertexStatus>, isDone: boolean): void {
    if (this.#current === undefined) return;
    const vertex = this.#current.digest;
    const timestamp = this.#now();
    const status = {
      ...(this.#transfers.get(id) ?? createVertexStatus({ id, vertex, started: timestamp })),
      ...bytes,
      timestamp,
      completed: isDone ? timestamp : undefined,
    };
    if (isDone) this.#transfers.delete(id);
    else this.#transfers.set(id, status);
    this.#statuses.set(`${vertex} ${id}`, status);
    this.#wakeup.signal();
  }

  /** Shows the state of a pull or push below the current step. */
  showLayer({ id, status, current, total }: PullProgress): void {
    if (id === '' || status.startsWith('Pulling from')) {
      this.#log(1, `${status}\n`);
      return;
    }
    const name = `layer ${id}`;
    const isMoving = status === 'Downloading' || status === 'Pushing';
    const size = (isMoving ? total : this.#transfers.get(name)?.total) ?? 0;
    const bytes = { current: isMoving ? (current ?? 0) : size, total: size };
    this.transfer(name, bytes, layerEnd.test(status));
  }

  warn(message: string): void {
    if (this.#current === undefined) {
      this.#early.push(message);
    } else if (this.#admits(message.length)) {
      this.#warnings.push({ vertex: this.#current.digest, level: 1, text: Buffer.from(message) });
    }
  }

  /** Nothing more follows. */
  end(): void {
    this.#isEnded = true;
    this.#wakeup.signal();
  }

  /** Yields everything up to `end`. A job has one reader. */
  async *read(signal: AbortSignal): AsyncGenerator<StatusResponse> {
    if (this.#reader !== 'none') {
      throw new ShoalError('failed_precondition', `the job ${this.#jobId} has a reader already`);
    }
    this.#reader = 'reading';
    const leave = (): void => {
      this.#reader = 'gone';
      this.#taken.resolve();
    };
    // The generator is not resumed while a client that has stopped reading is still connected.
    signal.addEventListener('abort', leave, { once: true });
    try {
      while (!signal.aborted) {
        const isLast = this.#isEnded;
        const response = this.#take();
        if (Object.values(response).some((list) => list.length > 0)) yield response;
        if (isLast) return;
        await this.#wakeup.wait(signal);
      }
    } finally {
      leave();
    }
  }

  #apply(event: Exclude<BuildEvent, { kind: 'dockerfile' }>): void {
    switch (event.kind) {
      case 'work':
        this.begin(`[internal] ${event.title}`);
        return;
      case 'step':
        this.begin(titleOf(event.step));
        return;
      case 'result':
        this.complete({ cached: event.isCached });
        return;
      case 'stdout':
      case 'stderr':
        this.#log(event.kind === 'stdout' ? 1 : 2, event.text);
        return;
      case 'warning':
        this.warn(event.text + (event.line === undefined ? '' : ` (line ${event.line})`));
        return;
      case 'pull':
        this.showLayer(event.progress);
        return;
      case 'transfer':
        this.transfer('transferring:', { current: event.bytes }, event.isDone);
        return;
    }
  }

  #log(stream: number, output: string): void {
    if (this.#current === undefined || !this.#admits(output.length)) return;
    const text = Buffer.from(output);
    this.#logs.push({ vertex: this.#current.digest, timestamp: this.#now(), stream, text });
  }

  #admits(bytes: number): boolean {
    if (this.#reader !== 'reading' && this.#isFull) return false;
    this.#queuedBytes += entryBytes + bytes;
    this.#wakeup.signal();
    return true;
  }

  #set(vertex: Vertex): void {
    this.#current = vertex;
    this.#vertexes.set(vertex.digest, vertex);
    this.#queuedBytes += entryBytes + vertex.name.length;
    this.#wakeup.signal();
  }

  #take(): StatusResponse {
    const response = {
      vertexes: [...this.#vertexes.values()],
      statuses: [...this.#statuses.values()],
      logs: this.#logs,
      warnings: this.#warnings,
    };
    this.#vertexes.clear();
    this.#statuses.clear();
    this.#logs = [];
    this.#warnings = [];
    this.#queuedBytes = 0;
    this.#taken.resolve();
    this.#taken = Promise.withResolvers();
    return response;
  }

  get #isFull(): boolean {
    return this.#queuedBytes >= queuedBytesMax;
  }

  #now(): Timestamp {
    return timestampOfMs(this.#clock.now());
  }
}
