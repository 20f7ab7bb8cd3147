/**
 * The node's DNS server for its containers. One socket serves them all: the source address of a
 * query tells which container asks, and so which names it may resolve.
 */
import type { RemoteInfo, Socket } from 'node:dgram';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { resolverPort } from '../names.ts';
import { resolve as resolveName } from './answer.ts';
import { AnswerCache } from './answer-cache.ts';
import { makeExchange } from './exchange.ts';
import { Forwarder } from './forwarder.ts';
import { receiveBufferBytes } from './limits.ts';
import { type Query, readQuery, renderAnswer, responseCodes, type Transport } from './packet.ts';
import { resolverAddress } from './render-dns.ts';
import { type OpenSockets, openHere } from './sockets/open.ts';
import { TcpListener } from './tcp-listener.ts';
import { type DnsClient, newCounters, type ResolverCounters, type TablesView } from './types.ts';

export interface ResolverOptions {
  /** The address to listen on; by default where containers send their queries. */
  readonly address?: string;
  readonly port?: number;
  /** The port of upstream servers. */
  readonly upstreamPort?: number;
}

export interface ResolverDeps {
  /** The container with this address on the gateway network. */
  readonly lookupContainer: (address: string) => DnsClient | undefined;
  readonly tables: TablesView;
  /** By default, sockets are opened in the namespace of this process. */
  readonly open?: OpenSockets;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

const dnsPort = 53;

export class Resolver {
  readonly #address: string;
  readonly #port: number;
  readonly #deps: ResolverDeps;
  readonly #forwarder: Forwarder;
  readonly #cache: AnswerCache;
  readonly #counters = newCounters();
  #stopping = new AbortController();
  #udp: Socket | undefined;
  #tcp: TcpListener | undefined;

  constructor(options: ResolverOptions, deps: ResolverDeps) {
    this.#address = options.address ?? resolverAddress;
    this.#port = options.port ?? resolverPort;
    this.#deps = deps;
    this.#cache = new AnswerCache(deps.tables);
    const exchange = makeExchange(deps.clock);
    this.#forwarder = new Forwarder(options.upstreamPort ?? dnsPort, { ...deps, exchange });
  }

  get counters(): Readonly<ResolverCounters> {
    return this.#counters;
  }

  /**
   * Resolves when the resolver listens. Throws `unavailable` when the address does not exist or the
   * port is taken. Can be called again after that, and after `stop`.
   */
  async start(): Promise<void> {
    if (this.#udp !== undefined) return;
    this.#stopping = new AbortController();
    const { udp, tcp } = await (this.#deps.open ?? openHere)(this.#address, this.#port);
    udp.setRecvBufferSize(receiveBufferBytes);
    const respond = (message: Buffer, from: string): Promise<Buffer | undefined> =>
      this.#respond(message, this.#deps.lookupContainer(from), 'tcp');
    udp.on('message', (message, remote) => this.#serve(udp, message, remote));
    udp.on('error', (error) => this.#failed(error));
    this.#udp = udp;
    this.#tcp = new TcpListener(tcp, respond, this.#deps);
  }

  /** The port that it listens on, once started. */
  get port(): number {
    return this.#udp?.address().port ?? this.#port;
  }

  /** Stops listening. Running queries get no answer. Idempotent. */
  async stop(): Promise<void> {
    const { udp, tcp } = { udp: this.#udp, tcp: this.#tcp };
    this.#udp = undefined;
    this.#tcp = undefined;
    this.#stopping.abort(new ShoalError('cancelled', 'the resolver stops'));
    await Promise.all([
      tcp?.close(),
      udp && new Promise<void>((resolve) => udp.close(() => resolve())),
    ]);
  }

  #serve(socket: Socket, message: Buffer, remote: RemoteInfo): void {
    // Port 0 cannot be answered. Containers can send it, because they may create raw packets.
    if (remote.port === 0) {
      this.#counters.malformed++;
      return;
    }
    const client = this.#deps.lookupContainer(remote.address);
    const known = client && this.#cache.find(client, message);
    if (known !== undefined) {
      this.#counters.answered++;
      // No callback, to keep this path cheap. The client repeats a query whose answer is lost.
      socket.send(known, remote.port, remote.address);
      return;
    }
    void this.#respond(message, client, 'udp').then((answer) => {
      if (answer === undefined || this.#udp !== socket) return;
      socket.send(answer, remote.port, remote.address, (error) => {
        if (error !== null) this.#failed(error);
      });
    });
  }

  /** Resolves to the answer; undefined for no answer. Never rejects. */
  async #respond(
    message: Buffer,
    client: DnsClient | undefined,
    transport: Transport,
  ): Promise<Buffer | undefined> {
    if (client === undefined) {
      this.#counters.strangers++;
      return undefined;
    }
    const incoming = readQuery(message, transport);
    if (incoming.kind === 'refused') return incoming.answer;
    if (incoming.kind === 'malformed') {
      this.#counters.malformed++;
      return undefined;
    }
    try {
      return await this.#answer(incoming.query, client, transport);
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#failed(error);
      return undefined;
    }
  }

  async #answer(
    query: Query,
    client: DnsClient,
    transport: Transport,
  ): Promise<Buffer | undefined> {
    const { tables, random } = this.#deps;
    const resolution = resolveName(query.question, client, tables, random);
    switch (resolution.kind) {
      case 'answer': {
        this.#counters.answered++;
        const { records } = resolution;
        const answer = renderAnswer(query, responseCodes.success, records);
        // Several records must come in a new order each time.
        if (transport === 'udp' && records.length <= 1)
          this.#cache.add(client, query.bytes, answer);
        return answer;
      }
      case 'no such name':
        this.#counters.answered++;
        return renderAnswer(query, responseCodes.noSuchName);
      case 'not known yet':
        return renderAnswer(query, responseCodes.serverFailure);
      case 'forward': {
        const { signal } = this.#stopping;
        const answer = await this.#forwarder.ask(query, transport, client, signal);
        if (answer !== undefined) {
          this.#counters.forwarded++;
          return answer;
        }
        this.#counters.overloaded++;
        return renderAnswer(query, responseCodes.serverFailure);
      }
    }
  }

  #failed(error: unknown): void {
    this.#counters.failed++;
    this.#deps.log.warn('a DNS query could not be answered', { err: explain(error) });
  }
}
