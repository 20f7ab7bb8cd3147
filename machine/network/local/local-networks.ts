/**
 * Networks of standalone containers on a node outside a swarm: addresses, names, published ports
 * and outgoing traffic. When the node joins a swarm, the agent takes over the state in the kernel;
 * when the node leaves, this class takes it back.
 */
import { join } from 'node:path';
import { containerIdOf } from '#agent/task/executor/container-request';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { defaultTunnelPort } from '#proto/model/mesh/tunnel-ports';
import type { Standalone } from '../../containers/standalone/standalone.ts';
import type { Runtime } from '../../runtime/types.ts';
import type { StartDetached, WatchCommand } from '../command.ts';
import { ContainerNetworks } from '../container-networks.ts';
import type { ReadProcNet } from '../listeners.ts';
import { openProbe } from '../mesh/probe-socket.ts';
import { sandboxName } from '../names.ts';
import { listNamespaces } from '../observe.ts';
import { NodeProbe } from '../probe/node-probe.ts';
import type { ProbeReport } from '../probe/probe.ts';
import { NodeResolver } from '../resolver/node-resolver.ts';
import type { ResolverProcessSettings } from '../resolver/process/placement.ts';
import { planDns } from '../resolver/render-dns.ts';
import { noTables } from '../table-source.ts';
import { wireguardLink } from '../wireguard/numbers.ts';
import { type ContainerStatus, networkStatus } from './container-status.ts';
import { ensureLocalBlock, type SavedBlockDeps } from './saved-block.ts';

/** Nothing here goes through a tunnel. */
const ethernetMtuBytes = 1_500;
/** Leftovers are removed once after the start. A failed attempt is repeated much sooner. */
const tidyPeriodMs = 3_600_000;

export interface LocalNetworksOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  /** The directory of `ip netns`: `/run/netns`. */
  readonly netnsDirectory: string;
  readonly namespacePrefix: string;
}

export interface LocalNetworksDeps extends SavedBlockDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly runtime: Runtime;
  readonly standalone: Pick<Standalone, 'online' | 'offline' | 'presence'>;
  readonly startDetached: StartDetached;
  readonly watchCommand?: WatchCommand;
  readonly readProcNet: ReadProcNet;
  readonly resolverProcess?: ResolverProcessSettings;
}

interface Parts {
  readonly networks: ContainerNetworks;
  readonly names: NodeResolver;
  readonly tidying: ReconcileLoop;
  readonly probe: NodeProbe;
}

export class LocalNetworks {
  readonly #options: LocalNetworksOptions;
  readonly #deps: LocalNetworksDeps;
  /** Serializes starting and closing the networks. */
  readonly #mutex = new KeyedMutex();
  #isOpen = false;
  #parts: Parts | undefined;
  /** Why the node has no networks; empty if it has them or needs none. */
  #problem = '';
  #onKernelChange: () => void = () => undefined;

  constructor(options: LocalNetworksOptions, deps: LocalNetworksDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Call when the node is not in a swarm. The first container starts the networks, so that a node
   * about to join a swarm does not wait for them. Idempotent.
   */
  async open(): Promise<void> {
    this.#isOpen = true;
    try {
      // Containers may still run, and the rules of ended ones must be removed.
      if (await this.#hasLeftovers()) await this.#requireParts();
    } catch (error) {
      // `docker info` shows the reason, and the next start of a container fails with it.
      if (!isShoalError(error)) throw error;
    }
    if (this.#isOpen) this.#deps.standalone.online(this.#nodeNetworking());
  }

  /** Call before an agent takes over the networks. Running containers keep theirs. Idempotent. */
  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#deps.standalone.offline();
    await this.#mutex.run('', async () => {
      const parts = this.#parts;
      this.#parts = undefined;
      this.#problem = '';
      await parts?.probe.stop();
      await parts?.tidying.stop();
      await parts?.names.stop();
      await parts?.networks.stop();
    });
  }

  #nodeNetworking(): Parameters<Standalone['online']>[0] {
    return {
      isMember: false,
      network: {
        attach: async (id, place) => (await this.#requireParts()).networks.attach(id, place),
        publish: async (...requested) =>
          (await this.#requireParts()).networks.publish(...requested),
        // Without networks there is nothing to detach.
        detach: async (id) => this.#parts?.networks.detach(id),
        setReach: async (id, reach) => this.#parts?.networks.setReach(id, reach),
        started: (id, pid) => this.#parts?.networks.started(id, pid),
        find: (id) => this.#parts?.networks.find(id),
        has: (id) => this.#parts?.networks.has(id) === true,
        isConnected: () => false,
        onKernelChange: (listener) => {
          this.#onKernelChange = listener;
        },
      },
      attach: ({ target }) => {
        // Docker's text, followed by the reason.
        const message = `network ${target} not found: this node is not in a swarm`;
        return Promise.reject(new ShoalError('not_found', message));
      },
      detach: () => Promise.resolve(),
      tasks: () => [],
    };
  }

  /**
   * Returns the networks, starting them first if necessary. Throws `unavailable` if the node's
   * kernel does not support them, or while the node joins a swarm.
   */
  #requireParts(): Promise<Parts> {
    return this.#mutex.run('', async () => {
      if (!this.#isOpen) throw new ShoalError('unavailable', 'this node is joining a swarm: wait');
      try {
        this.#parts ??= await this.#start();
        this.#problem = '';
        return this.#parts;
      } catch (error) {
        if (!isShoalError(error)) throw error;
        const problem = `Containers have no networks on this node: ${error.message}`;
        // Running containers cause a new attempt every few seconds.
        if (problem !== this.#problem) {
          this.#deps.log.error('the networks of this node could not be created', {
            reason: explain(error),
          });
        }
        this.#problem = problem;
        throw error;
      }
    });
  }

  async #hasLeftovers(): Promise<boolean> {
    const { netnsDirectory, namespacePrefix } = this.#options;
    const names = await listNamespaces(netnsDirectory, namespacePrefix);
    return names.has(sandboxName(namespacePrefix));
  }

  /** What this node's kernel lacks, for `docker info`. */
  get warnings(): readonly string[] {
    return this.#problem === '' ? (this.#parts?.probe.warnings ?? []) : [this.#problem];
  }

  /** Undefined for a container that is not on these networks. */
  networkStatus(containerId: string): ContainerStatus['network'] {
    const attachment = this.#parts?.networks.find(containerId);
    return attachment && networkStatus(attachment);
  }

  async #start(): Promise<Parts> {
    const probe = new NodeProbe(this.#options, this.#deps);
    const report = await probe.start();
    // Not a warning: features that only a swarm needs are reported once the node is in one.
    for (const warning of report.warnings) this.#deps.log.info(warning);
    const networks = this.#makeNetworks(report);
    networks.onKernelChange(() => this.#onKernelChange());
    await networks.start().catch(async (error: unknown) => {
      await probe.stop();
      throw error;
    });
    const names = this.#makeNames(networks);
    names.start();
    const tidying = new ReconcileLoop({
      ...this.#deps,
      round: () => this.#removeLeftovers(networks),
    });
    tidying.start();
    return { networks, names, tidying, probe };
  }

  #makeNetworks(probe: ProbeReport): ContainerNetworks {
    const mtuBytes = Math.max(ethernetMtuBytes, this.#deps.defaults?.mtuBytes ?? 0);
    return new ContainerNetworks(
      {
        ...this.#options,
        ...probe,
        chooseLocalBlock: () => ensureLocalBlock(this.#options.dataRoot, this.#deps),
        nodeId: 'local',
        mtuBytes,
        tunnelPort: defaultTunnelPort,
        planContainer: planDns,
        encryption: {
          mode: { kind: 'none', reason: 'this node is not in a swarm' },
          key: undefined,
          link: wireguardLink,
          underlayMtuBytes: mtuBytes,
          pidFile: join(this.#options.execRoot, 'wireguard.pid'),
        },
      },
      { ...this.#deps, run: this.#deps.runCommand, tables: noTables, openProbe },
    );
  }

  #makeNames(networks: ContainerNetworks): NodeResolver {
    return new NodeResolver(
      {},
      {
        ...this.#deps,
        networks: networks.forResolver,
        tasks: () => [],
        containerIdOf,
        tables: noTables,
      },
    );
  }

  /** Removes endpoints of containers that are gone, as soon as the runtime answers. */
  async #removeLeftovers(networks: ContainerNetworks): Promise<number> {
    const { runtime, standalone, clock } = this.#deps;
    const containers = await runtime.containers.list();
    const alive = containers.filter(({ state }) => state !== 'exited').map(({ id }) => id);
    await networks.retain([...alive, ...standalone.presence.idsOutsideSwarm()]);
    return clock.now() + tidyPeriodMs;
  }
}
