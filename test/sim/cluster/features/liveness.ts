/**
 * A node is declared down neither sooner nor much later than the manual promises for what happened
 * to it, and a healthy node never.
 */
import type { Commit } from '#manager/state/store/types';
import { msOfDuration } from '#model/base/time';
import { formerHeartbeatMs } from '#model/cluster/heartbeat';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { Leadership } from '../support/leadership.ts';
import { nodeChangesSince } from '../support/members.ts';
import { type Cause, type Silence, Silences } from '../support/silences.ts';
import { restartWithinMs } from '../support/victims.ts';

/** The times of `docs/reference/services.md` and `docs/internals/scheduling.md`. */
const promised = { misses: 3, daemonMs: 15_000, newLeaderPeriods: 6, lateExtraMs: 6_000 };
/** Messages and the samples of this feature take time. */
const earlyMsMax = 400;
/** The leader notices that it has lost its majority, or commits its decision. */
const lateMsMax = 3_000;
/** After this time without any fault, the leader has forgotten that heartbeats were late. */
const quietMs = 12_000;

interface Setting {
  readonly periodMs: number;
  untilMs: number;
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

class LivenessJudge {
  readonly #cluster: SimCluster;
  /** The ids of the nodes that could not take their role. */
  readonly #unfit = new Set<string>();
  readonly #leadership: Leadership;
  readonly #silences: Silences;
  readonly #settings: Setting[] = [{ periodMs: 1_000, untilMs: Number.POSITIVE_INFINITY }];
  /** By node: what is wrong with the last decision that it is down. It may never be committed. */
  readonly #objections = new Map<string, string | undefined>();
  /** By node: when the store last showed it as ready, and since when it has been out of reach. */
  readonly #readyMs = new Map<string, number>();
  readonly #lostSinceMs = new Map<string, number>();
  /**
   * When each manager last took office, by its log. The samples miss a leader whose daemon stops,
   * and cannot tell a registration that a leader has inherited from one that it has accepted.
   */
  readonly #electedMs = new Map<SimHost, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#leadership = new Leadership(cluster);
    this.#silences = new Silences(cluster);
    cluster.on('commit', (commit) => this.#onCommit(commit));
    cluster.on('log', (leader, _level, message, fields) => {
      if (message === 'this manager leads the swarm') this.#electedMs.set(leader, cluster.nowMs);
      if (message === 'this node cannot take its role') this.#unfit.add(leader.nodeId);
      if (message !== 'node is down' || !('nodeId' in fields)) return;
      const nodeId = String(fields.nodeId);
      this.#objections.set(nodeId, this.#objectionTo(nodeId, leader));
    });
  }

  check(): void {
    this.#leadership.sample();
    this.#silences.sample();
    for (const node of this.#cluster.view.node.all()) this.#checkLost(node);
  }

  #onCommit({ changes }: Commit): void {
    const { nowMs } = this.#cluster;
    for (const { table, object, previous, kind } of changes) {
      if (table === 'cluster') {
        const period = object.spec?.dispatcher?.heartbeatPeriod;
        const last = this.#settings.at(-1);
        if (period === undefined || last === undefined) continue;
        last.untilMs = nowMs;
        this.#settings.push({ periodMs: msOfDuration(period), untilMs: Number.POSITIVE_INFINITY });
      } else if (table === 'node' && kind === 'update') {
        const [before, after] = [previous?.status?.state, object.status?.state];
        if (after === NodeStatusState.READY && before !== after)
          this.#readyMs.set(object.id, nowMs);
        if (after === NodeStatusState.DOWN && before !== after) this.#onDown(object);
      }
    }
  }

  #onDown(node: Node): void {
    const cluster = this.#cluster;
    const host = cluster.hostOf(node.id);
    const changes = nodeChangesSince(cluster, 0).filter(({ nodeId }) => nodeId === node.id);
    // A node that has never registered has not been seen to be healthy.
    if (host === undefined || node.description === undefined) return;
    cluster.tell(`${host.name} is down: ${node.status?.message}`);
    if (changes.some(({ kind }) => kind === 'leave' || kind === 'remove')) return;
    const isShutDown = node.status?.shutdownAt !== undefined;
    if (isShutDown && cluster.faultsSince(0, host).some(({ kind }) => kind === 'reboot')) return;
    // A node undoes a join that has failed, and says goodbye.
    if (isShutDown && this.#unfit.has(node.id)) return;
    const objection = this.#objections.has(node.id)
      ? this.#objections.get(node.id)
      : 'no leader has logged that decision';
    this.#objections.delete(node.id);
    cluster.count('nodes declared down');
    if (objection === undefined) return;
    cluster.fail('a node is down only after the promised time', `${host.name}: ${objection}`);
  }

  /** The periods that a node may have had since then: it learns a new one with a heartbeat. */
  #periodsSince(sinceMs: number): number[] {
    return this.#settings
      .filter(({ periodMs, untilMs }) => untilMs + periodMs + earlyMsMax >= sinceMs)
      .map(({ periodMs }) => periodMs);
  }

  #objectionTo(nodeId: string, leader: SimHost): string | undefined {
    const cluster = this.#cluster;
    const host = cluster.hostOf(nodeId);
    if (host === undefined) return undefined;
    this.#leadership.sample();
    const silences = this.#silences.lasting(host, leader);
    const [first] = silences;
    if (first === undefined) return `nothing keeps it from the leader ${leader.name}`;
    const periodMs = Math.min(...this.#periodsSince(first.fromMs));
    const sinceMs = this.#electedMs.get(leader) ?? 0;
    const ledMs = cluster.nowMs - sinceMs;
    const isNew = (this.#readyMs.get(nodeId) ?? 0) <= sinceMs;
    if (isNew && ledMs < promised.newLeaderPeriods * periodMs - earlyMsMax) {
      return `${leader.name} has led for only ${seconds(ledMs)}`;
    }
    const causes = silences.map((silence) => this.#causeOf(silence, host, isNew));
    const dueMs = Math.min(
      ...this.#periodsSince(first.fromMs).flatMap((each) => causes.map((it) => waitMs(it, each))),
    );
    const silentMs = cluster.nowMs - this.#silences.unheardSinceMs(host, first);
    const story = [...new Set(silences.map(({ what }) => what))].join(', ');
    if (silentMs >= dueMs - earlyMsMax) return undefined;
    return `${seconds(silentMs)} after ${story}, but it has at least ${seconds(dueMs)}`;
  }

  /** What the leader can know about a silence. */
  #causeOf({ cause, what, fromMs }: Silence, host: SimHost, isNewLeader: boolean): Cause {
    const others = this.#cluster
      .faultsSince(fromMs - quietMs)
      .filter((fault) => fault.fromMs <= fromMs + lateMsMax && fault.kind !== 'clock');
    const isAnnounced = what !== 'restart' || (others.length === 1 && host.nodeId === '');
    if (what === 'restart' && isAnnounced && this.#leadership.sinceMs < fromMs - quietMs) {
      return 'restart';
    }
    // A new leader has no connection that could tell it whether the machine is up.
    return cause === 'machine' || isNewLeader ? 'machine' : 'daemon';
  }

  #checkLost({ id, status }: Node): void {
    const cluster = this.#cluster;
    const { host: leader, steadySinceMs } = this.#leadership;
    const host = cluster.hostOf(id);
    if (host === undefined || leader === undefined) return;
    const isCut = cluster.world.links.isCut(host.address, leader.address);
    const isLost = isCut || host.nodeId !== id || host.daemon?.process.isFrozen === true;
    const lostSinceMs = isLost ? (this.#lostSinceMs.get(id) ?? cluster.nowMs) : undefined;
    if (lostSinceMs === undefined || status?.state === NodeStatusState.DOWN) {
      this.#lostSinceMs.delete(id);
      return;
    }
    this.#lostSinceMs.set(id, lostSinceMs);
    // The samples miss a return between two faults.
    const starts = cluster.faultsSince(lostSinceMs, host).map(({ fromMs }) => fromMs);
    const sinceMs = Math.max(lostSinceMs, steadySinceMs, ...starts);
    if (cluster.nowMs - sinceMs <= this.#lostMsMax(host, sinceMs, isCut)) return;
    const facts = `${host.name} has been out of reach for ${seconds(cluster.nowMs - sinceMs)}`;
    cluster.fail('a lost node is declared down', `${facts}, and ${leader.name} leads`);
  }

  #lostMsMax(host: SimHost, sinceMs: number, isCut: boolean): number {
    const cluster = this.#cluster;
    // A new leader expects the former period from each node that has not told it otherwise.
    const formerMs = formerHeartbeatMs(cluster.view.cluster.all()[0]);
    const periodMs = Math.max(formerMs, ...this.#periodsSince(sinceMs - quietMs));
    const missedMs = promised.misses * periodMs;
    const faults = cluster.faultsSince(sinceMs - quietMs);
    const readyMs = Math.max(
      0,
      ...cluster.view.node.all().map(({ id }) => this.#readyMs.get(id) ?? 0),
    );
    const isAlone = faults.length === 1 && host.nodeId === '' && readyMs < sinceMs - quietMs;
    if (isCut && isAlone && periodMs === 1_000) return missedMs + lateMsMax;
    if (cluster.faultsSince(0, host).some(({ kind }) => kind === 'restart')) {
      return restartWithinMs + missedMs + lateMsMax;
    }
    const ownMs = Math.max(promised.daemonMs, missedMs + Math.max(missedMs, promised.lateExtraMs));
    // The leader waits one more round if most nodes are silent, and longer while nodes return.
    const crowdMs = missedMs + promised.newLeaderPeriods * (periodMs - 1_000);
    return ownMs + crowdMs + lateMsMax;
  }
}

/** How long after the start of a fault a node may be down. Its last heartbeat came before. */
function waitMs(cause: Cause, periodMs: number): number {
  const missedMs = promised.misses * periodMs;
  if (cause === 'restart') return restartWithinMs;
  return (cause === 'machine' ? missedMs : Math.max(missedMs, promised.daemonMs)) - periodMs;
}

export const feature: Feature = {
  drivenBy: ['crashes'],
  mustBeSeen: ['nodes declared down'],
  start: (cluster) => {
    const judge = new LivenessJudge(cluster);
    return { check: () => judge.check() };
  },
};
