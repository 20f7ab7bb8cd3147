/**
 * Decides which nodes are down, as a pure function of their heartbeats. Overloaded nodes must not
 * count as dead, and an overloaded leader must not blame its nodes:
 *
 * - Silence counts only while this manager itself runs. After a long stall, nodes can register again.
 * - A node whose recent heartbeats were late gets extra time.
 * - A silent node whose machine is known to be up gets up to `daemonWaitMs`.
 * - If most nodes fall silent together, they get `missesMax` more periods.
 * - The nodes of a large cluster cannot all register at once. After an election or a stall, the
 *   leader waits up to `queuedMsMax` while they keep arriving.
 */
import {
  afterStallMs,
  crowdShareMin,
  daemonWaitMs,
  delayFactor,
  delayFade,
  delayMsMax,
  heartbeatPeriodMinMs,
  livenessTickMs,
  longStallMs,
  missesBeforeProbe,
  missesMax,
  queuedMsMax,
  quietTickMs,
  returnPeriods,
  silentNodesMin,
  silentShareMax,
  tickLateMsMax,
} from './limits.ts';

/** All times are on the clock of `#runningMs`. */
interface Entry {
  readonly periodMs: number;
  readonly heardMs: number;
  /** How late recent heartbeats were. Shrinks with each punctual one. */
  readonly delayMs: number;
  /** When the node counts as down. */
  deadlineMs: number;
  /** When to send the next probe; undefined while the node is expected to be away. */
  probeMs: number | undefined;
}

function lateAtMs({ heardMs, periodMs, probeMs, deadlineMs }: Entry): number {
  return probeMs === undefined ? deadlineMs : heardMs + missesBeforeProbe * periodMs;
}

export interface TickResult {
  /** Nodes that have just gone down. They are forgotten until their next heartbeat. */
  readonly down: readonly string[];
  /** Silent nodes to send a message to, so that their machines can acknowledge it. */
  readonly probe: readonly string[];
  /** Whether any node has been silent long enough to be probed or to be down. */
  readonly isAnyLate: boolean;
}

export class Liveness {
  readonly #nodes = new Map<string, Entry>();
  /** The nodes that queue to register, and until when they may. */
  readonly #returning = new Set<string>();
  #queueEndMs = 0;
  /** The last tick, on the monotonic clock and in running time. */
  #tickMs: number;
  #ranMs = 0;
  /** The time from the last tick to the next one. */
  #pauseMs = livenessTickMs;
  /** When the last long stall of this process ended. */
  #resumedMs = Number.NEGATIVE_INFINITY;
  /** Until when a common silence is blamed on this manager. */
  #blameUntilMs: number | undefined;

  /** All `nowMs` are times of a monotonic clock. */
  constructor(nowMs: number) {
    this.#tickMs = nowMs;
  }

  get size(): number {
    return this.#nodes.size;
  }

  /** The period that the node is expected to keep; 0 for an unknown node. */
  periodMsOf(nodeId: string): number {
    return this.#nodes.get(nodeId)?.periodMs ?? 0;
  }

  /** Whether the node has been silent long enough for a probe, or is not known. */
  isLate(nodeId: string, nowMs: number): boolean {
    const entry = this.#nodes.get(nodeId);
    return entry === undefined || this.#runningMs(nowMs) >= lateAtMs(entry);
  }

  hasPeriodAbove(periodMs: number): boolean {
    return [...this.#nodes.values()].some((entry) => entry.periodMs > periodMs);
  }

  /** Records a heartbeat. The next one is due within `periodMs`. */
  beat(nodeId: string, periodMs: number, nowMs: number): void {
    const heardMs = this.#runningMs(nowMs);
    const before = this.#nodes.get(nodeId);
    if (this.#returning.delete(nodeId)) {
      this.#queueEndMs = heardMs + returnPeriods * (periodMs - heartbeatPeriodMinMs);
    }
    const lateMs =
      before?.probeMs === undefined ? 0 : Math.max(0, heardMs - before.heardMs - before.periodMs);
    const delayMs = Math.max(lateMs, (before?.delayMs ?? 0) * delayFade);
    const extraMs = Math.min(delayMsMax, delayMs * delayFactor);
    this.#nodes.set(nodeId, {
      periodMs,
      heardMs,
      delayMs,
      deadlineMs: heardMs + missesMax * periodMs + extraMs,
      probeMs: heardMs + missesBeforeProbe * periodMs,
    });
  }

  /**
   * Expects a node that a new leader knows only from the state, for `returnPeriods` or for
   * `awayMs`, whichever is longer.
   */
  expectReturn(nodeId: string, periodMs: number, nowMs: number, awayMs = 0): void {
    this.#returning.add(nodeId);
    this.expectWithin(nodeId, Math.max(awayMs, returnPeriods * periodMs), periodMs, nowMs);
  }

  /** Expects a node that is away. It is down unless it returns within `withinMs`. */
  expectWithin(nodeId: string, withinMs: number, periodMs: number, nowMs: number): void {
    const heardMs = this.#runningMs(nowMs);
    const deadlineMs = heardMs + withinMs;
    const entry = { periodMs, heardMs, delayMs: 0, deadlineMs, probeMs: undefined };
    this.#nodes.set(nodeId, entry);
  }

  /** Notes that the node has no session, but its machine is up. Never shortens its time. */
  awaitDaemon(nodeId: string): void {
    const entry = this.#nodes.get(nodeId);
    if (entry === undefined) return;
    entry.deadlineMs = Math.max(entry.deadlineMs, entry.heardMs + daemonWaitMs(this.size));
    entry.probeMs = undefined;
  }

  forget(nodeId: string): void {
    this.#returning.delete(nodeId);
    this.#nodes.delete(nodeId);
  }

  /**
   * Finds the nodes that are now down. `answers` tells whether a node's machine has acknowledged
   * everything that was sent to it.
   */
  tick(nowMs: number, answers: (nodeId: string) => boolean = () => false): TickResult {
    this.#ranMs = this.#runningMs(nowMs);
    if (nowMs - this.#tickMs - this.#pauseMs >= longStallMs) this.#resumedMs = this.#ranMs;
    this.#tickMs = nowMs;
    this.#pauseMs = livenessTickMs;
    const late = this.#lateNodes();
    const probes = { probe: this.#dueProbes(late), isAnyLate: late.length > 0 };
    // These nodes have probably given up their sessions and queue for new ones.
    if (late.length > this.#nodes.size * crowdShareMin) {
      for (const [nodeId, { probeMs }] of late)
        if (probeMs !== undefined) this.#returning.add(nodeId);
    }
    const silent = late.filter(([nodeId, entry]) => this.#isOverdue(entry, () => answers(nodeId)));
    if (silent.length === 0) {
      this.#blameUntilMs = undefined;
      return { down: [], ...probes };
    }
    if (this.#isProbablyOurFault(late.length, silent[0]?.[1].periodMs ?? 0)) {
      return { down: [], ...probes };
    }
    for (const [nodeId] of silent) this.forget(nodeId);
    return { down: silent.map(([nodeId]) => nodeId).sort(), ...probes };
  }

  /**
   * Returns the time from the last tick to the next one. A stall within it counts as silence, so it
   * ends a period before the first deadline. `periodMs` is the period of nodes that come meanwhile.
   */
  planTick(periodMs: number): number {
    let pauseMs = Math.min(quietTickMs, periodMs);
    for (const entry of this.#nodes.values()) {
      const nearMs = Math.min(lateAtMs(entry), entry.deadlineMs - entry.periodMs);
      pauseMs = Math.min(pauseMs, nearMs - this.#ranMs);
    }
    this.#pauseMs = Math.max(livenessTickMs, pauseMs);
    return this.#pauseMs;
  }

  /** Running time: a clock that stops while this process does not run. */
  #runningMs(nowMs: number): number {
    return this.#ranMs + Math.min(nowMs - this.#tickMs, this.#pauseMs + tickLateMsMax);
  }

  /** The nodes that are silent long enough for a probe, and absent nodes whose time is up. */
  #lateNodes(): [string, Entry][] {
    const late: [string, Entry][] = [];
    this.#nodes.forEach((entry, nodeId) => {
      if (this.#ranMs >= lateAtMs(entry)) late.push([nodeId, entry]);
    });
    return late;
  }

  #dueProbes(late: readonly [string, Entry][]): string[] {
    const probe: string[] = [];
    for (const [nodeId, entry] of late) {
      if (entry.probeMs === undefined || this.#ranMs < entry.probeMs) continue;
      entry.probeMs = this.#ranMs + entry.periodMs;
      probe.push(nodeId);
    }
    return probe;
  }

  /** Whether the node's time is up. Extends the deadline if its machine still answers. */
  #isOverdue(entry: Entry, answers: () => boolean): boolean {
    if (entry.deadlineMs > this.#ranMs) return false;
    // Counts from the deadline at the latest, so that repeated stalls hide no lost node.
    if (this.#ranMs < Math.min(this.#resumedMs, entry.deadlineMs) + afterStallMs) return false;
    // A node that has returned may lose its session in the crowd and has to queue again.
    if (this.#ranMs < Math.min(this.#queueEndMs, entry.heardMs + queuedMsMax)) return false;
    const isHung = entry.probeMs !== undefined && answers();
    const limitMs = entry.heardMs + daemonWaitMs(this.size);
    if (!isHung || this.#ranMs >= limitMs) return true;
    entry.deadlineMs = Math.min(limitMs, this.#ranMs + entry.periodMs);
    return false;
  }

  /** Counts the late nodes, because the deadlines of a common silence spread over a period. */
  #isProbablyOurFault(late: number, periodMs: number): boolean {
    const many = this.#nodes.size >= silentNodesMin && late > this.#nodes.size * silentShareMax;
    if (!many) return false;
    this.#blameUntilMs ??= this.#ranMs + missesMax * periodMs;
    return this.#ranMs < this.#blameUntilMs;
  }
}
