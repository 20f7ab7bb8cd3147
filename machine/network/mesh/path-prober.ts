/**
 * Measures whether packets of the tunnel's full size reach the other nodes. A path with a smaller
 * MTU than its ends passes small packets and silently drops large ones: connections open and hang.
 * The warnings name the size that works.
 */

import type { Timer } from '#lib/clock';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { deepEqual } from '#model/base/equal';
import type { NetworkTable } from '#proto/gen/shoal';
import { ownAddress } from '../addresses/address-pool.ts';
import { PathSearch, packetBytesMin } from './path-search.ts';
import type { ProberDeps } from './prober.ts';
import { Verdicts } from './verdicts.ts';

/** How long to wait for an answer: far longer than any takes. */
export const answerMs = 500;
/** The wait while the exact size is searched, unless answers are slow. Half of them never come. */
const searchAnswerMs = 100;
/** Paths that are measured at once while a verification waits. Otherwise they take turns. */
const searchesMax = 32;
/** How often to measure all paths again. */
export const pathPeriodMs = 10 * 60_000;
/** How often to try silent nodes again: they may still be starting. */
export const silentPeriodMs = 30_000;

export interface PathTarget {
  readonly address: string;
  readonly hostname: string;
  /** Largest packet that networks send on this path. */
  readonly packetBytes: number;
}

export interface PathProberDeps extends ProberDeps {
  /** Called when `warnings` has changed. */
  onChange(): void;
}

/** All other nodes of the gateway network, by node id. */
export function pathTargets(
  tables: readonly NetworkTable[],
  nodeId: string,
): ReadonlyMap<string, PathTarget> {
  const gateway = tables.find((table) => table.gateway);
  const others = (gateway?.nodes ?? []).filter(
    (node) => node.nodeId !== nodeId && node.gatewaySubnet !== '' && node.address !== '',
  );
  return new Map(
    others.map(({ nodeId: id, hostname, gatewaySubnet }) => [
      id,
      {
        address: ownAddress(requireIpv4Block(gatewaySubnet)),
        hostname,
        packetBytes: gateway?.mtu ?? 0,
      },
    ]),
  );
}

export class PathProber {
  readonly verdicts: Verdicts;
  readonly #deps: PathProberDeps;
  #targets: ReadonlyMap<string, PathTarget> = new Map();
  /** Ids of the nodes to probe. */
  readonly #due = new Set<string>();
  /** Ids of the nodes that did not answer at all. */
  readonly #silent = new Set<string>();
  /** The largest packet that arrives, by node id, for paths that lose larger ones. */
  readonly #sizeLimits = new Map<string, number>();
  /** Functions that cancel the running searches, by node id. */
  readonly #searches = new Map<string, () => void>();
  /** Resolves when no node is due any more. */
  #measured: PromiseWithResolvers<void> | undefined;
  #timer: Timer | undefined;
  #isRunning = false;
  #allDueAtMs = 0;

  constructor(deps: PathProberDeps) {
    this.#deps = deps;
    this.verdicts = new Verdicts(deps.clock);
  }

  start(): void {
    this.#isRunning = true;
    this.#allDueAtMs = this.#deps.clock.monotonic() + pathPeriodMs;
    this.#probeNext();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
    for (const cancel of this.#searches.values()) cancel();
    this.#searches.clear();
    this.#measured?.resolve();
  }

  /** Resolves when every path has been measured. Running measurements count. */
  async measureAll(): Promise<void> {
    if (!this.#isRunning) return;
    this.#measured ??= Promise.withResolvers();
    const { promise } = this.#measured;
    for (const nodeId of this.#targets.keys()) {
      if (!this.#searches.has(nodeId)) this.#due.add(nodeId);
    }
    this.#probeNext();
    await promise;
  }

  /** The number of nodes whose path is being measured or waits for that. */
  get pendingCount(): number {
    return new Set([...this.#due, ...this.#searches.keys()]).size;
  }

  /** Sets the nodes to probe. New and changed ones are probed soon. */
  setTargets(targets: ReadonlyMap<string, PathTarget>): void {
    const before = this.#targets;
    if (targets === before) return;
    this.#targets = targets;
    for (const [nodeId, target] of targets) {
      if (!deepEqual(before.get(nodeId), target)) this.#due.add(nodeId);
    }
    for (const nodeId of before.keys()) {
      if (!targets.has(nodeId)) this.#setSizeLimit(nodeId, undefined);
    }
    if (this.#isRunning) this.#probeNext();
  }

  /** For users: paths that carry less than the networks across them send. */
  get warnings(): readonly string[] {
    return this.warningsFor(undefined);
  }

  /** With an overlay: only the paths to its nodes, if they are too narrow for its own MTU. */
  warningsFor(overlay: Pick<NetworkTable, 'mtu' | 'nodes'> | undefined): readonly string[] {
    return [...this.#sizeLimits].flatMap(([nodeId, arrived]) => {
      const target = this.#targets.get(nodeId);
      const isUsed = overlay?.nodes.some((node) => node.nodeId === nodeId) ?? true;
      const sentBytes = overlay?.mtu ?? target?.packetBytes ?? 0;
      if (target === undefined || !isUsed || sentBytes <= arrived) return [];
      return [
        `Packets to ${target.hostname} larger than ${arrived} bytes are lost on the way, and ` +
          `containers send up to ${sentBytes}: give the interface between the nodes the MTU ` +
          'that the path really has, or create networks with ' +
          `--opt com.docker.network.driver.mtu=${arrived}`,
      ];
    });
  }

  #probeNext(): void {
    this.#timer?.cancel();
    for (const nodeId of this.#due) {
      if (this.#searches.size >= (this.#measured === undefined ? 1 : searchesMax)) return;
      if (this.#searches.has(nodeId)) continue;
      this.#due.delete(nodeId);
      const target = this.#targets.get(nodeId);
      if (target !== undefined) this.#search(nodeId, target);
    }
    if (this.#searches.size > 0) return;
    this.#measured?.resolve();
    this.#measured = undefined;
    // A search that was answered at once has set the timer already.
    this.#timer?.cancel();
    const { clock } = this.#deps;
    const untilAllMs = Math.max(0, this.#allDueAtMs - clock.monotonic());
    // A node that stays silent must not delay the next round for all nodes.
    const isForAll = this.#silent.size === 0 || untilAllMs <= silentPeriodMs;
    this.#timer = clock.schedule(isForAll ? untilAllMs : silentPeriodMs, () => {
      for (const nodeId of isForAll ? this.#targets.keys() : this.#silent) this.#due.add(nodeId);
      if (isForAll) this.#allDueAtMs = clock.monotonic() + pathPeriodMs;
      this.#silent.clear();
      this.#probeNext();
    });
  }

  #search(nodeId: string, target: PathTarget): void {
    const { clock, open } = this.#deps;
    const search = new PathSearch(target.packetBytes);
    let timer: Timer | undefined;
    let askedAtMs = 0;
    let slowestMs = 0;
    const answered = (isAnswered: boolean): void => {
      if (timer === undefined) return;
      timer.cancel();
      timer = undefined;
      if (isAnswered) slowestMs = Math.max(slowestMs, clock.monotonic() - askedAtMs);
      search.record(isAnswered);
      step();
    };
    const socket = open(target.address, () => answered(true));
    const step = (): void => {
      const { verdict } = search;
      if (verdict.kind === 'ask') {
        // Whether a path is narrow at all is decided with the full wait.
        const isDecisive = [packetBytesMin, target.packetBytes].includes(verdict.bytes);
        const waitMs = isDecisive ? answerMs : Math.min(answerMs, searchAnswerMs + 2 * slowestMs);
        askedAtMs = clock.monotonic();
        timer = clock.schedule(waitMs, () => answered(false));
        socket.ask(verdict.bytes);
        return;
      }
      this.#searches.delete(nodeId);
      socket.close();
      if (verdict.kind === 'silent') this.#silent.add(nodeId);
      else this.#setSizeLimit(nodeId, verdict.kind === 'narrow' ? verdict.bytes : undefined);
      this.#probeNext();
    };
    this.#searches.set(nodeId, () => {
      timer?.cancel();
      socket.close();
    });
    step();
  }

  #setSizeLimit(nodeId: string, arrived: number | undefined): void {
    this.verdicts.reached(nodeId);
    if (this.#sizeLimits.get(nodeId) === arrived) return;
    if (arrived === undefined) this.#sizeLimits.delete(nodeId);
    else this.#sizeLimits.set(nodeId, arrived);
    this.#deps.onChange();
  }
}
