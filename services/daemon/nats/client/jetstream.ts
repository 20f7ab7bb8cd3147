/** The streams of one cluster, over one connection to NATS. */
import {
  JetStreamApiCodes,
  JetStreamApiError,
  type JetStreamClient,
  type JetStreamPublishOptions,
  type JsMsg,
  type StoredMsg,
} from '@nats-io/jetstream';
import { headers, type NatsConnection, nuid } from '@nats-io/transport-node';
import { ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { printable } from '#lib/text/printable';
import type { Broker, Message, ReadStart, StoredMessage, StreamKind } from '../broker.ts';
import type { NatsOptions } from '../options.ts';
import { type PageDeps, readPages } from './pages.ts';
import { changedLimits, limitsOf, streamName, subjectPrefix } from './stream-config.ts';

const { StreamNotFound, StreamWrongLastSequence, StreamWrongLastSequenceUnknown } =
  JetStreamApiCodes;
const wrongLastIdCode = 10070;
const conflictCodes = [StreamWrongLastSequence, StreamWrongLastSequenceUnknown, wrongLastIdCode];
const idHeader = 'Shoal-Id';

const advice: readonly (readonly [RegExp, string])[] = [
  [/jetstream is not enabled/i, 'start nats-server with --jetstream, or check --nats-domain'],
  [/insufficient (storage )?resources/i, 'lower --nats-max-size, or give the server more space'],
  [/authorization violation/i, 'check --nats-creds'],
  [/self.signed|unable to (get|verify)/i, "name the server's CA with --nats-tlscacert"],
  [/replicas > 1/i, 'lower --nats-replicas'],
];

/** The message of an error of the NATS packages, with what to do about it. */
export function reasonOf(error: unknown): string {
  const text = printable(error instanceof Error ? error.message || error.name : String(error));
  const found = advice.find(([pattern]) => pattern.test(text));
  return found === undefined ? text : `${text} (${found[1]})`;
}

function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof JetStreamApiError && codes.includes(error.code);
}

export interface JetStreamOptions {
  readonly settings: NatsOptions;
  readonly clusterId: string;
}

export interface JetStreamDeps extends PageDeps {
  readonly connection: NatsConnection;
}

export class JetStreamBroker implements Broker {
  readonly #options: JetStreamOptions;
  readonly #deps: JetStreamDeps;
  readonly #client: JetStreamClient;
  readonly #closing = new AbortController();
  readonly closed: AbortSignal = this.#closing.signal;

  constructor(options: JetStreamOptions, deps: JetStreamDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#client = deps.manager.jetstream();
    void deps.connection.closed().then((error) => this.#end(error ?? 'the connection was lost'));
  }

  async prepare(kind: StreamKind, mayUpdate: boolean): Promise<void> {
    const { settings } = this.#options;
    const { streams } = this.#deps.manager;
    const name = this.#name(kind);
    const info = await this.#ask(streams.info(name), StreamNotFound);
    if (info === undefined) {
      const subjects = [`${this.#prefix(kind)}>`];
      await this.#ask(streams.add({ name, subjects, ...limitsOf(settings, kind) }));
      return;
    }
    const changes = mayUpdate ? changedLimits(settings, kind, info.config) : {};
    if (Object.keys(changes).length > 0) await this.#ask(streams.update(name, changes));
  }

  publish(kind: StreamKind, message: Message, after?: number): Promise<number | undefined> {
    if (after === undefined) return this.#send(kind, message, { msgID: message.id });
    // No id for the server, which would drop the message if it has seen it, even if it was purged.
    return this.#send(kind, message, { expect: { lastSubjectSequence: after } });
  }

  async append(kind: StreamKind, messages: readonly Message[], after: number): Promise<boolean> {
    // Each message names the one before it by an id that no other attempt has.
    const chain = nuid.next();
    // Old servers ignore an expected sequence number of 0 for the whole stream.
    const first = { lastSequence: after, ...(after === 0 && { lastSubjectSequence: 0 }) };
    const sendings = messages.map((message, index) => {
      const expect = index === 0 ? first : { lastMsgID: `${chain}.${index - 1}` };
      return this.#send(kind, message, { msgID: `${chain}.${index}`, expect });
    });
    return !(await Promise.all(sendings)).includes(undefined);
  }

  async #send(
    kind: StreamKind,
    { subject, id, body }: Message,
    guard: Partial<JetStreamPublishOptions>,
  ): Promise<number | undefined> {
    const options = { ...guard, headers: headers() };
    options.headers.set(idHeader, id);
    const sending = this.#client.publish(this.#prefix(kind) + subject, body, options);
    return (await this.#ask(sending, ...conflictCodes))?.seq;
  }

  async last(kind: StreamKind, filter: string): Promise<StoredMessage | undefined> {
    const query = { last_by_subj: this.#prefix(kind) + filter };
    const finding = this.#deps.manager.streams.getMessage(this.#name(kind), query);
    const found = await this.#ask(finding, StreamNotFound);
    return found ? this.#stored(kind, found, found.header.get(idHeader)) : undefined;
  }

  async subjects(kind: StreamKind, filter: string): Promise<readonly string[]> {
    const prefix = this.#prefix(kind);
    const query = { subjects_filter: prefix + filter };
    const finding = this.#deps.manager.streams.info(this.#name(kind), query);
    const info = await this.#ask(finding, StreamNotFound);
    return Object.keys(info?.state.subjects ?? {}).map((subject) => subject.slice(prefix.length));
  }

  async purge(kind: StreamKind, filter: string): Promise<void> {
    const query = { filter: this.#prefix(kind) + filter };
    await this.#ask(this.#deps.manager.streams.purge(this.#name(kind), query), StreamNotFound);
  }

  async head(kind: StreamKind): Promise<number> {
    const info = await this.#ask(this.#deps.manager.streams.info(this.#name(kind)));
    return info?.state.last_seq ?? 0;
  }

  async *read(
    kind: StreamKind,
    filter: string,
    start: ReadStart,
    signal: AbortSignal,
  ): AsyncGenerator<readonly StoredMessage[]> {
    const query = { stream: this.#name(kind), filter: this.#prefix(kind) + filter, start };
    try {
      for await (const page of readPages(query, this.#deps, signal)) {
        yield page.map((item) => this.#stored(kind, item, item.headers?.get(idHeader) ?? ''));
      }
    } catch (error) {
      if (!hasCode(error, StreamNotFound)) throw this.#failure(error);
    }
  }

  close(): void {
    this.#end('the connection was closed');
  }

  #end(reason: unknown): void {
    this.#closing.abort(new ShoalError('unavailable', reasonOf(reason)));
    ignoreRejection(this.#deps.connection.close());
  }

  #name(kind: StreamKind): string {
    return streamName(this.#options.clusterId, kind);
  }

  #prefix(kind: StreamKind): string {
    return subjectPrefix(this.#options.clusterId, kind);
  }

  #stored(kind: StreamKind, message: JsMsg | StoredMsg, id: string): StoredMessage {
    const subject = message.subject.slice(this.#prefix(kind).length);
    return { subject, id, body: message.string(), sequence: message.seq };
  }

  /** Resolves to undefined if the server answers with one of the `expected` error codes. */
  async #ask<T>(request: Promise<T>, ...expected: readonly number[]): Promise<T | undefined> {
    try {
      return await request;
    } catch (error) {
      if (hasCode(error, ...expected)) return undefined;
      throw this.#failure(error);
    }
  }

  #failure(error: unknown): ShoalError {
    // Retries must not pile up in the socket of a server that does not read.
    if (error instanceof Error && error.name === 'TimeoutError') this.#end(error);
    return new ShoalError('unavailable', `NATS: ${reasonOf(error)}`);
  }
}
