/**
 * Disks that are full, read-only or slow, and damaged files. A disk that takes no writes stops new
 * work and nothing else: the node keeps its session, says why, and returns by itself.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { MountType, type Node, NodeStatusState, type Task, TaskState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import type { DiskTrouble } from '../host-disk.ts';
import { damageFile, refuseWrites, restartDaemon } from '../support/disks.ts';
import { nodeChangesSince } from '../support/members.ts';

/** The files whose damage needs no operator. That of the identity or the Raft log does. */
const replaceableFiles = [
  'worker/tasks',
  'worker/tasks',
  'worker/dependencies',
  'network/tables.json',
  'network/tables.journal',
  'network/block',
  'network/wireguard.key',
  'local-block',
];
/** What containerd writes for a call. */
const runtimeBytes: Readonly<Record<string, number>> = {
  'images.pull': 1_000_000,
  'containers.create': 32_000,
  'containers.start': 16_000,
  'containers.remove': 16_000,
};
const errorTexts = { ENOSPC: 'no space left on device', EROFS: 'read-only file system' };
const startRule = 'a daemon starts on a disk that takes no writes';
/** An agent repeats a failed start within 15 s, and the attempt takes time. */
const startRetryMsMax = 17_000;
/** A node looks at its disks every 4 s. */
const noticeMsMax = 5_000;
/** It may have to register again to report the result. */
const reportMsMax = 12_000;
/** The scheduler may have planned before the condition was stored. */
const planMsMax = 1_000;
/** Longer than the time for which any fault can delay a node's heartbeats. */
const aftermathMs = 40_000;

function victimOf(cluster: SimCluster, random: Random): SimHost {
  const host = pick(random, cluster.hosts);
  return random.integer(4) === 0 ? (cluster.leader ?? host) : host;
}

function diskConditionOf(node: Node | undefined): string | undefined {
  return node?.description?.conditions.find(({ type }) => type.startsWith('disk-'))?.type;
}

function noWrites(cluster: SimCluster, kind: DiskTrouble['kind']): Action {
  return {
    everyMs: 20_000,
    run: async (random) => {
      const host = victimOf(cluster, random);
      const over = refuseWrites(cluster, random, host, kind);
      if (random.integer(2) === 0) {
        await cluster.sleep(pick(random, [0, 1_000, 4_000]));
        if (host.disk.trouble !== undefined) {
          cluster.count('daemons started on a disk that takes no writes');
          await restartDaemon(cluster, host, pick(random, ['restart', 'kill'] as const));
        }
      }
      await over;
    },
  };
}

async function slowDown(cluster: SimCluster, random: Random): Promise<void> {
  const host = victimOf(cluster, random);
  if (host.disk.slowMs > 0) return;
  host.disk.slowMs = pick(random, [50, 400, 3_000]);
  const detail = ` (up to ${host.disk.slowMs} ms a write)`;
  await cluster.fault('slow disk', [host], pick(random, [1_000, 8_000, 30_000]), { detail });
  host.disk.slowMs = 0;
}

/** The daemon reads these files only when it starts. */
function damageAtStart(cluster: SimCluster, random: Random): Promise<void> {
  const host = pick(random, cluster.hosts);
  const kind = pick(random, ['restart', 'kill', 'power cut'] as const);
  return restartDaemon(cluster, host, kind, () => {
    const all = replaceableFiles.map((name) => `${paths.dataRoot}/${name}`);
    const present = all.filter((path) => host.disk.memory.has(path));
    if (present.length > 0) damageFile(cluster, random, host, pick(random, present));
  });
}

/** containerd keeps its database and its layers on the same disk. */
function refuseRuntimeWrites(host: SimHost, call: string): void {
  const addedBytes = host.disk.trouble && runtimeBytes[call];
  if (addedBytes === undefined) return;
  const path = `${paths.dataRoot}/containerd`;
  const code = host.disk.admit({ path, addedBytes, replacedBytes: 0 });
  if (code !== undefined) throw new ShoalError('unknown', `write ${path}: ${errorTexts[code]}`);
}

class DiskRules {
  readonly #cluster: SimCluster;
  /** Since when the store has a condition of the disk, by the id of the node. */
  readonly #reportedMs = new Map<string, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', (commit, view) => this.#onCommit(commit, view));
    cluster.on('log', (host, _level, message, fields) => {
      if (message.startsWith('this manager takes part again')) cluster.count('managers resumed');
      const isOfDisk = 'reason' in fields && /ENOSPC|EROFS/.test(String(fields.reason));
      if (message === 'the membership of this node was not resumed' && host.disk.trouble) {
        // A leave or join that was interrupted leaves a part of a membership.
        const isChanging = nodeChangesSince(cluster, cluster.nowMs, host).some(
          ({ kind }) => kind === 'leave' || kind === 'remove',
        );
        const hasOtherCause = !isOfDisk && (isChanging || this.#hadKernelFailures(host));
        if (!hasOtherCause) cluster.fail(startRule, `${host.name}: ${JSON.stringify(fields)}`);
      }
      if (message === 'the agent cannot start yet' && isOfDisk) {
        cluster.fail(startRule, `${host.name}: ${fields.reason}`);
      }
      const reason = message === 'session ended' && 'err' in fields ? String(fields.err) : '';
      // The leader's own disk is a good reason. Its error does not begin with the code.
      if (/^(ENOSPC|EROFS)/.test(reason)) {
        cluster.fail('a disk that takes no writes ends no session', `${host.name}: ${reason}`);
      }
    });
  }

  /**
   * Whether the host's disk has been the only trouble since then, and has not cost the managers
   * their leader.
   */
  #isOnlyTrouble(host: SimHost, sinceMs: number): boolean {
    const cluster = this.#cluster;
    const faults = cluster.faultsSince(sinceMs);
    return (
      faults.length > 0 &&
      faults.every(
        ({ kind, hosts }) => /^(full|read-only) disk$/.test(kind) && hosts[0] === host,
      ) &&
      nodeChangesSince(cluster, sinceMs).length === 0 &&
      cluster.leader !== undefined
    );
  }

  #onCommit({ changes }: Commit, view: ReadTx): void {
    for (const change of changes) {
      if (change.kind === 'remove') continue;
      if (change.table === 'node') this.#onNode(change.object, change.previous);
      if (change.table === 'task') this.#onTask(change.object, change.previous, view);
    }
  }

  #onTask(task: Task, previous: Task | undefined, view: ReadTx): void {
    const cluster = this.#cluster;
    const sinceMs = this.#reportedMs.get(task.nodeId);
    if (task.serviceId === '' || sinceMs === undefined) return;
    if (cluster.nowMs - sinceMs < planMsMax || !this.#hasPromptLeader(sinceMs)) return;
    const facts = `task ${task.id} on ${view.node.get(task.nodeId)?.description?.hostname}`;
    const { PENDING, ASSIGNED, RUNNING, SHUTDOWN } = TaskState;
    if (task.status?.state === ASSIGNED && previous?.status?.state === PENDING) {
      cluster.fail('a node whose disk takes no writes gets no new tasks', facts);
    }
    const isStopped = previous?.desiredState === RUNNING && task.desiredState === SHUTDOWN;
    const hasVolume = task.spec?.container?.mounts.some(({ type }) => type === MountType.VOLUME);
    const isUp = view.node.get(task.nodeId)?.status?.state === NodeStatusState.READY;
    if (!isStopped || !hasVolume || !isUp || task.status?.state !== RUNNING) return;
    if (nodeChangesSince(cluster, sinceMs).length > 0) return;
    cluster.fail('an update stops no task whose volume is on a disk that takes no writes', facts);
  }

  /** Whether no fault can have held up a transaction since then. */
  #hasPromptLeader(sinceMs: number): boolean {
    return this.#cluster.faultsSince(sinceMs).every(({ kind }) => /^(full|read-only) /.test(kind));
  }

  #onNode(node: Node, previous: Node | undefined): void {
    const cluster = this.#cluster;
    if (diskConditionOf(node) === undefined) this.#reportedMs.delete(node.id);
    else if (!this.#reportedMs.has(node.id)) {
      this.#reportedMs.set(node.id, cluster.nowMs);
      cluster.count('disks reported to the managers');
    }
    const isDown = (one: Node | undefined): boolean => one?.status?.state === NodeStatusState.DOWN;
    const host = isDown(node) && !isDown(previous) ? cluster.hostOf(node.id) : undefined;
    if (host !== undefined && this.#isOnlyTrouble(host, cluster.nowMs - aftermathMs)) {
      cluster.fail('a node whose disk takes no writes stays up', `${host.name} is declared down`);
    }
  }

  #hadKernelFailures(host: SimHost): boolean {
    const faults = this.#cluster.faultsSince(this.#cluster.nowMs - startRetryMsMax, host);
    return faults.some(({ kind }) => kind === 'failing kernel calls');
  }

  check(): void {
    const cluster = this.#cluster;
    for (const host of cluster.hosts) {
      const kind = host.disk.trouble?.kind;
      const agent = host.daemon?.swarm?.node?.agent;
      if (kind === undefined || agent === undefined) continue;
      const sinceMs = cluster.nowMs - noticeMsMax;
      const [fault, ...others] = cluster.faultsSince(sinceMs, host);
      if (fault === undefined || others.length > 0 || fault.fromMs > sinceMs) continue;
      if (nodeChangesSince(cluster, sinceMs, host).length > 0) continue;
      if (agent.problem !== undefined && this.#hadKernelFailures(host)) continue;
      const facts = `${host.name}, whose disk is ${kind}`;
      if (agent.networks === undefined)
        cluster.fail(startRule, `${facts}, has not resumed its tasks`);
      const isDue =
        cluster.nowMs - fault.fromMs > reportMsMax &&
        // A manager whose log fails may be the only one.
        host.daemon?.manager === undefined &&
        this.#isOnlyTrouble(host, cluster.nowMs - aftermathMs);
      const { description } = isDue ? (cluster.view.node.get(host.nodeId) ?? agent) : agent;
      if (description?.conditions.some(({ type }) => type === `disk-${kind}`) === true) continue;
      cluster.fail('a node says that its disk takes no writes', `${facts}, does not`);
    }
  }

  unsettled(): string | undefined {
    const { hosts, view } = this.#cluster;
    for (const { name, nodeId, daemon } of hosts) {
      const { condition, failure } = daemon?.manager?.raft.status() ?? {};
      if (condition === 'failed') return `the manager of ${name} stays out: ${failure}`;
      const stale = view.node
        .get(nodeId)
        ?.description?.conditions.find(({ type }) => /^(disk-|manager-stopped)/.test(type));
      if (stale !== undefined) return `${name} still reports "${stale.summary}"`;
    }
    return undefined;
  }
}

function start(cluster: SimCluster): Behaviour {
  const rules = new DiskRules(cluster);
  cluster.on('effect', refuseRuntimeWrites);
  return {
    faults: {
      'full disk': noWrites(cluster, 'full'),
      'read-only disk': noWrites(cluster, 'read-only'),
      'slow disk': { everyMs: 25_000, run: (random) => slowDown(cluster, random) },
      'damaged file': { everyMs: 15_000, run: (random) => damageAtStart(cluster, random) },
    },
    check: () => rules.check(),
    unsettled: () => rules.unsettled(),
  };
}

export const feature: Feature = {
  mustBeSeen: [
    'fault: full disk',
    'fault: read-only disk',
    'fault: slow disk',
    'fault: damaged file',
    'daemons started on a disk that takes no writes',
    'disks reported to the managers',
    'managers resumed',
  ],
  start,
};
