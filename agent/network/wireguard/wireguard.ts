/**
 * Manages the node's part of the WireGuard mesh, which carries the tunnels of encrypted networks.
 * It exists while a table names an encrypted network for this node, and is repaired when it breaks.
 * Its rules are created first and removed last, so that packets of these networks are never sent
 * without encryption.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { NetworkTable } from '#proto/gen/shoal';
import type { NetworkTablesView } from '../../tables/types.ts';
import type { RunCommand, StartDetached } from '../command.ts';
import type { NetworkExecutor } from '../executor.ts';
import type { OpenProbe } from '../mesh/prober.ts';
import { ownNode } from '../overlay/desired.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import { renderChange } from '../sandbox/nft-table.ts';
import { comparePart } from '../sandbox/part.ts';
import { emptyState } from '../sandbox/state.ts';
import type { NetworkStep } from '../types.ts';
import {
  type DesiredWireguard,
  desiredWireguard,
  renderConfig,
  type WireguardPeer,
  wireguardPart,
  wireguardRules,
} from './desired.ts';
import type { WireguardKey } from './key.ts';
import { wireguardNumberMax, wireguardTable } from './numbers.ts';
import type { WireguardMode } from './probe.ts';
import { WireguardProgram } from './program.ts';
import { describeWireguard, newPeers, type ObservedWireguard, observeWireguard } from './state.ts';

/** How often to check `wireguard-go`: without it, all encrypted networks of the node are down. */
const programPeriodMs = 2_000;
/** Without an encrypted network there is nothing to check; the first one wakes the loop. */
const idlePeriodMs = 60_000;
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

export interface NodeWireguardDeps {
  readonly run: RunCommand;
  readonly startDetached: StartDetached;
  readonly executor: NetworkExecutor;
  readonly tables: NetworkTablesView;
  readonly openProbe: OpenProbe;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export class NodeWireguard {
  readonly #options: WireguardOptions;
  readonly #nodeId: string;
  readonly #deps: NodeWireguardDeps;
  readonly #program: WireguardProgram;
  readonly #work = new MergedWork(() => this.#apply());
  readonly #watchLoop: ReconcileLoop;
  /** The desired state that the kernel has, as `keyOf` renders it. */
  #applied: string | undefined;
  /** From a public key to its first holder's mesh address; undefined until read from the kernel. */
  #holders: Map<string, string> | undefined;
  /**
   * Whether an unneeded interface may be removed. Not before `retain`: containers of an earlier run
   * may need it although their tables were lost.
   */
  #mayRemove = false;
  #isRemoved = false;
  #isWatching = false;

  constructor(nodeId: string, options: WireguardOptions, deps: NodeWireguardDeps) {
    this.#nodeId = nodeId;
    this.#options = options;
    this.#deps = deps;
    this.#program = new WireguardProgram(options, deps);
    this.#watchLoop = new ReconcileLoop({ ...deps, round: () => this.#watchRound() });
  }

  /** Starts to monitor `wireguard-go`, where it is used. */
  start(): void {
    if (this.#options.mode.kind === 'program') this.#watchLoop.start();
  }

  async stop(): Promise<void> {
    if (this.#options.mode.kind === 'program') await this.#watchLoop.stop();
    await this.#work.settled();
  }

  /** Whether the node is on an encrypted network. */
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
    await this.#work.settled();
    await this.#remove();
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
  change(): Promise<void> {
    return this.#work.request();
  }

  /** Compares with the kernel and repairs it. Resolves to what was wrong; empty if nothing was. */
  async verify(): Promise<string> {
    await this.#work.settled();
    const desired = this.#desired();
    if (desired === undefined) return '';
    const { key, link } = this.#options;
    const observed = await this.#observe();
    // Changes during the comparison make its result worthless.
    if (this.#work.isWaiting || keyOf(this.#desired()) !== keyOf(desired)) return '';
    const faults = describeWireguard(observed, desired, key?.publicKey ?? '', link);
    if (faults.length > 0) {
      this.#applied = undefined;
      await this.change();
    }
    return faults.join('\n');
  }

  #desired(): DesiredWireguard | undefined {
    const { key, underlayMtuBytes } = this.#options;
    if (key === undefined) return undefined;
    const keys = { own: key.publicKey, holders: this.#holders ?? new Map() };
    return desiredWireguard(this.#deps.tables.tables(), this.#nodeId, underlayMtuBytes, keys);
  }

  #observe(): Promise<ObservedWireguard> {
    return observeWireguard(this.#deps.run, this.#options.link);
  }

  /** Reads the key holders from the interface, which outlives the agent. */
  async #loadHolders(): Promise<void> {
    if (this.#holders !== undefined || !this.isNeeded) return;
    const { device } = await this.#observe();
    const peers = [...(device?.peers ?? [])];
    this.#holders = new Map(peers.map(([key, { allowed }]) => [key, allowed.replace('/32', '')]));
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

  async #apply(): Promise<void> {
    await this.#loadHolders();
    const desired = this.#desired();
    if (desired === undefined) {
      if (this.#mayRemove) await this.#remove();
      return;
    }
    if (this.#applied === keyOf(desired)) return;
    this.#applied = undefined;
    this.#isRemoved = false;
    const { link, key } = this.#options;
    const observed = await this.#observe();
    await this.#submit({
      kind: 'nft',
      namespace: undefined,
      text: renderChange(observed.rules, wireguardRules(link)),
    });
    const isThere = observed.device !== undefined && (await this.#isOurs());
    if (!isThere) await this.#makeLink();
    await this.#configure(desired);
    const fresh = { ...emptyState, links: new Map([[link, { isUp: false }]]) };
    const { steps } = comparePart(wireguardPart(desired, link), isThere ? observed.state : fresh);
    await this.#deps.executor.submit('wireguard', steps);
    this.#applied = keyOf(desired);
    this.#recordHolders(desired);
    if (!this.#isWatching) this.#watchLoop.wake();
    this.#startHandshakes(
      newPeers(isThere ? observed.device : undefined, desired, key?.publicKey ?? ''),
      desired.address,
    );
  }

  /** Whether this agent can manage the process behind the interface. An unknown one is replaced. */
  async #isOurs(): Promise<boolean> {
    return this.#options.mode.kind !== 'program' || (await this.#program.isRunning());
  }

  async #makeLink(): Promise<void> {
    const { link, mode } = this.#options;
    await this.#program.stop();
    await this.#submit(deletion(link));
    if (mode.kind === 'program') await this.#program.start();
    else {
      const lines = [`link add ${link} type wireguard`];
      await this.#submit({ kind: 'ip', namespace: undefined, lines });
    }
  }

  /** `wg` reads only files. The shell makes one of its input, so no argument contains the key. */
  async #configure(desired: DesiredWireguard): Promise<void> {
    const { link, key } = this.#options;
    const script = `cat | wg syncconf ${link} /dev/stdin`;
    const text = renderConfig(desired, key?.reveal() ?? '');
    const { code, stderr } = await this.#deps.run('sh', ['-c', script], text);
    if (code === 0) return;
    const reason = stderr.trim().split('\n')[0] || `exit code ${code}`;
    throw new ShoalError('internal', `WireGuard refuses its configuration: ${reason}`);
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
    if (this.#applied === undefined) return;
    const probe = this.#deps.openProbe(address, () => undefined);
    probe.ask();
    this.#deps.clock.schedule(handshakeMs, () => probe.close());
  }

  async #remove(): Promise<void> {
    if (this.#isRemoved) return;
    this.#applied = undefined;
    await this.#program.stop();
    await this.#submit(deletion(this.#options.link));
    const table = `table inet ${wireguardTable}`;
    await this.#submit({ kind: 'nft', namespace: undefined, text: `${table}\ndelete ${table}\n` });
    this.#isRemoved = true;
  }

  async #submit(step: NetworkStep): Promise<void> {
    if (step.kind === 'nft' && step.text === '') return;
    await this.#deps.executor.submit('wireguard', [step]);
  }

  async #watchRound(): Promise<number> {
    if (this.#applied !== undefined && !(await this.#program.isRunning())) {
      this.#deps.log.warn('wireguard-go has ended; starting it again');
      this.#applied = undefined;
      try {
        await this.change();
      } catch (error) {
        if (!isShoalError(error)) throw error;
        this.#deps.log.error('encrypted networks do not work', { err: explain(error) });
      }
    }
    this.#isWatching = this.#applied !== undefined;
    return this.#deps.clock.now() + (this.#isWatching ? programPeriodMs : idlePeriodMs);
  }
}

function keyOf(desired: DesiredWireguard | undefined): string {
  return JSON.stringify(desired) ?? '';
}

function deletion(link: string): NetworkStep {
  return { kind: 'ip', namespace: undefined, lines: [`link delete ${link}`] };
}
