/**
 * Forwards queries for other names to the DNS servers of the container's service or of the node,
 * one after the other until one answers. Silent servers are asked last for a while.
 */
import type { Clock } from '#lib/clock';
import { addCount, RecentMap } from '#lib/collections';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Exchange } from './exchange.ts';
import { forwardsMax, forwardsPerContainerMax, silentUpstreamMs, upstreamsMax } from './limits.ts';
import {
  codeOf,
  type Query,
  renderAnswer,
  renderForwarded,
  responseCodes,
  type Transport,
  withId,
  withoutHopOptions,
} from './packet.ts';

/** Silent servers to remember, for all containers of the node. */
const silentUpstreamsMax = 256;

export interface ForwarderDeps {
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class Forwarder {
  readonly #port: number;
  readonly #deps: ForwarderDeps;
  /** Running queries, by task. */
  readonly #running = new Map<string, number>();
  #total = 0;
  /** By server address: until when it counts as silent, in monotonic ms. */
  readonly #silent = new RecentMap<string, number>(silentUpstreamsMax);

  constructor(port: number, deps: ForwarderDeps) {
    this.#port = port;
    this.#deps = deps;
  }

  /** Resolves to the answer for the client; undefined when too many queries are running. */
  async ask(
    query: Query,
    transport: Transport,
    client: { readonly taskId: string; readonly upstreams: readonly string[] },
    signal: AbortSignal,
  ): Promise<Buffer | undefined> {
    const { taskId, upstreams } = client;
    const running = this.#running.get(taskId) ?? 0;
    if (this.#total >= forwardsMax || running >= forwardsPerContainerMax) return undefined;
    this.#total++;
    addCount(this.#running, taskId, 1);
    try {
      return await this.#askInTurn(query, transport, upstreams, signal);
    } finally {
      this.#total--;
      addCount(this.#running, taskId, -1);
    }
  }

  async #askInTurn(
    query: Query,
    transport: Transport,
    upstreams: readonly string[],
    signal: AbortSignal,
  ): Promise<Buffer> {
    let refusal: Buffer | undefined;
    for (const address of this.#inOrder(upstreams)) {
      const answer = await this.#askOne(query, transport, address, signal);
      if (answer === undefined) continue;
      const code = codeOf(answer);
      const isFinal = code === responseCodes.success || code === responseCodes.noSuchName;
      if (isFinal) return renderForwarded(query, answer);
      refusal ??= answer;
    }
    return refusal === undefined
      ? renderAnswer(query, responseCodes.serverFailure)
      : renderForwarded(query, refusal);
  }

  async #askOne(
    query: Query,
    transport: Transport,
    address: string,
    signal: AbortSignal,
  ): Promise<Buffer | undefined> {
    const message = withId(withoutHopOptions(query.bytes), this.#deps.random.integer(2 ** 16));
    try {
      const upstream = { address, port: this.#port };
      const answer = await this.#deps.exchange(message, upstream, transport, signal);
      this.#silent.delete(address);
      return answer;
    } catch (error) {
      signal.throwIfAborted();
      this.#silent.set(address, this.#deps.clock.monotonic() + silentUpstreamMs);
      this.#deps.log.debug('DNS server failed', { server: address, err: explain(error) });
      return undefined;
    }
  }

  #inOrder(upstreams: readonly string[]): readonly string[] {
    const now = this.#deps.clock.monotonic();
    const isSilent = (address: string): boolean => (this.#silent.get(address) ?? 0) > now;
    const servers = upstreams.slice(0, upstreamsMax);
    return [
      ...servers.filter((address) => !isSilent(address)),
      ...servers.filter((address) => isSilent(address)),
    ];
  }
}
