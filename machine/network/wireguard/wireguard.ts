/**
 * Manages the node's part of the WireGuard mesh, which carries the tunnels of encrypted networks and
 * those that cross public addresses. It exists while the tables name such a tunnel for this node or
 * its edge, and is repaired when it breaks.
 */
import type { Timer } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { closedPaths, type Lack } from '#model/reasons/lacks';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import { encryptedHostOf } from '../edge/peers.ts';
import type { Operation } from '../kernel/operations.ts';
import type { OpenProbe } from '../mesh/prober.ts';
import { ownNode } from '../overlay/desired.ts';
import type { RepairSchedule, ScheduledRepair } from '../repair-schedule.ts';
import { EndpointGroups } from '../rows/groups.ts';
import type { Desired, Device } from '../sandbox/desired.ts';
import { isSameList } from '../sandbox/nft-table.ts';
import { observeNodeLink } from '../sandbox/observe.ts';
import { describeVerification, type KernelDeps, Reconciler } from '../sandbox/reconciler.ts';
import type { NetworkTablesView } from '../table-source.ts';
import { configureLink } from './configure.ts';
import {
  type DesiredWireguard,
  desiredWireguard,
  encryptedPeers,
  renderConfig,
  type WireguardPeer,
  wireguardPart,
  wireguardRules,
} from './desired.ts';
import type { WireguardKey } from './key.ts';
import { edgeRouteTable, wireguardNumberMax, wireguardTable } from './numbers.ts';
import type { WireguardMode } from './probe.ts';
import { WireguardProgram, type WireguardProgramDeps } from './program.ts';
import { type ProviderAddressesDeps, requireUnusedAddresses } from './provider-addresses.ts';
import { describeDevice, meshAddressIn, newPeers, observeDevice } from './state.ts';
import { describeTakenPort } from './taken-port.ts';
import { asEncrypted, silentAmong } from './trial.ts';

/** How often to check `wireguard-go`: without it, all encrypted networks of the node are down. */
const programPeriodMs = 2_000;
/** Public keys to remember: more than there can be peers. The oldest are forgotten first. */
const holdersMax = 2 * wireguardNumberMax;
/** A handshake needs one datagram, which leaves at once. Its socket is closed after this time. */
const handshakeMs = 1_000;
/**
 * Two nodes that begin a handshake with each other at the same moment both fail, and WireGuard tries
 * again only after 5 s. So the node with the higher address leaves the first try to the other one.
 * Its own try is needed all the same: the first one is lost if this node was not configured yet.
 */
const secondHandshakeDelayMs = 500;
/** Long enough for all nodes to probe this one, and for the change that follows a good trial. */
const trialMs = 60_000;

export interface WireguardOptions {
  readonly mode: WireguardMode;
  /** Undefined when the node cannot encrypt. */
  readonly key: WireguardKey | undefined;
  readonly link: string;
  /** MTU of the link that carries the tunnels. */
  readonly underlayMtuBytes: number;
  /** Holds the pid of `wireguard-go`, where the kernel cannot encrypt. */
  readonly pidFile: string;
}

export interface NodeWireguardDeps extends WireguardProgramDeps, KernelDeps, ProviderAddressesDeps {
  readonly repairs: RepairSchedule;
  readonly tables: NetworkTablesView;
  readonly openProbe: OpenProbe;
  /** Asks for a `change`, although the tables are the same. */
  wake(): void;
}

export class NodeWireguard {
  readonly #options: WireguardOptions;
  readonly #nodeId: string;
  readonly #deps: NodeWireguardDeps;
  readonly #program: WireguardProgram;
  readonly #reconciler: Reconciler;
  readonly #edgeHosts = new EndpointGroups(encryptedHostOf);
  /** Most changes of the tables concern endpoints, and leave the peers as they are. */
  #derived:
    | { readonly inputs: readonly unknown[]; readonly desired: DesiredWireguard | undefined }
    | undefined;
  readonly #itemsByState = new WeakMap<DesiredWireguard, Desired>();
  #programCheck: ScheduledRepair | undefined;
  /** The desired state of the running write. */
  #writing: DesiredWireguard | undefined;
  /** Peers that need a handshake once their routes exist. */
  readonly #newPeers: WireguardPeer[] = [];
  #isUp = false;
  /** Set while the mesh also has the public paths that the swarm does not encrypt yet. */
  #trial: Timer | undefined;
  /** From a public key to its first holder's mesh address; undefined until read from the kernel. */
  #holders: Map<string, string> | undefined;
  /**
   * Whether an unneeded interface may be removed. Not before `retain`: containers of an earlier run
   * may need it although their tables were lost.
   */
  #mayRemove = false;
  #isCleared = false;
  /** Why the last change failed; empty if it did not. */
  #failure = '';
  /** The desired state of the last successful write. */
  applied: DesiredWireguard | undefined;

  constructor(nodeId: string, options: WireguardOptions, deps: NodeWireguardDeps) {
    this.#nodeId = nodeId;
    this.#options = options;
    this.#deps = deps;
    this.#program = new WireguardProgram(options, deps);
    const ownsDevice = (name: string): boolean => name === options.link;
    this.#reconciler = new Reconciler(
      {
        name: 'wireguard',
        ownership: { ownsDevice, ownsLoopback: false, rules: 'sources', ruleTable: edgeRouteTable },
        desired: () => this.#items(),
        written: () => this.#written(),
      },
      deps,
    );
  }

  /** Starts to monitor `wireguard-go`, where it is used. */
  start(): void {
    if (this.#options.mode.kind !== 'program') return;
    // Without an encrypted network there is nothing to check; the first one wakes the check.
    const periodMs = (): number => (this.#isUp ? programPeriodMs : Number.POSITIVE_INFINITY);
    this.#programCheck = this.#deps.repairs.add({ run: () => this.#checkProgram(), periodMs });
  }

  async stop(): Promise<void> {
    this.#trial?.cancel();
    await this.#programCheck?.remove();
    await this.#reconciler.settled();
  }

  /** Why the node cannot encrypt, as the rest of a sentence about it; empty if it can. */
  get problem(): string {
    const { mode } = this.#options;
    if (mode.kind === 'none') return `has no WireGuard: ${mode.reason}`;
    return this.#failure === '' ? '' : `could not set up WireGuard: ${this.#failure}`;
  }

  /** Says so if the node's public paths are closed, because it cannot encrypt them. */
  get warnings(): readonly Lack[] {
    const { problem } = this;
    const gateway = this.#deps.tables.tables().find((table) => table.gateway);
    return problem !== '' && encryptedPeers(gateway, this.#nodeId).length > 0
      ? [closedPaths(problem)]
      : [];
  }

  /**
   * Adds all public paths to the mesh for a while, without moving traffic to them. Throws if the node
   * cannot encrypt.
   */
  async beginTrial(): Promise<void> {
    if (this.#options.mode.kind === 'none')
      throw new ShoalError('failed_precondition', `it ${this.problem}`);
    this.#trial?.cancel();
    this.#trial = this.#deps.clock.schedule(trialMs, () => {
      this.#trial = undefined;
      this.#deps.wake();
    });
    await this.change();
  }

  /** Probes the encrypted paths, and those of a trial. Resolves to the nodes that do not answer. */
  async silentPeers(): Promise<readonly TableNode[]> {
    const gateway = this.#tables().find((table) => table.gateway);
    const own = gateway && ownNode(gateway, this.#nodeId);
    if (own === undefined)
      throw new ShoalError('unavailable', 'the node has no table of the other nodes yet');
    const peers = encryptedPeers(gateway, this.#nodeId);
    if (peers.length > 0) await this.change();
    return silentAmong(own, peers, this.applied, this.#deps);
  }

  #tables(): readonly NetworkTable[] {
    const tables = this.#deps.tables.tables();
    return this.#trial === undefined ? tables : tables.map(asEncrypted);
  }

  /** Whether the node has an encrypted path or network, or its edge reaches such a network. */
  get isNeeded(): boolean {
    return this.#desired() !== undefined;
  }

  /** Whether only frequent checks can detect a fault: nothing reports that `wireguard-go` hangs. */
  get needsFrequentChecks(): boolean {
    return this.#options.mode.kind === 'program' && this.isNeeded;
  }

  /** From now on, the interface is removed when no network needs it. */
  async retain(): Promise<void> {
    this.#mayRemove = true;
    await this.change();
  }

  /** Removes the interface because the node leaves its cluster. */
  async clear(): Promise<void> {
    this.#isCleared = true;
    await this.change().finally(() => {
      this.#isCleared = false;
    });
  }

  /** Resolves when the mesh can carry the network. Throws `failed_precondition` if it never can. */
  async ready(table: NetworkTable): Promise<void> {
    const { mode } = this.#options;
    const { number } = ownNode(table, this.#nodeId) ?? { number: 0 };
    const reason =
      mode.kind === 'none'
        ? `has no WireGuard: ${mode.reason}`
        : `has number ${number}, and only ${wireguardNumberMax} nodes can encrypt`;
    if (mode.kind === 'none' || number > wireguardNumberMax) {
      throw new ShoalError(
        'failed_precondition',
        `network ${table.name} is encrypted, and node ${this.#nodeId} ${reason}; nothing of ` +
          'it is sent in the clear: use another node, or a network without encryption',
      );
    }
    await this.change();
  }

  /** Resolves when the node has the desired state of this moment or a later one. */
  async change(): Promise<void> {
    try {
      await this.#reconciler.change();
    } catch (error) {
      this.#failure = explain(error);
      throw error;
    }
  }

  /** Compares with the kernel and repairs it. Resolves to what was wrong; empty if nothing was. */
  async verify(): Promise<string> {
    return describeVerification(await this.#reconciler.verify());
  }

  #desired(): DesiredWireguard | undefined {
    const { key, underlayMtuBytes } = this.#options;
    if (key === undefined) return undefined;
    const tables = this.#deps.tables.tables();
    const { added, removed } = this.#edgeHosts.follow(tables.find(({ gateway }) => gateway));
    // The newest table has the current row of a node, so their order is an input, too.
    const ours = tables
      .filter(({ encrypted, gateway }) => encrypted || gateway)
      .sort((one, other) => one.version - other.version);
    const inputs = [
      this.#holders,
      this.#trial,
      ...ours.flatMap(({ encrypted, nodes }) => [encrypted, nodes]),
    ];
    if (added.length + removed.length > 0 || !isSameList(this.#derived?.inputs, inputs)) {
      const keys = { own: key.publicKey, holders: this.#holders ?? new Map() };
      const desired = desiredWireguard(this.#tables(), this.#nodeId, underlayMtuBytes, keys);
      this.#derived = { inputs, desired };
    }
    return this.#derived?.desired;
  }

  /** Reads the key holders from the interface, which outlives the agent. */
  async #loadHolders(): Promise<void> {
    if (this.#holders !== undefined || !this.isNeeded) return;
    const device = await observeDevice(this.#deps.run, this.#options.link);
    const peers = [...(device?.peers ?? [])];
    this.#holders = new Map(peers.map(([key, { allowed }]) => [key, meshAddressIn(allowed)]));
  }

  #recordHolders({ peers }: DesiredWireguard): void {
    const holders = this.#holders ?? new Map<string, string>();
    for (const { publicKey, address } of peers) {
      if (!holders.has(publicKey)) holders.set(publicKey, address);
    }
    for (const key of holders.keys()) {
      if (holders.size <= holdersMax) break;
      holders.delete(key);
    }
  }

  /** The rules come first and go last, so that nothing is ever sent without encryption. */
  async #items(): Promise<Desired> {
    await this.#loadHolders();
    const { link } = this.#options;
    const desired = this.#isCleared ? undefined : this.#desired();
    this.#writing = desired;
    if (desired !== undefined) {
      const items = this.#itemsByState.get(desired) ?? [
        { namespace: undefined, tables: [wireguardRules(desired, link)] },
        this.#device(desired),
        wireguardPart(desired, link),
      ];
      this.#itemsByState.set(desired, items);
      return items;
    }
    if (!this.#mayRemove && !this.#isCleared) return [];
    const removesTables = [{ family: 'inet', name: wireguardTable }];
    return [
      { key: 'stopped', faults: async () => [], apply: () => this.#program.stop() },
      { namespace: undefined, removesLink: () => true, removesRules: true, removesTables },
    ];
  }

  #device(desired: DesiredWireguard): Device {
    const { link, key } = this.#options;
    const { run } = this.#deps;
    const publicKey = key?.publicKey ?? '';
    return {
      key: JSON.stringify(desired),
      faults: async () => {
        const device = await observeDevice(run, link);
        if (device !== undefined) return describeDevice(device, desired, publicKey, link);
        const exists = (await observeNodeLink(this.#deps.kernel, link)).links.has(link);
        return exists ? [`no program answers for WireGuard interface ${link}`] : [];
      },
      apply: async () => {
        const addresses = [desired, ...desired.peers].map(({ address }) => address);
        await requireUnusedAddresses(addresses, link, this.#deps);
        const found = await observeDevice(run, link);
        const device = found !== undefined && (await this.#isOurs()) ? found : undefined;
        if (device === undefined) await this.#makeLink();
        await configureLink(link, renderConfig(desired, key?.reveal() ?? ''), this.#deps);
        this.#newPeers.push(...newPeers(device, desired, publicKey));
      },
    };
  }

  #written(): void {
    const desired = this.#writing;
    const peers = this.#newPeers.splice(0);
    const wasUp = this.#isUp;
    this.#isUp = desired !== undefined;
    const isNew = desired !== this.applied;
    this.applied = desired;
    this.#failure = '';
    if (desired === undefined) return;
    if (isNew) this.#recordHolders(desired);
    if (!wasUp) this.#programCheck?.wake();
    this.#startHandshakes(peers, desired.address);
  }

  /** Whether this agent can manage the process behind the interface. An unknown one is replaced. */
  async #isOurs(): Promise<boolean> {
    return this.#options.mode.kind !== 'program' || (await this.#program.isRunning());
  }

  async #makeLink(): Promise<void> {
    const { link, mode } = this.#options;
    await this.#program.stop();
    await this.#submit({ kind: 'delete-link', name: link });
    const taken = await describeTakenPort(this.#deps);
    if (taken !== undefined) throw new ShoalError('failed_precondition', taken);
    if (mode.kind === 'program') await this.#program.start();
    else await this.#submit({ kind: 'add-link', name: link, type: { kind: 'wireguard' } });
  }

  /** Sends a datagram to each peer, which makes WireGuard negotiate session keys. */
  #startHandshakes(peers: readonly WireguardPeer[], ownAddress: string): void {
    const { clock } = this.#deps;
    for (const { address } of peers) {
      if (ownAddress < address) this.#startHandshake(address);
      else clock.schedule(secondHandshakeDelayMs, () => this.#startHandshake(address));
    }
  }

  #startHandshake(address: string): void {
    if (!this.#isUp) return;
    const probe = this.#deps.openProbe(address, () => undefined);
    probe.ask();
    this.#deps.clock.schedule(handshakeMs, () => probe.close());
  }

  #submit(operation: Operation): Promise<void> {
    return this.#deps.executor.submit('wireguard', [
      { namespace: undefined, operations: [operation] },
    ]);
  }

  async #checkProgram(): Promise<void> {
    if (!this.#isUp || (await this.#program.isRunning())) return;
    this.#deps.log.warn('wireguard-go has ended; starting it again');
    this.#isUp = false;
    this.#reconciler.doubt();
    try {
      await this.change();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.error('encrypted tunnels do not work', { err: explain(error) });
    }
  }
}
