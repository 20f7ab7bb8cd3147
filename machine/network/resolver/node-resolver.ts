/**
 * Keeps the node's resolver running and up to date: it sends every change of the containers and of
 * their networks' tables.
 */
import { within } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Task } from '#proto/gen/swarm';
import type { NetworkDefaultsDeps } from '../defaults.ts';
import type { NetworkTablesView } from '../table-source.ts';
import { type ClientAttachment, clientsOf, type NodeClients } from './directory/clients.ts';
import type { NameServerDeps } from './directory/name-server.ts';
import type { Placement, PlaceResolver } from './process/placement.ts';
import type { GatewaySockets } from './sockets/gateway-sockets.ts';
import type { ResolverCounters } from './types.ts';

/** How often to try to listen. The gateway network exists soon after the node has joined. */
const retryPeriodMs = 500;
/** How often to check that the resolver answers, and listens in the right namespace. */
export const checkPeriodMs = 15_000;
/** After this time a container starts even if the resolver does not know it yet. */
const updateWaitMs = 2_000;

/** The node's networks as the resolver sees them. */
export interface ResolverNetworks {
  readonly sockets: Pick<GatewaySockets, 'open' | 'namespaceId' | 'onNamespaceRemoved'>;
  /** Includes containers of an earlier run, which ask for names before they are attached again. */
  attachments(): readonly ClientAttachment[];
  /** Sets the function that is awaited after a container got or lost a network. */
  onChange(listener: () => Promise<void>): void;
}

export interface NodeResolverDeps extends NameServerDeps, NetworkDefaultsDeps {
  readonly placeResolver: PlaceResolver;
  readonly networks: ResolverNetworks;
  readonly tasks: () => readonly Task[];
  readonly containerIdOf: (taskId: string) => string;
  readonly tables: Pick<NetworkTablesView, 'table' | 'onChange'>;
}

export class NodeResolver {
  readonly #deps: NodeResolverDeps;
  readonly #placement: Placement;
  readonly #turns = new Limiter(1);
  readonly #loop: ReconcileLoop;
  /** Undefined after a change of the containers. */
  #clients: NodeClients | undefined;
  /** Resolves when the next round has ended. */
  #nextRound: PromiseWithResolvers<void> | undefined;
  #stopWatching: (() => void) | undefined;
  #hasFailed = false;

  constructor(deps: NodeResolverDeps) {
    this.#deps = deps;
    const { sockets } = deps.networks;
    const wake = (): void => this.#loop.wake();
    this.#placement = deps.placeResolver({ ...deps, sockets, wake });
    this.#loop = new ReconcileLoop({ ...deps, timing: 'rough', round: () => this.#round() });
    deps.networks.onChange(() => this.#containersChanged());
    sockets.onNamespaceRemoved(async () => {
      await this.#turns.run(() => this.#placement.end());
      wake();
    });
  }

  /** The counters as of the last round, which is at most `checkPeriodMs` ago. */
  get counters(): Readonly<ResolverCounters> {
    return this.#placement.counters;
  }

  /** Starts to listen as soon as the gateway network exists. */
  start(): void {
    this.#stopWatching = this.#deps.tables.onChange(() => this.#loop.wake());
    this.#loop.start();
  }

  /** If the node has containers, the resolver's process goes on answering them. */
  async stop(): Promise<void> {
    this.#stopWatching?.();
    this.#stopWatching = undefined;
    await this.#loop.stop();
    this.#nextRound?.resolve();
    await this.#turns.run(() => this.#placement.leave());
  }

  /** Resolves when the resolver knows the change: a container may ask as soon as it has started. */
  async #containersChanged(): Promise<void> {
    this.#clients = undefined;
    if (this.#stopWatching === undefined) return;
    this.#nextRound ??= Promise.withResolvers();
    this.#loop.wake();
    await within(this.#deps.clock, updateWaitMs, this.#nextRound.promise);
  }

  async #round(): Promise<number> {
    const { clock, log } = this.#deps;
    const round = this.#nextRound;
    this.#nextRound = undefined;
    try {
      await this.#turns.run(() => this.#sync());
      this.#hasFailed = false;
      return clock.now() + Math.min(checkPeriodMs, this.#placement.startInMs);
    } catch (error) {
      if (!isShoalError(error, 'unavailable')) throw error;
      // Log it once: every attempt fails until the node has its address block.
      if (!this.#hasFailed)
        log.info('containers cannot resolve names yet', { reason: explain(error) });
      this.#hasFailed = true;
      return clock.now() + retryPeriodMs;
    } finally {
      round?.resolve();
    }
  }

  #sync(): Promise<void> {
    const { networks, tasks, containerIdOf, tables, defaults } = this.#deps;
    // Nothing announces the task of a container that an earlier run left, so look for it each time.
    const isKnown = this.#clients?.clients.size === this.#clients?.addresses.length;
    const known = isKnown ? this.#clients : undefined;
    const clients =
      known ?? clientsOf(networks.attachments(), tasks(), containerIdOf, defaults?.dns);
    this.#clients = clients;
    const hasContainers = clients.addresses.length > 0;
    return this.#placement.sync(hasContainers, (updates) => updates.next(clients, tables));
  }
}
