/**
 * The gateway network in the kernel: one reconciler for the sandbox and the node's side, and a
 * short-lived one for each container that attaches or needs repair, so that they fail separately.
 */
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { deepEqual } from '#model/base/equal';
import type { Differences } from '#model/network/verification';
import type { NetworkDefaultsDeps } from '../defaults.ts';
import { type ExecutorDeps, NetworkExecutor } from '../executor.ts';
import {
  sandboxName,
  shortId,
  shortIdOfLink,
  shortIdOfNamespace,
  uplinkAddress,
  uplinkAddress6,
} from '../names.ts';
import type { Desired } from '../sandbox/desired.ts';
import { KernelReader } from '../sandbox/kernel-reader.ts';
import { type KernelDeps, Reconciler, removeOnce } from '../sandbox/reconciler.ts';
import type { Known } from '../sandbox/write.ts';
import type { AddressPair, DesiredGateway, Endpoint, OwnForwarding } from '../types.ts';
import { UdpFlows } from '../udp-flows.ts';
import type { StampOf } from '../verify/kernel-watch.ts';
import { gatewayParts, gatewayRemoval, ownership } from './desired.ts';
import {
  assumedEndpoint,
  type EndpointSettings,
  endpointParts,
  endpointRemoval,
  planDetach,
} from './endpoint.ts';
import { renderQueryLimit } from './rules.ts';

/**
 * How many containers a round looks into. Each takes two milliseconds, so only a full round, which
 * has no `stampOf`, looks into all.
 */
export function containersPerRound(stampOf: StampOf | undefined): number {
  return stampOf === undefined ? Number.POSITIVE_INFINITY : 16;
}

export interface GatewayOptions extends EndpointSettings {
  /** Whether the node's kernel supports IPv6 (see the probe). */
  readonly hasIpv6: boolean;
  /** Whether the kernel can delete tracked connections (see the probe). */
  readonly hasConntrack?: boolean;
  /** Call before forwarding may be turned on. */
  readonly claimForwarding?: () => Promise<OwnForwarding>;
}

export interface GatewayDeps extends ExecutorDeps, NetworkDefaultsDeps {
  readonly log: Logger;
  /** The desired state at this moment. */
  desired(): DesiredGateway;
  /** Runs work on a container, by its short id, while no attach or detach of it runs. */
  exclusive<T>(id: string, work: () => Promise<T>): Promise<T>;
  /** Called when the sandbox was removed. Sockets that are open in it must be closed. */
  onSandboxRemoved(): Promise<void>;
}

export class Gateway {
  readonly #options: GatewayOptions;
  readonly #deps: GatewayDeps;
  readonly #kernel: KernelDeps;
  readonly #reconciler: Reconciler;
  readonly #udpFlows: UdpFlows;
  #sandboxReady: Promise<void> | undefined;
  #forwarding: OwnForwarding | undefined;
  #nextContainer = 0;
  /** The stamp of the last round, if it found nothing. */
  #soundStamp: number | undefined;
  #last: { readonly desired: DesiredGateway; readonly parts: Desired } | undefined;

  constructor(options: GatewayOptions, deps: GatewayDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#kernel = { kernel: deps.kernel, executor: new NetworkExecutor(deps) };
    this.#udpFlows = new UdpFlows(deps);
    this.#reconciler = new Reconciler(
      {
        name: 'sandbox',
        ownership,
        desired: () => this.#parts(),
        written: async ({ replaced }) => {
          if (replaced.some(({ namespace }) => namespace !== undefined)) await this.#limitQueries();
          await this.#followUdpPorts();
        },
      },
      this.#kernel,
    );
  }

  /** Writes what has changed in the sandbox and on the node: routes, published ports, rules. */
  change(): Promise<void> {
    return this.#reconciler.change();
  }

  /** Call when the address blocks have changed: the next `ensureSandbox` writes their routes. */
  invalidateSandbox(): void {
    this.#sandboxReady = undefined;
  }

  /** Prepares node and sandbox for endpoints. Returns at once if that was done before. */
  async ensureSandbox(): Promise<void> {
    this.#sandboxReady ??= this.change();
    try {
      await this.#sandboxReady;
    } catch (error) {
      this.#sandboxReady = undefined;
      throw error;
    }
  }

  /** `isLeftover` says that an earlier run has made the endpoint. */
  async attach(endpoint: Endpoint, isLeftover: boolean): Promise<void> {
    await this.ensureSandbox();
    await this.#write(endpoint, assumedEndpoint(endpoint, this.#options, isLeftover));
  }

  /** Removes a complete endpoint, and the conntrack entries of `address`. */
  detach(id: string, address: AddressPair | undefined): Promise<void> {
    return this.#kernel.executor.submit(id, planDetach(id, address, this.#options));
  }

  /** Removes whatever exists of an endpoint. */
  removePartial(id: string): Promise<void> {
    const removal = endpointRemoval(id, this.#options);
    return removeOnce({ name: id, ownership }, this.#kernel, removal);
  }

  /**
   * Compares everything with the kernel once. With `stampOf`, it looks only into the containers whose
   * turn it is if nothing has happened since a sound round. Throws if the sandbox cannot be written.
   */
  async round(stampOf?: StampOf): Promise<Differences> {
    const node = stampOf?.(undefined);
    const sandbox = stampOf?.(sandboxName(this.#options.namespacePrefix));
    const stamp = node === undefined || sandbox === undefined ? undefined : Math.max(node, sandbox);
    const isQuiet = stamp !== undefined && stamp === this.#soundStamp;
    this.#soundStamp = undefined;
    await this.#claimForwarding();
    const { failure, ...faults } = await this.#reconciler.verify(stamp);
    if (failure !== undefined) throw failure;
    // List the endpoints before reading the kernel, so that later ones do not look broken.
    const { endpoints } = this.#deps.desired();
    const start = stampOf && this.#nextContainer < endpoints.length ? this.#nextContainer : 0;
    this.#nextContainer = start + containersPerRound(stampOf);
    const inTurn = new Set(endpoints.slice(start, this.#nextContainer));
    const { broken, leftovers } = await this.#findFaults(endpoints, inTurn, isQuiet);
    if (broken.length + leftovers.length === 0) this.#soundStamp = stamp;
    const remaining = faults.remaining.map(({ text }) => text);
    const repairs = await Promise.all([
      ...broken.map((endpoint) => this.#repair(endpoint, remaining)),
      ...leftovers.map((id) => this.#removeLeftover(id)),
    ]);
    const repaired = [...faults.repaired.map(({ text }) => text), ...repairs.flat()];
    if (repaired.length > 0) this.#deps.log.warn('gateway network repaired', { repaired });
    return { repaired, remaining };
  }

  /** Removes the sandbox and the node's rules. Nothing else must be called meanwhile. */
  async remove(): Promise<void> {
    this.invalidateSandbox();
    await this.#reconciler.settled();
    this.#reconciler.doubt();
    this.#reconciler.isDirty = true;
    const removal = gatewayRemoval(this.#options);
    await removeOnce({ name: 'sandbox', ownership }, this.#kernel, removal);
    await this.#deps.onSandboxRemoved();
  }

  /** Returns the same parts for an equal state: most changes of the mesh leave it as it is. */
  async #parts(): Promise<Desired> {
    if (this.#forwarding === undefined) await this.#claimForwarding();
    const desired = this.#deps.desired();
    if (this.#last === undefined || !deepEqual(this.#last.desired, desired)) {
      const forwarding = this.#forwarding;
      const settings = { ...this.#options, ...(forwarding && { forwarding }) };
      const parts = gatewayParts(desired, settings, this.#deps.onSandboxRemoved);
      this.#last = { desired, parts };
    }
    return this.#last.parts;
  }

  /** If the system has turned its own forwarding off, it must not become a router again through us. */
  async #claimForwarding(): Promise<void> {
    const forwarding = await this.#options.claimForwarding?.();
    if (deepEqual(forwarding, this.#forwarding)) return;
    this.#forwarding = forwarding;
    this.#last = undefined;
    this.#reconciler.doubt();
  }

  /**
   * Links get the tunnel's MTU, so that containers send no packet that is too large for it, or the
   * operator's if that is smaller.
   */
  #write(endpoint: Endpoint, assumed?: Known): Promise<void> {
    const fitting = this.#deps.desired().mesh?.mtuBytes ?? this.#options.mtuBytes;
    const mtuBytes = Math.min(fitting, this.#deps.defaults?.mtuBytes ?? fitting);
    const parts = endpointParts(endpoint, { ...this.#options, mtuBytes }, assumed !== undefined);
    const options = { name: shortId(endpoint.containerId), ownership };
    return new Reconciler({ ...options, desired: () => parts, assumed }, this.#kernel).change();
  }

  async #followUdpPorts(): Promise<void> {
    if (!this.#options.hasConntrack || this.#last === undefined) return;
    const { endpoints, mesh } = this.#last.desired;
    const isUdp = ({ protocol }: { readonly protocol: string }): boolean => protocol === 'udp';
    const owners = endpoints.filter(({ ports }) => ports.some(isUdp));
    await this.#udpFlows.follow(
      [
        ...owners.flatMap(({ ports }) => ports.filter(isUdp).map((port) => port.publishedPort)),
        ...(mesh?.ports.filter(isUdp).map(({ port }) => port) ?? []),
      ],
      [
        ...[uplinkAddress, uplinkAddress6],
        ...owners.flatMap(({ address: { v4, v6 } }) => (v6 === undefined ? [v4] : [v4, v6])),
      ],
    );
  }

  /** Only logs a failure: names must be resolved even if nftables lacks its module for limits. */
  async #limitQueries(): Promise<void> {
    try {
      const namespace = sandboxName(this.#options.namespacePrefix);
      const operations = [{ kind: 'write-tables', text: renderQueryLimit() }] as const;
      await this.#kernel.executor.submit('sandbox', [{ namespace, operations }]);
    } catch (error) {
      const err = explain(error);
      this.#deps.log.warn('DNS queries of containers are not limited', { err });
    }
  }

  async #findFaults(
    endpoints: readonly Endpoint[],
    inTurn: ReadonlySet<Endpoint>,
    isQuiet: boolean,
  ): Promise<{ broken: Endpoint[]; leftovers: string[] }> {
    const { kernel } = this.#deps;
    const reader = new KernelReader(kernel, ownership);
    if (isQuiet) {
      const broken: Endpoint[] = [];
      for (const endpoint of inTurn) {
        const [, inside] = endpointParts(endpoint, this.#options, false);
        if ((await reader.faults(inside)).length > 0) broken.push(endpoint);
      }
      return { broken, leftovers: [] };
    }
    const namespaces = await kernel.listNamespaces(this.#options.namespacePrefix);
    return {
      broken: await this.#findBroken(endpoints, inTurn, namespaces, reader),
      leftovers: await this.#findLeftovers(endpoints, namespaces, reader),
    };
  }

  async #findBroken(
    endpoints: readonly Endpoint[],
    inTurn: ReadonlySet<Endpoint>,
    namespaces: ReadonlySet<string>,
    reader: KernelReader,
  ): Promise<Endpoint[]> {
    const broken: Endpoint[] = [];
    for (const endpoint of endpoints) {
      const [outside, inside] = endpointParts(endpoint, this.#options, false);
      const isChosen = inTurn.has(endpoint) || !namespaces.has(inside.namespace ?? '');
      const faults = [
        ...(await reader.faults(outside)),
        ...(isChosen ? await reader.faults(inside) : []),
      ];
      if (faults.length > 0) broken.push(endpoint);
    }
    return broken;
  }

  /** Returns the short ids of links and namespaces that belong to none of the endpoints. */
  async #findLeftovers(
    endpoints: readonly Endpoint[],
    namespaces: ReadonlySet<string>,
    reader: KernelReader,
  ): Promise<string[]> {
    const { namespacePrefix: prefix } = this.#options;
    const links = (await reader.state(sandboxName(prefix)))?.links.keys() ?? [];
    const ids = new Set([
      ...[...links].flatMap((name) => shortIdOfLink(name) ?? []),
      ...[...namespaces].flatMap((name) => shortIdOfNamespace(prefix, name) ?? []),
    ]);
    for (const { containerId } of endpoints) ids.delete(shortId(containerId));
    return [...ids];
  }

  /** Adds a failure to `remaining`. */
  #repair(endpoint: Endpoint, remaining: string[]): Promise<string[]> {
    const id = shortId(endpoint.containerId);
    return this.#deps.exclusive(id, async () => {
      // Skip endpoints that changed while we read the kernel: what we saw of them is stale.
      if (!this.#deps.desired().endpoints.includes(endpoint)) return [];
      try {
        await this.#write(endpoint);
        return [`endpoint ${id}`];
      } catch (error) {
        const fields = { container: endpoint.containerId, err: explain(error) };
        this.#deps.log.error('an endpoint could not be repaired', fields);
        remaining.push(`endpoint ${id}: ${fields.err}`);
        return [];
      }
    });
  }

  #removeLeftover(id: string): Promise<string[]> {
    return this.#deps.exclusive(id, async () => {
      // The container may have been attaching while we read the kernel.
      const { endpoints } = this.#deps.desired();
      if (endpoints.some(({ containerId }) => shortId(containerId) === id)) return [];
      await this.detach(id, undefined);
      return [`leftover ${id}`];
    });
  }
}
