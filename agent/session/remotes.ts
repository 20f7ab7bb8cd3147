/**
 * The managers that this node knows, weighted by how well they answered. The list is saved whenever
 * it changes, so that a restarted node finds its cluster.
 */
import type { Random } from '#lib/random';

export interface ManagerAddress {
  readonly nodeId: string;
  readonly address: string;
}

/** A manager that answers is at most this many times as likely to be chosen as a failing one. */
const weightMax = 64;
const weightMin = 1;
const weightInitial = 16;
/**
 * How long a manager that did not answer is left out. Each attempt at it takes seconds, and a new
 * leader waits only so long for this node. If it leads, the others name it.
 */
export const silentPauseMs = 15_000;

export class Remotes {
  #managers: readonly ManagerAddress[];
  readonly #weights = new Map<string, number>();
  /** On the monotonic clock. */
  readonly #silentUntilMs = new Map<string, number>();

  constructor(managers: readonly ManagerAddress[]) {
    this.#managers = managers;
  }

  get managers(): readonly ManagerAddress[] {
    return this.#managers;
  }

  /** Takes the list that the cluster sent. Returns whether it differs. An empty list is ignored. */
  replace(managers: readonly ManagerAddress[]): boolean {
    if (managers.length === 0 || isSame(managers, this.#managers)) return false;
    this.#managers = managers;
    const addresses = new Set(managers.map(({ address }) => address));
    for (const address of this.#weights.keys()) {
      if (addresses.has(address)) continue;
      this.#weights.delete(address);
      this.#silentUntilMs.delete(address);
    }
    return true;
  }

  /** Chooses a manager at random, by weight; undefined if none is known besides `except`. */
  choose(random: Random, nowMs: number, except?: ReadonlySet<string>): string | undefined {
    const all = this.#managers.map(({ address }) => address).filter((it) => !except?.has(it));
    const answering = all.filter((address) => this.#leftOutUntilMs(address) <= nowMs);
    const addresses = answering.length > 0 ? answering : this.#silentEarliest(all);
    const weights = addresses.map((address) => this.#weightOf(address));
    let point = random.fraction() * weights.reduce((sum, weight) => sum + weight, 0);
    for (const [index, address] of addresses.entries()) {
      point -= weights[index] ?? 0;
      if (point < 0) return address;
    }
    return addresses.at(-1);
  }

  succeeded(address: string): void {
    this.#silentUntilMs.delete(address);
    this.#weights.set(address, Math.min(weightMax, this.#weightOf(address) * 2));
  }

  /** Call this besides `failed` if the manager gave no answer, or its port is closed. */
  wasSilent(address: string, nowMs: number): void {
    this.#silentUntilMs.set(address, nowMs + silentPauseMs);
  }

  /** One failure is enough to prefer the other managers; each success doubles the weight again. */
  failed(address: string): void {
    this.#weights.set(address, Math.max(weightMin, this.#weightOf(address) / 8));
  }

  /**
   * The half of the managers that were silent first. After a partition all count as silent, and
   * those that were tried last are the most likely to be silent still.
   */
  #silentEarliest(addresses: readonly string[]): string[] {
    return addresses
      .toSorted((a, b) => this.#leftOutUntilMs(a) - this.#leftOutUntilMs(b))
      .slice(0, Math.ceil(addresses.length / 2));
  }

  #leftOutUntilMs(address: string): number {
    return this.#silentUntilMs.get(address) ?? 0;
  }

  #weightOf(address: string): number {
    return this.#weights.get(address) ?? weightInitial;
  }
}

function isSame(one: readonly ManagerAddress[], other: readonly ManagerAddress[]): boolean {
  const text = (managers: readonly ManagerAddress[]): string =>
    managers
      .map(({ nodeId, address }) => `${nodeId}@${address}`)
      .sort()
      .join();
  return text(one) === text(other);
}
