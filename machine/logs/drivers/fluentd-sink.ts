/** Sends lines to Fluentd and, if asked to, waits until it has acknowledged them. */
import type { ConnectionOptions } from 'node:tls';
import type { Random } from '#lib/random';
import type { FluentdSettings } from '#model/logging/fluentd-options';
import { StreamLink, type StreamLinkDeps } from './links/stream-link.ts';
import { acknowledgedChunks, type FluentdSource, fluentdMessage } from './protocols/fluentd.ts';
import type { LogSink, SentLine } from './types.ts';

const readMsMaxDefault = 30_000;
const chunkIdBytes = 16;

interface Expected {
  readonly chunkId: string;
  readonly answer: PromiseWithResolvers<void>;
}

export class FluentdSink implements LogSink {
  readonly #settings: FluentdSettings;
  readonly #source: FluentdSource;
  readonly #random: Random;
  readonly #link: StreamLink;
  #expected: Expected | undefined;
  /** An answer that is not complete yet. */
  #answers = Buffer.alloc(0);

  constructor(
    settings: FluentdSettings,
    source: FluentdSource,
    deps: StreamLinkDeps & { readonly random: Random },
  ) {
    const { target, writeMsMax, reconnectMs } = settings;
    this.#settings = settings;
    this.#source = source;
    this.#random = deps.random;
    const tls = async (): Promise<ConnectionOptions> => ({});
    const options = { target, writeMsMax, reconnectMs, ...(target.kind === 'tls' && { tls }) };
    const onData = (data: Buffer): void => this.#receive(data);
    this.#link = new StreamLink({ ...options, onData }, deps);
  }

  async send(lines: readonly SentLine[]): Promise<void> {
    if (!this.#settings.isAcknowledged) {
      return this.#link.send([fluentdMessage(lines, this.#source, undefined)]);
    }
    const chunkId = Buffer.from(this.#random.bytes(chunkIdBytes)).toString('base64');
    const answer = Promise.withResolvers<void>();
    this.#expected = { chunkId, answer };
    this.#answers = Buffer.alloc(0);
    await this.#link.send([fluentdMessage(lines, this.#source, chunkId)]);
    await this.#link.receive(this.#settings.readMsMax ?? readMsMaxDefault, answer.promise);
  }

  close(): void {
    this.#link.close();
  }

  #receive(data: Buffer): void {
    if (this.#expected === undefined) return;
    this.#answers = Buffer.concat([this.#answers, data]);
    const { chunkId, answer } = this.#expected;
    if (acknowledgedChunks(this.#answers).includes(chunkId)) answer.resolve();
  }
}
