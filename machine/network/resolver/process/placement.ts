/**
 * Decides where the resolver runs, and moves it there. While the node has containers, it runs in a
 * process of its own that outlives the daemon. The daemon answers itself on a node without
 * containers, and whenever that process does not run.
 */
import { Backoff } from '#lib/backoff';
import { within } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { gatewayAddress, resolverPort } from '../../names.ts';
import type { DirectoryUpdate } from '../directory/directory.ts';
import { NameServer, type NameServerDeps } from '../directory/name-server.ts';
import { DirectoryUpdates } from '../directory/updates.ts';
import type { GatewaySockets } from '../sockets/gateway-sockets.ts';
import { newCounters, type ResolverCounters } from '../types.ts';
import { ResolverConnection } from './connection.ts';
import { endResolverProcess, type ResolverFiles } from './files.ts';
import type { ResolverProgram } from './messages.ts';
import { Successor } from './successor.ts';

/** The process stays this long after the last container: short-lived ones need no new one each. */
export const lingerMs = 60_000;
/** Delays between starts of the process. They begin again once it has run for `capMs`. */
const restarts = { firstMs: 200, capMs: 60_000 };
/** Time between two attempts to upgrade the process. The old one answers meanwhile. */
const upgradeRetryMs = 5 * 60_000;
/** How long a stopping daemon waits for a process that is about to take over, and for its queries. */
const lastHandOverMs = 3_000;

export interface ResolverProcessSettings {
  readonly files: ResolverFiles;
  /** The program as it is installed now. Throws if it is missing. */
  program(): ResolverProgram;
}

interface PlacementDeps extends NameServerDeps {
  readonly sockets: Pick<GatewaySockets, 'open' | 'namespaceId'>;
  readonly resolverProcess: ResolverProcessSettings | undefined;
  /** Asks for a call of `sync`. */
  wake(): void;
}

type Server = { readonly namespaceId: number; readonly updates: DirectoryUpdates } & (
  | { readonly kind: 'daemon'; readonly server: NameServer }
  | { readonly kind: 'process'; readonly connection: ResolverConnection; readonly build: string }
);

export type Placement = Pick<
  ResolverPlacement,
  'counters' | 'startInMs' | 'sync' | 'leave' | 'end'
>;
/** Creates the part of the resolver that has sockets and a process. */
export type PlaceResolver = (deps: Omit<PlacementDeps, 'resolverProcess'>) => Placement;

/** Places the resolver on this host. Without `resolverProcess`, the daemon always answers itself. */
export function resolverOnHost(resolverProcess?: ResolverProcessSettings): PlaceResolver {
  return (deps) => new ResolverPlacement({ ...deps, resolverProcess });
}

/** No two calls of its methods may run at once. */
class ResolverPlacement {
  readonly #deps: PlacementDeps;
  readonly #restarts: Backoff;
  #server: Server | undefined;
  #counters: Readonly<ResolverCounters> = newCounters();
  /** Pending while a process loads. */
  #starting: Promise<void> | undefined;
  #successor: Successor | undefined;
  /** Resolves when the daemon has answered the queries that it had when it handed over. */
  #drained: Promise<void> = Promise.resolve();
  /** Monotonic times: the earliest for the next start and upgrade, and the last with containers. */
  #nextStartMs = Number.NEGATIVE_INFINITY;
  #nextUpgradeMs = Number.NEGATIVE_INFINITY;
  #neededAtMs = Number.NEGATIVE_INFINITY;
  /** Whether the node has containers; undefined before the first `sync`. */
  #isNeeded: boolean | undefined;
  /** The build of the program when this daemon last looked. */
  #installedBuild: string | undefined;

  constructor(deps: PlacementDeps) {
    this.#deps = deps;
    this.#restarts = new Backoff(restarts, deps.random);
  }

  /** Those of the process are as of the last `sync`. */
  get counters(): Readonly<ResolverCounters> {
    return this.#counters;
  }

  /** Time until `sync` can start a process that is needed; infinite if none is. */
  get startInMs(): number {
    const isWaiting = this.#lacksProcess && this.#starting === undefined;
    return isWaiting ? this.#nextStartMs - this.#deps.clock.monotonic() : Number.POSITIVE_INFINITY;
  }

  get #lacksProcess(): boolean {
    const canStart = this.#deps.resolverProcess !== undefined;
    const isInDaemon = this.#server?.kind === 'daemon' && this.#successor === undefined;
    return canStart && this.#isNeeded === true && isInDaemon;
  }

  /**
   * Makes sure that a server listens, and gives it the next update. Throws `unavailable` while
   * none can listen.
   */
  async sync(
    hasContainers: boolean,
    nextUpdate: (updates: DirectoryUpdates) => DirectoryUpdate,
  ): Promise<void> {
    const nowMs = this.#deps.clock.monotonic();
    if (hasContainers || this.#isNeeded) this.#neededAtMs = nowMs;
    this.#isNeeded = hasContainers;
    if (this.#successor !== undefined) await this.#handOver(this.#successor);
    const isIdle = nowMs - this.#neededAtMs >= lingerMs;
    if (isIdle && this.#server?.kind === 'process') await this.end();
    // The first update fails if the process has just ended or handed over.
    const server = (await this.#update(nextUpdate)) ?? (await this.#update(nextUpdate));
    if (server === undefined) {
      throw new ShoalError('unavailable', "the resolver's process takes no updates");
    }
    if (server.kind === 'process') this.#upgradeProcess(server);
    else this.#startProcess();
  }

  /** The daemon stops. The process goes on answering if the node has containers. */
  async leave(): Promise<void> {
    if (this.#isNeeded === false) return this.end();
    const { clock } = this.#deps;
    if (this.#starting !== undefined) await within(clock, lastHandOverMs, this.#starting);
    if (this.#successor !== undefined) await this.#handOver(this.#successor);
    await within(clock, lastHandOverMs, this.#drained);
    await this.#disconnect();
  }

  /** Closes the sockets, in the daemon and in the process. */
  async end(): Promise<void> {
    await this.#disconnect();
    await this.#endProcess();
  }

  async #disconnect(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    this.#successor?.cancel();
    this.#successor = undefined;
    if (server?.kind === 'daemon') await server.server.resolver.stop();
    else server?.connection.close();
  }

  async #endProcess(): Promise<void> {
    const { resolverProcess, clock, log } = this.#deps;
    try {
      if (resolverProcess !== undefined) await endResolverProcess(resolverProcess.files, clock);
    } catch (error) {
      log.warn("the resolver's process could not be cleaned up", { reason: explain(error) });
    }
  }

  /** Resolves to the server that has the update; undefined if its process did not take it. */
  async #update(
    nextUpdate: (updates: DirectoryUpdates) => DirectoryUpdate,
  ): Promise<Server | undefined> {
    const server = await this.#currentServer();
    const update = nextUpdate(server.updates);
    if (server.kind === 'daemon') {
      server.server.directory.apply(update);
      return server;
    }
    try {
      this.#counters = await server.connection.update(update);
      return server;
    } catch (error) {
      await this.#connectionFailed(server.connection, error);
      return undefined;
    }
  }

  async #connectionFailed(connection: ResolverConnection, error: unknown): Promise<void> {
    if (!isShoalError(error)) throw error;
    connection.close();
    if (error.code !== 'deadline_exceeded') return;
    this.#deps.log.error("the resolver's process hangs and is replaced", { reason: error.message });
    await this.end();
  }

  async #currentServer(): Promise<Server> {
    const before = this.#server;
    const isLost = before?.kind === 'process' && !before.connection.isOpen;
    if (before === undefined || isLost) this.#server = await this.#connect();
    if (isLost && this.#server === undefined) {
      this.#deps.log.warn("the resolver's process has ended and is started again");
    }
    // A namespace that has only lost its name still carries the containers' queries.
    const namespaceId = (await this.#deps.sockets.namespaceId()) ?? this.#server?.namespaceId;
    if (namespaceId === undefined) {
      throw new ShoalError('unavailable', 'the gateway network does not exist yet');
    }
    if (this.#server?.namespaceId === namespaceId) return this.#server;
    await this.end();
    this.#server = await this.#listen(namespaceId);
    return this.#server;
  }

  /** Undefined if no process answers. */
  async #connect(): Promise<Server | undefined> {
    const { resolverProcess, wake, log } = this.#deps;
    if (resolverProcess === undefined) return undefined;
    const path = resolverProcess.files.socket;
    const connection = new ResolverConnection(path, { ...this.#deps, onClose: wake });
    try {
      const { pid, build, namespaceId } = await connection.hello();
      log.info("the resolver's process answers the DNS queries of containers", { pid });
      return { kind: 'process', connection, build, namespaceId, updates: new DirectoryUpdates() };
    } catch (error) {
      await this.#connectionFailed(connection, error);
      return undefined;
    }
  }

  async #listen(namespaceId: number): Promise<Server> {
    const { udp, tcp } = await this.#deps.sockets.open(gatewayAddress, resolverPort);
    const server = new NameServer(this.#deps);
    server.resolver.continueFrom(this.#counters);
    server.resolver.serveUdp(udp);
    server.resolver.serveTcp(tcp);
    this.#counters = server.resolver.counters;
    return { kind: 'daemon', server, namespaceId, updates: new DirectoryUpdates() };
  }

  #startProcess(): void {
    const nowMs = this.#deps.clock.monotonic();
    if (!this.#lacksProcess || this.#starting !== undefined || nowMs < this.#nextStartMs) return;
    if (nowMs - this.#nextStartMs > restarts.capMs) this.#restarts.reset();
    this.#nextStartMs = nowMs + this.#restarts.nextMs();
    const program = this.#installedProgram();
    if (program !== undefined) this.#starting = this.#load(program);
  }

  /** Replaces a process of another build than the one that is installed. */
  #upgradeProcess({ connection, build }: Server & { kind: 'process' }): void {
    const nowMs = this.#deps.clock.monotonic();
    if (build === this.#installedBuild || nowMs < this.#nextUpgradeMs) return;
    this.#nextUpgradeMs = nowMs + upgradeRetryMs;
    const program = this.#installedProgram();
    if (program === undefined || program.build === build) return;
    this.#deps.log.info("the resolver's process is of another version and is replaced");
    connection.replace(program);
  }

  #installedProgram(): ResolverProgram | undefined {
    try {
      const program = this.#deps.resolverProcess?.program();
      this.#installedBuild = program?.build;
      return program;
    } catch (error) {
      this.#startFailed(error);
      return undefined;
    }
  }

  /** Runs beside `sync`, so that containers do not wait for the start of Node.js. */
  async #load(program: ResolverProgram): Promise<void> {
    try {
      const successor = await Successor.start(program, this.#deps.clock);
      if (this.#server?.kind === 'daemon') this.#successor = successor;
      else successor.cancel();
    } catch (error) {
      this.#startFailed(error);
    } finally {
      this.#starting = undefined;
      this.#deps.wake();
    }
  }

  async #handOver(successor: Successor): Promise<void> {
    const server = this.#server;
    this.#successor = undefined;
    if (server?.kind !== 'daemon') return successor.cancel();
    try {
      this.#drained = (await successor.takeOver(server.server, server.namespaceId)).drained;
      this.#server = undefined;
    } catch (error) {
      this.#startFailed(error);
    }
  }

  #startFailed(error: unknown): void {
    const message = 'containers will not resolve names while this daemon is away';
    this.#deps.log.warn(message, { reason: explain(error) });
  }
}
