/**
 * Recently released addresses, subnets, VNIs and node numbers, which stay in quarantine before they
 * are reused. Every manager follows the commits from its start, leading or not, so that a new
 * leader knows what was released under the old one. Times come from the objects if they have them.
 */
import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { isLan, vniOf } from '#model/network/network';
import { type Network, type Task, TaskState } from '#proto/gen/swarm';
import {
  addressQuarantineMs,
  gatewayQuarantineMs,
  networkQuarantineMs,
  releasesMax,
} from './limits.ts';

export const keyOf = {
  /**
   * Overlay addresses belong to one network. LAN addresses are shared by all LAN networks, because
   * links of old containers may remain after a network was removed and created again.
   */
  address: (network: AddressSpace, address: string): string =>
    `address/${isLan(network) ? 'lan' : network.id}/${address}`,
  subnet: (subnet: string): string => `subnet/${subnet}`,
  vni: (vni: number): string => `vni/${vni}`,
  nodeNumber: (number: number): string => `node/${number}`,
} as const;

export type AddressSpace = Pick<Network, 'id' | 'spec'>;

/** The address part of an address in CIDR notation. */
export function hostOf(cidr: string): string {
  return cidr.split('/')[0] ?? '';
}

export class Releases {
  readonly #now: () => number;
  /** When the quarantine ends on the clock of `#steadyNow`, by `keyOf`. In order of insertion. */
  readonly #untilMs = new Map<string, number>();
  #lastMs = 0;
  /** The sum of the steps by which the wall clock was set back. */
  #setBackMs = 0;

  /** `now` is wall-clock time, because it is compared with times in objects. */
  constructor(now: () => number) {
    this.#now = now;
  }

  get size(): number {
    return this.#untilMs.size;
  }

  /** When the quarantine of a resource ends, or 0 if it may be used now. */
  quarantinedUntilMs(key: string): number {
    const untilMs = this.#untilMs.get(key) ?? 0;
    return untilMs > this.#steadyNow() ? untilMs - this.#setBackMs : 0;
  }

  /** The wall clock without its steps back, which would lengthen every quarantine. */
  #steadyNow(): number {
    const nowMs = this.#now();
    this.#setBackMs += Math.max(0, this.#lastMs - nowMs);
    this.#lastMs = nowMs;
    return nowMs + this.#setBackMs;
  }

  /** Must be called with every commit, before the allocator sees it. */
  follow(commit: Commit): void {
    for (const change of commit.changes) this.#followChange(change);
  }

  /** Quarantines the addresses of tasks in the store that stopped recently. */
  load(view: ReadTx): void {
    for (const state of Object.values(TaskState)) {
      if (!isTerminal(state)) continue;
      for (const task of view.task.where('state', String(state))) this.#quarantineEnded(task);
    }
  }

  #followChange(change: Change): void {
    const { kind } = change;
    const nowMs = this.#now();
    if (change.table === 'task') {
      this.#followTask(change.object, change.previous, kind === 'remove');
    } else if (change.table === 'service') {
      const now = kind === 'remove' ? [] : (change.object.endpoint?.virtualIps ?? []);
      for (const { networkId, addr } of change.previous?.endpoint?.virtualIps ?? []) {
        const isKept = now.some((vip) => vip.networkId === networkId && vip.addr === addr);
        if (isKept) continue;
        // Only overlays have virtual addresses.
        const network = { id: networkId, spec: undefined };
        this.#quarantine(keyOf.address(network, hostOf(addr)), nowMs + addressQuarantineMs);
      }
    } else if (change.table === 'network' && kind === 'remove') {
      this.#quarantineNetwork(change.object, nowMs);
    } else if (change.table === 'node' && kind === 'remove' && change.object.number !== 0) {
      this.#quarantine(keyOf.nodeNumber(change.object.number), nowMs + gatewayQuarantineMs);
    }
  }

  #followTask(task: Task, previous: Task | undefined, isRemoved: boolean): void {
    if (task.networks.length === 0 && (previous?.networks.length ?? 0) === 0) return;
    const hasEnded = isTerminal(observedState(task));
    if (!isRemoved && !hasEnded) return;
    const had = previous ?? task;
    // The task had stopped before, so its addresses are already in quarantine or free.
    if (isTerminal(observedState(had)) && !isRemoved) return;
    if (hasEnded) this.#quarantineEnded(task);
    else this.#quarantineAddresses(had, this.#now() + addressQuarantineMs);
  }

  #quarantineEnded(task: Task): void {
    const endedMs = Math.min(msOfTimestamp(task.meta?.updatedAt), this.#now());
    this.#quarantineAddresses(task, endedMs + addressQuarantineMs);
  }

  #quarantineAddresses(task: Task, untilMs: number): void {
    for (const { network, addresses } of task.networks) {
      const space = network ?? { id: '', spec: undefined };
      for (const address of addresses)
        this.#quarantine(keyOf.address(space, hostOf(address)), untilMs);
    }
  }

  #quarantineNetwork(network: Network, nowMs: number): void {
    const vni = vniOf(network);
    if (vni !== undefined) this.#quarantine(keyOf.vni(vni), nowMs + networkQuarantineMs);
    for (const { subnet } of network.ipam?.configs ?? []) {
      this.#quarantine(keyOf.subnet(subnet), nowMs + networkQuarantineMs);
    }
  }

  #quarantine(key: string, wallUntilMs: number): void {
    const nowMs = this.#steadyNow();
    const untilMs = wallUntilMs + this.#setBackMs;
    const before = this.#untilMs.get(key) ?? 0;
    if (untilMs <= nowMs || untilMs <= before) return;
    this.#untilMs.delete(key);
    this.#untilMs.set(key, untilMs);
    this.#removeExpired(nowMs);
  }

  /** The oldest entries come first in the map, and mostly expire first. */
  #removeExpired(nowMs: number): void {
    for (const [key, untilMs] of this.#untilMs) {
      if (untilMs > nowMs && this.#untilMs.size <= releasesMax) return;
      this.#untilMs.delete(key);
    }
  }
}
