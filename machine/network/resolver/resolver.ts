/**
 * The node's DNS server for its containers. One socket serves them all: the source address of a
 * query tells which container asks, and so which names it may resolve.
 */
import type { RemoteInfo, Socket } from 'node:dgram';
import { setMaxListeners } from 'node:events';
import type { Server } from 'node:net';
import { type Clock, within } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { resolve as resolveName } from './answer.ts';
import { AnswerCache } from './answer-cache.ts';
import { makeExchange } from './exchange.ts';
import { Forwarder } from './forwarder.ts';
import { idleConnectionMs, receiveBufferBytes } from './limits.ts';
import { type Query, readQuery, renderAnswer, responseCodes, type Transport } from './packet.ts';
import { SearchGuard } from './search-guard.ts';
import type { ResolverSockets } from './sockets/open.ts';
import { TcpListener } from './tcp-listener.ts';
import { type DnsClient, newCounters, type ResolverCounters, type TablesView } from './types.ts';

export interface ResolverOptions {
  /** The port of upstream servers. */
  readonly upstreamPort?: number;
}

export interface ResolverDeps {
  /** The container with this address on the gateway network. */
  readonly lookupContainer: (address: string) => DnsClient | undefined;
  readonly tables: TablesView;
  /** The servers for clients that name none. The node asks them, so they may be on its loopback. */
  readonly nodeServers?: () => readonly string[];
  /** The search domains of clients that name none. */
  readonly nodeSearch?: () => readonly string[];
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** The answer to a datagram that came before a hand-over. The new server sends it. */
export interface LateAnswer {
  readonly base64: string;
  readonly address: string;
  readonly port: number;
}

const dnsPort = 53;

export class Resolver {
  readonly #deps: ResolverDeps;
  readonly #forwarder: Forwarder;
  readonly #cache: AnswerCache;
  readonly #searches: SearchGuard;
  readonly #counters = newCounters();
  readonly #stopping = new AbortController();
  #udp: Socket | undefined;
  #tcp: TcpListener | undefined;
  /** The datagrams whose answers are not sent yet. */
  readonly #answering = new Set<Promise<void>>();
  #passOn: ((answer: LateAnswer) => Promise<void>) | undefined;

  constructor(options: ResolverOptions, deps: ResolverDeps) {
    // Every forwarded query listens to the signal.
    setMaxListeners(0, this.#stopping.signal);
    this.#deps = deps;
    this.#cache = new AnswerCache(deps.tables);
    this.#searches = new SearchGuard(deps.clock);
    const exchange = makeExchange(deps.clock);
    this.#forwarder = new Forwarder(options.upstreamPort ?? dnsPort, { ...deps, exchange });
  }

  get counters(): Readonly<ResolverCounters> {
    return this.#counters;
  }

  /** Answers on a socket that is bound already. */
  serveUdp(udp: Socket): void {
    udp.setRecvBufferSize(receiveBufferBytes);
    udp.on('message', (message, remote) => this.#serve(udp, message, remote));
    udp.on('error', (error) => this.#failed(error));
    this.#udp = udp;
  }

  /** Answers on a server that listens already. */
  serveTcp(tcp: Server): void {
    const respond = (message: Buffer, from: string): Promise<Buffer | undefined> =>
      this.#respond(message, from, 'tcp');
    this.#tcp = new TcpListener(tcp, respond, this.#deps);
  }

  /** Undefined unless it answers on both. */
  get sockets(): ResolverSockets | undefined {
    return this.#udp && this.#tcp && { udp: this.#udp, tcp: this.#tcp.server };
  }

  /** Continues the counts of the server before this one. */
  continueFrom(counters: Readonly<ResolverCounters>): void {
    Object.assign(this.#counters, counters);
  }

  /**
   * Leaves the sockets to another process that has them, too. Resolves when the queries and
   * connections that came before have ended. `passOn` gets the answers to those datagrams.
   */
  async release(passOn: (answer: LateAnswer) => Promise<void>): Promise<void> {
    this.#passOn = passOn;
    this.#udp?.close();
    this.#udp = undefined;
    const ends = Promise.all([this.#tcp?.drain(), ...this.#answering]);
    await within(this.#deps.clock, idleConnectionMs, ends);
    await this.stop();
  }

  /** Sends an answer of the server that had the sockets before. */
  sendLate(answer: LateAnswer): void {
    this.#send(Buffer.from(answer.base64, 'base64'), answer);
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
    const answering = this.#respond(message, remote.address, 'udp').then(async (answer) => {
      const { address, port } = remote;
      if (answer !== undefined && this.#passOn !== undefined) {
        await this.#passOn({ base64: answer.toString('base64'), address, port });
      } else if (answer !== undefined) this.#send(answer, remote);
      this.#answering.delete(answering);
    });
    this.#answering.add(answering);
  }

  #send(answer: Buffer, { address, port }: Pick<RemoteInfo, 'address' | 'port'>): void {
    this.#udp?.send(answer, port, address, (error) => {
      if (error !== null) this.#failed(error);
    });
  }

  /** Resolves to the answer; undefined for no answer. Never rejects. */
  async #respond(message: Buffer, from: string, transport: Transport): Promise<Buffer | undefined> {
    const client = this.#deps.lookupContainer(from);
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
      return await this.#answer(incoming.query, from, client, transport);
    } catch (error) {
      if (!this.#stopping.signal.aborted) this.#failed(error);
      return undefined;
    }
  }

  async #answer(
    query: Query,
    from: string,
    client: DnsClient,
    transport: Transport,
  ): Promise<Buffer | undefined> {
    const { tables, random } = this.#deps;
    const resolution = resolveName(query.question, client, tables, random);
    switch (resolution.kind) {
      case 'answer': {
        this.#counters.answered++;
        const { records, isVacant } = resolution;
        const answer = renderAnswer(query, responseCodes.success, records);
        if (isVacant) this.#searches.noteVacant(from, query.question.name);
        // Several records must come in a new order each time.
        else if (transport === 'udp' && records.length <= 1)
          this.#cache.add(client, query.bytes, answer);
        return answer;
      }
      case 'no such name':
        this.#counters.answered++;
        return renderAnswer(query, responseCodes.noSuchName);
      case 'not known yet':
        return renderAnswer(query, responseCodes.serverFailure);
      case 'forward': {
        const domains = client.search ?? this.#deps.nodeSearch?.() ?? [];
        if (this.#searches.isSearch(from, query.question.name, domains)) {
          this.#counters.answered++;
          return renderAnswer(query, responseCodes.noSuchName);
        }
        const { signal } = this.#stopping;
        const { taskId, upstreams: own } = client;
        const upstreams = own.length > 0 ? own : (this.#deps.nodeServers?.() ?? []);
        const answer = await this.#forwarder.ask(query, transport, { taskId, upstreams }, signal);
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
