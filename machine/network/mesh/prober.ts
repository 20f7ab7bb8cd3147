/**
 * Probes whether other nodes answer through the tunnel, so that backends on a dead node get no new
 * connections from this one even while there is no manager. The probe is a datagram to a closed
 * port. The other kernel refuses it, whether an agent runs there or not.
 */

import type { Clock, Timer } from '#lib/clock';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { isEncryptedPath } from '#model/network/public-traffic';
import { findNode } from '#model/network/table-rows';
import { defaultTunnelPort, wireguardPort } from '#model/network/tunnel-ports';
import { type Lack, silentTunnel } from '#model/reasons/lacks';
import type { NetworkTable, TableEndpoint, TableNode } from '#proto/gen/shoal';
import { ownAddress } from '../addresses/address-pool.ts';
import { EndpointGroups } from '../rows/groups.ts';
import { ByNodes } from './by-nodes.ts';
import { PacketLoss } from './packet-loss.ts';
import { Verdicts } from './verdicts.ts';

export const probePeriodMs = 1_000;
/** Unanswered probes in a row that make a node silent. Single packets get lost anyway. */
export const missesMax = 3;
/** While a silence begins, each round sends several probes, so that mere packet loss ends it. */
const doubt = { fromMisses: missesMax - 1, toMisses: 8, extraProbes: 3, extraPerStepMax: 6 };
/** A round with more probes is spread over the period, so that it does not block the daemon. */
const probesPerStep = 10;

/**
 * Opens a socket for probes to the address, and from `source` if that is given. `onAnswer` is called
 * for each answer until `close`. A late one had arrived before the last probe, but the daemon was
 * too busy to read it.
 */
export type OpenProbe = (
  address: string,
  onAnswer: (isLate?: boolean) => void,
  source?: string,
  refusal?: Refusal,
) => ProbeSocket;

/** Where a probe goes, and the error by which the other kernel answers it. */
export interface Refusal {
  readonly port: number;
  readonly code: string;
}

export interface ProbeSocket {
  /** Sends a probe. `packetBytes` is the size with headers; by default the packet is small. */
  ask(packetBytes?: number): void;
  close(): void;
}

interface Target {
  readonly address: string;
  socket: ProbeSocket;
  hasAnswered: boolean;
  misses: number;
}

export interface ProberDeps {
  readonly clock: Clock;
  readonly open: OpenProbe;
  /** Called when other nodes are silent than before. */
  onChange(): void;
  onAnswer?(nodeId: string): void;
}

/** The nodes that have containers on a network of this one. Follows the tables by their changes. */
export class ProbeTargets {
  readonly #nodeId: string;
  /** The tasks by their node, by network id. */
  readonly #hosts = new Map<string, EndpointGroups>();
  #nodes: readonly TableNode[] | undefined;

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /** The address to probe by node id; undefined if the targets are those of the last call. */
  next(tables: readonly NetworkTable[]): ReadonlyMap<string, string> | undefined {
    const nodes = tables.find(({ gateway }) => gateway)?.nodes;
    // LANs use no tunnel.
    const hasOtherHosts = this.#follow(tables.filter(({ lan }) => !lan));
    if (!hasOtherHosts && nodes === this.#nodes) return undefined;
    this.#nodes = nodes;
    const hosts = new Set([...this.#hosts.values()].flatMap((groups) => [...groups.names()]));
    const targets = new Map<string, string>();
    for (const [id, address] of probedAddresses(nodes ?? []))
      if (id !== this.#nodeId && hosts.has(id)) targets.set(id, address);
    return targets;
  }

  /** Returns whether a network got or lost a host. */
  #follow(tables: readonly NetworkTable[]): boolean {
    const gone = new Set(this.#hosts.keys());
    let isChanged = false;
    for (const table of tables) {
      const hosts = this.#hosts.get(table.networkId) ?? new EndpointGroups(hostOfTask);
      this.#hosts.set(table.networkId, hosts);
      gone.delete(table.networkId);
      const { added, removed } = hosts.follow(table);
      isChanged ||= added.length + removed.length > 0;
    }
    for (const id of gone) this.#hosts.delete(id);
    return isChanged || gone.size > 0;
  }
}

function hostOfTask({ nodeId }: TableEndpoint): string[] {
  return [nodeId];
}

const addressLists = new ByNodes<readonly (readonly [nodeId: string, address: string])[]>();

function probedAddresses(nodes: readonly TableNode[]): readonly (readonly [string, string])[] {
  return addressLists.get(nodes, undefined, () =>
    nodes
      .filter(({ gatewaySubnet, address }) => gatewaySubnet !== '' && address !== '')
      .map((node) => [node.nodeId, ownAddress(requireIpv4Block(node.gatewaySubnet))]),
  );
}

/** Describes the silent nodes, and what to do if a firewall is the reason. */
export function describeSilentNodes(
  silent: ReadonlySet<string>,
  gateway: NetworkTable | undefined,
  ownId: string,
): Lack[] {
  const own = gateway && findNode(gateway, ownId);
  const portTo = (node: TableNode): number =>
    isEncryptedPath(own ?? node, node) ? wireguardPort : gateway?.tunnelPort || defaultTunnelPort;
  return (gateway?.nodes ?? [])
    .filter(({ nodeId }) => silent.has(nodeId))
    .map((node) => silentTunnel(node, portTo(node)));
}

export class TunnelProber {
  readonly verdicts: Verdicts;
  readonly loss: PacketLoss;
  readonly #deps: ProberDeps;
  readonly #targets = new Map<string, Target>();
  #silent: ReadonlySet<string> = new Set();
  /** The nodes that this round has yet to probe, and the time between its steps. */
  #due: string[] = [];
  #stepMs = probePeriodMs;
  /** Undefined while there is no node to probe. */
  #timer: Timer | undefined;
  #isStarted = false;
  #isStopped = false;

  constructor(deps: ProberDeps) {
    this.#deps = deps;
    this.verdicts = new Verdicts(deps.clock);
    this.loss = new PacketLoss(deps.clock);
  }

  start(): void {
    this.#isStarted = true;
    this.#scheduleStep();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.setTargets(new Map());
  }

  /** Ids of the nodes that did not answer the last probes. */
  get silent(): ReadonlySet<string> {
    return this.#silent;
  }

  setTargets(addresses: ReadonlyMap<string, string>): void {
    for (const [nodeId, target] of this.#targets) {
      if (addresses.get(nodeId) === target.address) continue;
      target.socket.close();
      this.#targets.delete(nodeId);
      this.loss.forget(nodeId);
      if (this.#silent.has(nodeId)) this.verdicts.suspended(nodeId);
    }
    for (const [nodeId, address] of addresses) {
      if (this.#targets.has(nodeId)) continue;
      const socket = this.#open(nodeId, address);
      this.#targets.set(nodeId, { address, socket, hasAnswered: true, misses: 0 });
    }
    this.#updateSilent();
    this.#scheduleStep();
  }

  #open(nodeId: string, address: string): ProbeSocket {
    return this.#deps.open(address, (isLate) => this.#answered(nodeId, isLate));
  }

  #answered(nodeId: string, isLate = false): void {
    const target = this.#targets.get(nodeId);
    if (target === undefined) return;
    if (target.misses > (isLate ? 1 : 0)) this.loss.noteGap(nodeId);
    target.hasAnswered = true;
    target.misses = 0;
    this.verdicts.reached(nodeId);
    if (this.#silent.has(nodeId)) this.#updateSilent();
    this.#deps.onAnswer?.(nodeId);
  }

  #step(): void {
    this.#timer = undefined;
    if (this.#due.length === 0) {
      this.#due = [...this.#targets.keys()];
      this.#stepMs = probePeriodMs / Math.max(1, Math.ceil(this.#due.length / probesPerStep));
    }
    let spare = doubt.extraPerStepMax;
    for (const nodeId of this.#due.splice(0, probesPerStep)) {
      const target = this.#targets.get(nodeId);
      if (target === undefined) continue;
      if (!target.hasAnswered) target.misses++;
      if (!target.hasAnswered && target.misses % missesMax === 0) {
        // A connected socket keeps its source address. If it was connected before the route through
        // the tunnel existed, that is a wrong one, and no answer ever arrives.
        target.socket.close();
        target.socket = this.#open(nodeId, target.address);
      }
      target.hasAnswered = false;
      const isInDoubt = target.misses >= doubt.fromMisses && target.misses <= doubt.toMisses;
      const extra = isInDoubt ? Math.min(spare, doubt.extraProbes) : 0;
      spare -= extra;
      for (let sent = 0; sent <= extra; sent++) target.socket.ask();
    }
    if (this.#due.length === 0) this.#updateSilent();
    this.#scheduleStep();
  }

  #updateSilent(): void {
    const silent = [...this.#targets].flatMap(([nodeId, { misses }]) =>
      misses >= missesMax ? [nodeId] : [],
    );
    if (silent.length === this.#silent.size && silent.every((id) => this.#silent.has(id))) return;
    this.#silent = new Set(silent);
    if (!this.#isStopped) this.#deps.onChange();
  }

  #scheduleStep(): void {
    if (!this.#isStarted || this.#isStopped || this.#targets.size === 0) return;
    this.#timer ??= this.#deps.clock.schedule(this.#stepMs, () => this.#step());
  }
}
