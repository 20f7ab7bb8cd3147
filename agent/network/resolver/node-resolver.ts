/**
 * Runs the resolver in the agent: starts it as soon as the node has the address that containers
 * send queries to, and finds the container behind each client address.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { deferred } from '#lib/signal';
import type { Task } from '#proto/gen/swarm';
import { isNodeLocal } from '#proto/model/network';
import { isActive } from '#proto/model/task-state';
import type { ContainerNetworking } from '../attachment/container-networking.ts';
import { gatewayAddress, shortId } from '../names.ts';
import type { ResolvConf } from './resolv-conf.ts';
import { Resolver, type ResolverOptions } from './resolver.ts';
import type { GatewaySockets } from './sockets/gateway-sockets.ts';
import type { DnsClient, ResolverCounters, TablesView } from './types.ts';

/** How often to try to listen. The gateway network exists soon after the node has joined. */
const retryPeriodMs = 500;
/** How often to check that it still listens in the right namespace. */
const idlePeriodMs = 30_000;
/** The index may be this old: far less than the time that an address rests before its next use. */
const indexAgeMaxMs = 1_000;

/** A container on the gateway network. */
export interface ClientAttachment {
  /** Only the short id for a container of an earlier run that is not attached again yet. */
  readonly containerId: string;
  readonly address: { readonly v4: string };
  /** For a standalone container, whose `taskId` is empty: its DNS servers and local names. */
  readonly networking?:
    | Pick<ContainerNetworking, 'taskId' | 'nameservers' | 'localNames'>
    | undefined;
}

export interface NodeResolverDeps {
  readonly sockets: Pick<GatewaySockets, 'open' | 'isCurrent' | 'onNamespaceRemoved'>;
  readonly attachments: () => readonly ClientAttachment[];
  /** Changes whenever the attachments change. */
  readonly attachmentsVersion: () => number;
  readonly tasks: () => readonly Task[];
  readonly containerIdOf: (taskId: string) => string;
  /** The current content of the node's own resolv.conf. */
  readonly nodeResolvConf: () => ResolvConf;
  readonly tables: TablesView;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/**
 * The task as a client of the resolver. Its networks are in the order of the spec, without the
 * gateway network and the node's predefined networks, which have no names. Its servers are those of
 * the spec or the node's own, even if only the node can reach them.
 */
export function clientOfTask(task: Task, node: ResolvConf): DnsClient {
  const container = task.spec?.container;
  const nameservers = container?.dnsConfig?.nameservers ?? [];
  const hostname = container?.hostname ?? '';
  return {
    taskId: task.id,
    networkIds: task.networks.flatMap(({ network }) =>
      network === undefined || network.spec?.ingress === true || isNodeLocal(network)
        ? []
        : [network.id],
    ),
    // Hostnames with placeholders are in the network tables, expanded.
    aliases: hostname === '' || hostname.includes('{{') ? [] : [hostname],
    upstreams: nameservers.length > 0 ? nameservers : node.nameservers,
  };
}

/** A standalone container as a client of the resolver. `connectedTo` finds its networks. */
export function clientWithoutTask(nameservers: readonly string[], node: ResolvConf): DnsClient {
  const upstreams = nameservers.length > 0 ? nameservers : node.nameservers;
  return { taskId: '', networkIds: [], aliases: [], upstreams };
}

/** Networks that the container was connected to beside those of its own task. */
function connectedTo(tasks: readonly Task[], containerId: string): string[] {
  return tasks
    .filter(({ spec, desiredState }) => {
      const connected = spec?.attachment?.containerId ?? '';
      return shortId(connected) === shortId(containerId) && isActive(desiredState);
    })
    .flatMap(({ networks }) => networks.flatMap(({ network }) => network?.id ?? []));
}

export class NodeResolver {
  readonly #deps: NodeResolverDeps;
  readonly #resolver: Resolver;
  readonly #listenLoop: ReconcileLoop;
  /** By address on the gateway network. */
  #clients: ReadonlyMap<string, DnsClient> = new Map();
  #indexedAtMs = Number.NEGATIVE_INFINITY;
  #indexedVersion = -1;
  readonly #ready = deferred<void>();
  #hasFailed = false;
  #lastResolvConf: ResolvConf = { nameservers: [], search: [], options: [] };
  #isResolvConfMissing = false;

  constructor(options: ResolverOptions, deps: NodeResolverDeps) {
    this.#deps = deps;
    const lookupContainer = (address: string): DnsClient | undefined => this.find(address);
    const { open } = deps.sockets;
    this.#resolver = new Resolver(
      { address: gatewayAddress, ...options },
      { ...deps, lookupContainer, open },
    );
    this.#listenLoop = new ReconcileLoop({ ...deps, round: () => this.#listen() });
    deps.sockets.onNamespaceRemoved(async () => {
      await this.#resolver.stop();
      this.#listenLoop.wake();
    });
  }

  get counters(): Readonly<ResolverCounters> {
    return this.#resolver.counters;
  }

  /** Starts to listen as soon as the node has the address. */
  start(): void {
    this.#listenLoop.start();
  }

  /** Resolves when the resolver has started. Tries at once instead of at the next attempt. */
  waitUntilReady(): Promise<void> {
    this.#listenLoop.wake();
    return this.#ready.promise;
  }

  async stop(): Promise<void> {
    await this.#listenLoop.stop();
    await this.#resolver.stop();
  }

  /** The container with this address, if there is one. */
  find(address: string): DnsClient | undefined {
    const age = this.#deps.clock.monotonic() - this.#indexedAtMs;
    // A container may send queries as soon as it starts, just after it got its last network.
    const isOld = age > indexAgeMaxMs || this.#indexedVersion !== this.#deps.attachmentsVersion();
    if (isOld || !this.#clients.has(address)) this.#buildIndex();
    return this.#clients.get(address);
  }

  #buildIndex(): void {
    const { attachments, tasks, containerIdOf, clock } = this.#deps;
    const version = this.#deps.attachmentsVersion();
    const node = this.#nodeResolvConf();
    const all = tasks();
    const byContainer = new Map(all.map((task) => [shortId(containerIdOf(task.id)), task]));
    const entries = attachments().flatMap(({ containerId, address, networking }) => {
      const task = byContainer.get(shortId(containerId));
      if (task === undefined && networking?.taskId !== '') return [];
      const client =
        task === undefined
          ? clientWithoutTask(networking?.nameservers ?? [], node)
          : clientOfTask(task, node);
      const networkIds = [...client.networkIds, ...connectedTo(all, containerId)];
      const localNames = networking?.localNames;
      const now: DnsClient = { ...client, networkIds, ...(localNames && { localNames }) };
      // Keep the same object if possible: it is the key of the cached answers.
      const before = this.#clients.get(address.v4);
      return [[address.v4, before && isDeepStrictEqual(before, now) ? before : now] as const];
    });
    this.#clients = new Map(entries);
    this.#indexedAtMs = clock.monotonic();
    this.#indexedVersion = version;
  }

  /** Uses the last content while the file is missing, as when the node's own resolver starts. */
  #nodeResolvConf(): ResolvConf {
    try {
      this.#lastResolvConf = this.#deps.nodeResolvConf();
      this.#isResolvConfMissing = false;
    } catch (error) {
      if (!this.#isResolvConfMissing) {
        const err = explain(error);
        this.#deps.log.warn('cannot read the DNS servers of the node', { err });
      }
      this.#isResolvConfMissing = true;
    }
    return this.#lastResolvConf;
  }

  async #listen(): Promise<number> {
    const { clock, log, sockets } = this.#deps;
    try {
      if (!(await sockets.isCurrent())) await this.#resolver.stop();
      await this.#resolver.start();
      this.#ready.resolve();
      this.#hasFailed = false;
      return clock.now() + idlePeriodMs;
    } catch (error) {
      if (!isShoalError(error, 'unavailable')) throw error;
      // Log it once: every attempt fails until the node has its address block.
      if (!this.#hasFailed)
        log.info('containers cannot resolve names yet', { reason: explain(error) });
      this.#hasFailed = true;
      return clock.now() + retryPeriodMs;
    }
  }
}
