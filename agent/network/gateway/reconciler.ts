/**
 * Decides when the parts of the gateway network are compared and repaired: the sandbox, the nftables
 * tables and both ends of every endpoint. Removes what belongs to no container.
 */
import { isIPv4 } from 'node:net';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { RunCommand } from '../command.ts';
import type { NetworkExecutor } from '../executor.ts';
import {
  addressPair,
  containerInterface,
  containerNamespace,
  hostLink,
  hostTable,
  linkName,
  sandboxName,
  sandboxTable,
  shortId,
  shortIdOfLink,
  shortIdOfNamespace,
  uplink,
} from '../names.ts';
import { listNamespaces, listTable, parseMembers, parsePorts } from '../observe.ts';
import { KeptTables } from '../sandbox/kept-tables.ts';
import { type Ownership, observeNodeLink, observeSandbox } from '../sandbox/observe.ts';
import { comparePart } from '../sandbox/part.ts';
import { deviceOf, type SandboxState } from '../sandbox/state.ts';
import type {
  DesiredGateway,
  Endpoint,
  NetworkSettings,
  NetworkStep,
  PlanContainer,
} from '../types.ts';
import { endpointPart } from './desired.ts';
import {
  compareContainer,
  type ObservedEndpoint,
  type ObservedGateway,
  planAttach,
  planDetach,
  planRemoval,
  planSandbox,
} from './plan.ts';
import { hostTables, renderQueryLimit, sandboxTables } from './rules.ts';

/** The same in the sandbox and in a container. */
const ownership: Ownership = {
  ownsDevice: (name) =>
    ['lo', uplink, containerInterface].includes(name) || shortIdOfLink(name) !== undefined,
  ownsLoopback: true,
  rules: 'none',
};

/** Containers whose own namespace is checked per round. Each check takes two milliseconds. */
const containersPerRound = 16;

export interface ReconcilerOptions extends NetworkSettings {
  readonly hasIpv6: boolean;
  readonly netnsDirectory: string;
  /** Further steps for a container's namespace whenever its interface has been created. */
  readonly planContainer?: PlanContainer;
}

export interface ReconcilerDeps {
  readonly run: RunCommand;
  readonly executor: NetworkExecutor;
  readonly state: () => ReconcilerState;
  readonly log: Logger;
  /** Called when the sandbox was removed. Sockets that are open in it must be closed. */
  readonly onSandboxRemoved: () => Promise<void>;
}

/** The desired state at this moment. */
export interface ReconcilerState {
  readonly desired: DesiredGateway;
  /** Short container ids that a plan is changing right now. */
  readonly busy: ReadonlySet<string>;
}

interface SandboxRepair {
  /** Descriptions of the repairs. */
  readonly repaired: readonly string[];
  /** The observed state; undefined when the repair has changed links since. */
  readonly observed: ObservedGateway | undefined;
}

export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #deps: ReconcilerDeps;
  readonly #tables: readonly KeptTables[];
  /** Until the sandbox was complete once, its absence is not a fault to report. */
  #wasComplete = false;
  #sandboxReady: Promise<void> | undefined;
  #nextContainer = 0;
  #lastRepair: Promise<unknown> = Promise.resolve();

  constructor(options: ReconcilerOptions, deps: ReconcilerDeps) {
    this.#options = options;
    this.#deps = deps;
    const { netnsDirectory } = options;
    this.#tables = [
      new KeptTables(
        { namespace: undefined, netnsDirectory },
        { ...deps, desired: () => hostTables(deps.state().desired) },
      ),
      new KeptTables(
        { namespace: this.#sandbox, netnsDirectory },
        {
          ...deps,
          desired: () => sandboxTables(deps.state().desired),
          onReplaced: () => this.#limitQueries(),
        },
      ),
    ];
  }

  /**
   * Finds the endpoints of an earlier run by the sandbox's routes and the node's published ports.
   * Their container ids are short ids.
   */
  async findEndpoints(): Promise<Endpoint[]> {
    const { run } = this.#deps;
    const families = this.#options.hasIpv6 ? ['ip', 'ip6'] : ['ip'];
    const [observed, members, ...tables] = await Promise.all([
      this.#read(this.#sandbox),
      listTable(run, this.#sandboxPath, 'ip', sandboxTable),
      ...families.map((family) => listTable(run, undefined, family, hostTable)),
    ]);
    const [ports = [], ports6 = []] = tables.map(parsePorts);
    const [closed, bridged] = [parseMembers(members, 'closed'), parseMembers(members, 'bridged')];
    return [...(observed?.routes ?? [])].flatMap(([destination, nextHop]): Endpoint[] => {
      const id = shortIdOfLink(deviceOf(nextHop) ?? '');
      if (id === undefined || !isIPv4(destination)) return [];
      const pair = addressPair(destination, this.#options.hasIpv6);
      const own = [
        ...ports.filter(({ address }) => address === pair.v4),
        // Ports without a host address are in both tables: take them from the first only.
        ...ports6.filter(({ address, port }) => address === pair.v6 && port.hostIp !== undefined),
      ];
      return [
        {
          containerId: id,
          address: pair,
          ports: own.map(({ port }) => port),
          isInternal: closed.has(destination),
          isBridged: bridged.has(destination),
          pid: undefined,
        },
      ];
    });
  }

  /** Call when the desired sandbox has changed: the next `ensureSandbox` checks the kernel. */
  invalidateSandbox(): void {
    this.#sandboxReady = undefined;
  }

  /** Writes what has changed in the tables: published ports, members of sets, rules. */
  async writeTables(): Promise<void> {
    await Promise.all(this.#tables.map((tables) => tables.write()));
  }

  /** Prepares node and sandbox for endpoints. Returns at once if that was done before. */
  async ensureSandbox(): Promise<void> {
    this.#sandboxReady ??= this.#repairSandbox().then(() => undefined);
    try {
      await this.#sandboxReady;
    } catch (error) {
      this.#sandboxReady = undefined;
      throw error;
    }
  }

  /** Reads which parts of the endpoint exist. */
  async observeEndpoint(containerId: string): Promise<ObservedEndpoint> {
    const namespaces = await this.#namespaces();
    const name = containerNamespace(this.#options.namespacePrefix, containerId);
    const sandbox = await this.#read(this.#sandbox);
    const hasLink = sandbox?.links.has(linkName(containerId)) === true;
    return { hasNamespace: namespaces.has(name), hasLink };
  }

  /** Compares everything with the kernel once. Resolves to descriptions of the repairs. */
  async round(): Promise<string[]> {
    const { state } = this.#deps;
    const before = new Map(state().desired.endpoints.map((each) => [each.containerId, each]));
    const { repaired: ofSandbox, observed: seen } = await this.#repairSandbox();
    const observed = seen ?? (await this.#observe());
    const repaired = [...ofSandbox];
    const now = state();
    // Skip endpoints that changed while we read the kernel: what we saw of them is stale.
    const settled = now.desired.endpoints.filter(
      (each) => before.get(each.containerId) === each && !now.busy.has(shortId(each.containerId)),
    );
    repaired.push(...(await this.#repairEndpoints(settled, observed, now.desired)));
    repaired.push(...(await this.#removeLeftovers(before, state(), observed)));
    repaired.push(...(await this.#repairContainerSides(settled)));
    if (repaired.length > 0) this.#deps.log.warn('gateway network repaired', { repaired });
    return repaired;
  }

  /** Removes the sandbox and the node's rules. `ensureSandbox` must not be called meanwhile. */
  async remove(): Promise<void> {
    this.invalidateSandbox();
    this.#wasComplete = false;
    for (const tables of this.#tables) tables.forget();
    const observed = await this.#observe();
    await this.#deps.executor.submit(
      'sandbox',
      planRemoval(this.#options, this.#options, observed),
    );
    await this.#deps.onSandboxRemoved();
  }

  get #sandboxPath(): string {
    return `${this.#options.netnsDirectory}/${this.#sandbox}`;
  }

  get #sandbox(): string {
    return sandboxName(this.#options.namespacePrefix);
  }

  /** Repairs run one by one: two plans from the same observed state would create a link twice. */
  #repairSandbox(): Promise<SandboxRepair> {
    const work = (): Promise<SandboxRepair> => this.#repairSandboxNow();
    const current = this.#lastRepair.then(work, work);
    this.#lastRepair = current;
    return current;
  }

  async #repairSandboxNow(): Promise<SandboxRepair> {
    const repaired: string[] = [];
    const observed = await this.#observe();
    const steps = planSandbox(this.#deps.state().desired, observed, this.#options);
    if (steps.length > 0) {
      if (observed.sandbox === undefined) await this.#deps.onSandboxRemoved();
      await this.#deps.executor.submit('sandbox', steps);
      if (this.#wasComplete || observed.sandbox !== undefined) repaired.push('sandbox');
    }
    const faults = await Promise.all(this.#tables.map((tables) => tables.repair()));
    if (faults.includes('rules')) repaired.push('packet rules');
    if (faults.includes('elements')) repaired.push('published ports');
    this.#wasComplete = true;
    return { repaired, observed: steps.length === 0 ? observed : undefined };
  }

  /** Only logs a failure: names must be resolved even if nftables lacks its module for limits. */
  async #limitQueries(): Promise<void> {
    try {
      const step = { kind: 'nft', namespace: this.#sandbox, text: renderQueryLimit() } as const;
      await this.#deps.executor.submit('sandbox', [step]);
    } catch (error) {
      const err = explain(error);
      this.#deps.log.warn('DNS queries of containers are not limited', { err });
    }
  }

  async #repairEndpoints(
    endpoints: readonly Endpoint[],
    observed: ObservedGateway,
    { mesh }: DesiredGateway,
  ): Promise<string[]> {
    const { namespacePrefix, mtuBytes } = this.#options;
    const settings = { namespacePrefix, mtuBytes: mesh?.mtuBytes ?? mtuBytes };
    const { sandbox, namespaces } = observed;
    if (sandbox === undefined) return [];
    const broken = endpoints.filter(
      (endpoint) => comparePart(endpointPart(endpoint, settings), sandbox).faults.length > 0,
    );
    return this.#repairEach(broken, (endpoint) => {
      const id = endpoint.containerId;
      const name = containerNamespace(this.#options.namespacePrefix, id);
      const observed = {
        hasNamespace: namespaces.has(name),
        hasLink: sandbox.links.has(linkName(id)),
      };
      return [...planAttach(endpoint, settings, observed), ...this.#planContainer(id)];
    });
  }

  async #repairContainerSides(endpoints: readonly Endpoint[]): Promise<string[]> {
    const start = this.#nextContainer < endpoints.length ? this.#nextContainer : 0;
    const chosen = endpoints.slice(start, start + containersPerRound);
    this.#nextContainer = start + chosen.length;
    const repairs = new Map<Endpoint, readonly NetworkStep[]>();
    for (const endpoint of chosen) {
      const name = containerNamespace(this.#options.namespacePrefix, endpoint.containerId);
      const inside = await this.#read(name);
      if (inside === undefined) continue;
      const { steps } = compareContainer(endpoint, this.#options, inside);
      if (steps.length > 0) repairs.set(endpoint, steps);
    }
    return this.#repairEach([...repairs.keys()], (endpoint) => [
      ...(repairs.get(endpoint) ?? []),
      ...this.#planContainer(endpoint.containerId),
    ]);
  }

  #planContainer(containerId: string): readonly NetworkStep[] {
    const { namespacePrefix, planContainer } = this.#options;
    const namespace = containerNamespace(namespacePrefix, containerId);
    return planContainer?.(namespace, containerInterface) ?? [];
  }

  async #repairEach(
    endpoints: readonly Endpoint[],
    plan: (endpoint: Endpoint) => NetworkStep[],
  ): Promise<string[]> {
    const repaired = await Promise.all(
      endpoints.map(async (endpoint) => {
        const id = shortId(endpoint.containerId);
        try {
          await this.#deps.executor.submit(id, plan(endpoint));
          return [`endpoint ${id}`];
        } catch (error) {
          this.#deps.log.error('an endpoint could not be repaired', {
            container: endpoint.containerId,
            err: explain(error),
          });
          return [];
        }
      }),
    );
    return repaired.flat();
  }

  async #removeLeftovers(
    before: ReadonlyMap<string, Endpoint>,
    now: ReconcilerState,
    observed: ObservedGateway,
  ): Promise<string[]> {
    const known = new Set(
      [...before.keys(), ...now.desired.endpoints.map(({ containerId }) => containerId)].map(
        shortId,
      ),
    );
    const isLeftover = (id: string): boolean => !known.has(id) && !now.busy.has(id);
    const links = new Set(idsOf(observed.sandbox?.links.keys() ?? [], shortIdOfLink));
    const prefix = this.#options.namespacePrefix;
    const spaces = new Set(idsOf(observed.namespaces, (name) => shortIdOfNamespace(prefix, name)));
    const leftovers = [...new Set([...links, ...spaces])].filter(isLeftover);
    await Promise.all(
      leftovers.map((id) => {
        const existing = { hasLink: links.has(id), hasNamespace: spaces.has(id) };
        const steps = planDetach(id, undefined, this.#options, existing);
        return this.#deps.executor.submit(id, steps);
      }),
    );
    return leftovers.map((id) => `leftover ${id}`);
  }

  async #observe(): Promise<ObservedGateway> {
    const namespaces = await this.#namespaces();
    const [host, sandbox] = await Promise.all([
      observeNodeLink(this.#deps.run, hostLink),
      namespaces.has(this.#sandbox) ? this.#read(this.#sandbox) : undefined,
    ]);
    return { namespaces, host, sandbox };
  }

  #read(namespace: string): Promise<SandboxState | undefined> {
    return observeSandbox(this.#deps.run, namespace, ownership);
  }

  #namespaces(): Promise<ReadonlySet<string>> {
    return listNamespaces(this.#options.netnsDirectory, this.#options.namespacePrefix);
  }
}

function idsOf(namesOf: Iterable<string>, parse: (name: string) => string | undefined): string[] {
  return [...namesOf].flatMap((name) => parse(name) ?? []);
}
