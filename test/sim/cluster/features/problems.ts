/**
 * The list of problems, in both directions. A node that stays off and a program that keeps crashing
 * are listed in time. After convergence, only what is still wrong is listed, and in the end nothing.
 */

import type { Random } from '#lib/random';
import { isActive } from '#manager/tasks/orchestrator/task';
import { observedState } from '#model/base/task-state';
import { durationOfMs, msOfTimestamp } from '#model/base/time';
import { isOfKind, problemRecords } from '#model/problems/open';
import { isBetweenRuns } from '#model/schedule/status';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  NodeRole,
  NodeSpecAvailability,
  NodeStatusState,
  type Problem,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { Outcome, SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { Leadership } from '../support/leadership.ts';
import {
  deploy,
  findService,
  nameOf,
  removeAll,
  runningContainers,
  serviceNameOf,
  specOf,
} from '../support/services.ts';
import { isPaused } from '../support/settled.ts';
import { endedByItself, taskLog } from '../support/task-log.ts';
import { victimOf } from '../support/victims.ts';

const name = 'ailing';
/** The times of `docs/reference/problems.md`, two rounds of the leader, and for a loop two crashes. */
const listedWithinMs = { node: 21_000, loop: 32_000 };
/** Long enough for those times, also if the lost node was the leader. */
const lastingMs = 40_000;
/** A run does not wait for a longer calm. */
const awaitedCalmMsMax = 60_000;
const lookPeriodMs = 1_000;
/** The program runs for 0.7 s, and is restarted after 2 s. */
const crashGapMsMax = 4_000;
/** These faults keep nothing but their own host from the leader. */
const localFaults = ['power cut', 'kill', 'restart', 'reboot', 'pause'];

function listed({ view }: SimCluster): readonly Problem[] {
  return problemRecords.all(view);
}

/** Requires that what has lasted under one leader is listed. */
class Watch {
  readonly #cluster: SimCluster;
  readonly #leadership: Leadership;
  /** By the id of the node. */
  readonly #offSinceMs = new Map<string, number>();
  #loop = { sinceMs: 0, lastMs: Number.NEGATIVE_INFINITY };
  readonly #counted = new Set<string>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#leadership = new Leadership(cluster);
    cluster.on('container', (host, { kind }, request) => {
      if (kind === 'exit' && serviceNameOf(request) === name) this.#onCrash(host);
    });
  }

  check(): void {
    const { view, nowMs } = this.#cluster;
    this.#leadership.sample();
    for (const { id, role, spec, status } of view.node.all()) {
      // The feature `liveness` checks that such a node is declared down in time.
      const isLost = status?.state === NodeStatusState.DOWN && status.shutdownAt === undefined;
      const isSpare = role === NodeRole.WORKER && spec?.availability === NodeSpecAvailability.DRAIN;
      const host = isLost && !isSpare ? this.#cluster.hostOf(id) : undefined;
      if (host === undefined || host.daemon !== undefined) {
        this.#offSinceMs.delete(id);
        continue;
      }
      const sinceMs = this.#offSinceMs.get(id) ?? nowMs;
      this.#offSinceMs.set(id, sinceMs);
      if (!this.#hasLasted(sinceMs, listedWithinMs.node)) continue;
      this.#require(
        'lost nodes',
        host.name,
        (one) => one.nodeId === id && isOfKind(one, 'node-down', 'link-cut'),
      );
    }
  }

  hasRequired(object: string): boolean {
    return this.#counted.has(object);
  }

  #onCrash(host: SimHost): void {
    const cluster = this.#cluster;
    const { nowMs } = cluster;
    const { sinceMs, lastMs } = this.#loop;
    const mayBeUnheard = cluster
      .faultsSince(nowMs - crashGapMsMax)
      .filter(({ kind }) => kind !== 'clock')
      .some(({ kind, hosts }) => hosts.includes(host) || !localFaults.includes(kind));
    const isBroken = findService(cluster, name)?.spec?.task?.container?.image.includes(':1');
    const goesOn = isBroken && !mayBeUnheard && nowMs - lastMs <= crashGapMsMax;
    this.#loop = { sinceMs: goesOn ? sinceMs : nowMs, lastMs: nowMs };
    this.#leadership.sample();
    if (!this.#hasLasted(this.#loop.sinceMs, listedWithinMs.loop)) return;
    this.#require(
      'crash loops',
      name,
      (one) => one.objectName === name && one.kind === 'crash-loop',
    );
  }

  #hasLasted(sinceMs: number, forMs: number): boolean {
    return this.#cluster.nowMs - Math.max(sinceMs, this.#leadership.steadySinceMs) > forMs;
  }

  #require(what: string, object: string, isIt: (problem: Problem) => boolean): void {
    const cluster = this.#cluster;
    if (!listed(cluster).some(isIt)) {
      cluster.fail('a lasting failure is listed', `the ${what} lack ${object}`);
    }
    if (!this.#counted.has(object)) cluster.count(`${what} that had to be listed`);
    this.#counted.add(object);
  }
}

/** Whether fewer containers run than the service has replicas. */
function lacksReplicas(cluster: SimCluster, service: Service): boolean {
  const slots = taskLog(cluster)
    .slotsOf(service.id)
    .filter((slot) => slot.some((it) => it.isStored && it.task.desiredState < TaskState.REMOVE));
  return runningContainers(cluster, nameOf(service)).length < Math.max(1, slots.length);
}

/** Whether a task has no address or no node. In a start-first update, the old one runs meanwhile. */
function hasUnplaced({ view }: SimCluster, { id }: Service): boolean {
  return view.task
    .where('service', id)
    .some((task) => isActive(task) && task.nodeId === '' && Boolean(task.status?.err));
}

/** Whether the present image of a replica has ended by itself. No run lasts until that is forgiven. */
function hasCrashed(cluster: SimCluster, { id }: Service): boolean {
  return taskLog(cluster)
    .slotsOf(id)
    .some((slot) => {
      const images = slot
        .filter((it) => it === slot.at(-1) || observedState(it.task) === TaskState.RUNNING)
        .map(({ task }) => task.spec?.container?.image);
      return slot.some(
        ({ task }) => endedByItself(task) && images.includes(task.spec?.container?.image),
      );
    });
}

/** Whether the problem may outlast the faults, because only a user or a long calm ends it. */
function isStillTrue(cluster: SimCluster, { kind, serviceId, calmMs, since }: Problem): boolean {
  const { view } = cluster;
  if (kind === 'node-unsteady') return cluster.faultsSince(cluster.nowMs - calmMs).length > 0;
  if (kind === 'backup') return trackedVolumes.all(view).some((it) => it.backupError !== '');
  const service = view.service.get(serviceId);
  if (service === undefined) return false;
  if (calmMs > awaitedCalmMsMax) return true;
  if (kind === 'drill') return Boolean(service.jobStatus?.schedule?.drill?.error);
  if (kind === 'runs-skipped') {
    return service.jobStatus?.schedule?.skippedAt !== undefined || !isBetweenRuns(service);
  }
  // If each run replaces the one before it, none proves that the job works again.
  const schedule = kind === 'job-failed' ? service.jobStatus?.schedule : undefined;
  if (schedule && msOfTimestamp(schedule.succeededAt) < msOfTimestamp(since)) return true;
  if (kind === 'update-paused') return isPaused(service);
  if (kind === 'update-aborted') {
    return service.updateStatus?.state === UpdateStatusUpdateState.ROLLBACK_COMPLETED;
  }
  if (kind === 'crash-loop' || kind === 'out-of-memory') return hasCrashed(cluster, service);
  if (kind === 'missing-replicas' && hasUnplaced(cluster, service)) return true;
  const lacks = ['missing-replicas', 'waits-for-data', 'job-failed', 'route-down'];
  return lacks.includes(kind) && lacksReplicas(cluster, service);
}

function textOf(problem: Problem | undefined): string | undefined {
  return problem && `${problem.kind} of ${problem.objectName} is listed: ${problem.cause}`;
}

function deployAiling(cluster: SimCluster, random: Random, tag: number): Promise<Outcome<unknown>> {
  const condition = RestartPolicyRestartCondition.ANY;
  const restart = RestartPolicy.create({ condition, delay: durationOfMs(2_000) });
  return deploy(cluster, random, specOf(name, { image: `${name}:${tag}`, task: { restart } }));
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name, ({ image }) => (image.includes(':1') ? { exitAfterMs: 700, code: 1 } : {}));
  const watch = new Watch(cluster);
  const begun = { loop: false, outage: false };
  const loop = async (random: Random): Promise<void> => {
    if (begun.loop) return;
    begun.loop = true;
    // A creation with an unknown result may take effect later, and nobody would then repair it.
    while ((await deployAiling(cluster, random, 1)).error) await cluster.sleep(lookPeriodMs);
    // Other faults excuse the leader for a while, so the loop may have to outlast them.
    for (let calmMs = 0; calmMs < lastingMs && !watch.hasRequired(name);) {
      await cluster.sleep(lookPeriodMs);
      if (cluster.isCalm) calmMs += lookPeriodMs;
      if (findService(cluster, name) === undefined) return;
    }
    while ((await deployAiling(cluster, random, 2)).error) await cluster.sleep(lookPeriodMs);
  };
  const outage = async (random: Random): Promise<void> => {
    const host = victimOf(cluster, random);
    if (begun.outage || host.daemon === undefined) return;
    begun.outage = true;
    const over = cluster.fault('power cut', [host], lastingMs);
    host.powerCut();
    await over;
    host.start();
  };
  return {
    faults: {
      'long crash loop': { everyMs: 5_000, run: loop },
      'long power cut': { everyMs: 5_000, run: outage },
    },
    check: () => watch.check(),
    unsettled: () => textOf(listed(cluster).find((one) => !isStillTrue(cluster, one))),
    tearDown: () => removeAll(cluster, name),
    leftover: () =>
      (findService(cluster, name) && `the service ${name} exists`) ??
      textOf(
        listed(cluster).find(
          (one) => !['backup', 'node-unsteady'].includes(one.kind) || !isStillTrue(cluster, one),
        ),
      ),
  };
}

export const feature: Feature = {
  mustBeSeen: ['lost nodes that had to be listed', 'crash loops that had to be listed'],
  start,
};
