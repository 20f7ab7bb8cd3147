/**
 * A drain stops a running replica last: when its replacement runs or, if the two must not run together,
 * is prepared. That covers the services of all features. This one adds services with one replica each,
 * and a user who drains their nodes.
 */
import type { Random } from '#lib/random';
import { observedState } from '#model/base/task-state';
import { restartPolicyOf } from '#model/service/defaults';
import {
  NodeSpecAvailability,
  Placement,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
  TaskState,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { isDrainedCarefully, volumesOf } from '../support/ledger/operations.ts';
import { operatorOf } from '../support/membership/operator.ts';
import {
  deploy,
  removeAll,
  runningContainers,
  servicesNamed,
  specOf,
} from '../support/services.ts';
import { whyUnsettled } from '../support/settled.ts';
import {
  describe,
  isRunning,
  isWanted,
  labelOf,
  revisionOf,
  type TaskChange,
  type TaskRecord,
  taskLog,
} from '../support/task-log.ts';

const prefix = 'lone';
const names = [`${prefix}-front`, `${prefix}-worker`, `${prefix}-fixed`] as const;
/** The manual's deadline of a plain drain. */
const deadlineMs = 120_000;
const { START_FIRST } = UpdateConfigUpdateOrder;

/** What the manual promises for the service. Undefined where that depends on more than this. */
function orderOf({ spec }: Service): 'start-first' | 'stop-first' | undefined {
  if (spec?.update?.isOrderOpen === false) {
    return spec.update.order === START_FIRST ? 'start-first' : 'stop-first';
  }
  if ((spec?.task?.container?.mounts.length ?? 0) > 0) return undefined;
  if (spec?.annotations?.labels['shoal.route'] !== undefined) return 'start-first';
  return spec?.replicated?.replicas === 1 ? 'stop-first' : undefined;
}

class DrainJudge {
  readonly #cluster: SimCluster;
  /** When each task was first seen on a drained node. */
  readonly #drainedMs = new WeakMap<TaskRecord, number>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** The task's service, if the task runs on a drained node and nothing else may replace it. */
  #serviceOf({ task }: TaskRecord): Service | undefined {
    const { view, nowMs } = this.#cluster;
    if (view.node.get(task.nodeId)?.spec?.availability !== NodeSpecAvailability.DRAIN)
      return undefined;
    const service = view.service.get(task.serviceId);
    if (service?.spec?.replicated === undefined || service.release !== undefined) return undefined;
    const isLost = task.isLost || taskLog(this.#cluster).wasLost(task, nowMs);
    const isMarked = task.eviction !== '' || volumesOf(task).length > 0;
    const follows = service.spec.annotations?.labels['shoal.depends-on']?.includes(':restart');
    const isFree = !isLost && !isMarked && !follows && revisionOf(task) === revisionOf(service);
    return isRunning(task) && isFree ? service : undefined;
  }

  judge({ record, before }: TaskChange): void {
    const { task, slot } = record;
    const wasHeld = before === undefined || before.desiredState === TaskState.READY;
    if (wasHeld && task.desiredState === TaskState.RUNNING) {
      for (const old of slot.slice(0, slot.indexOf(record))) this.#checkStart(old, record);
    }
    const service = before && isWanted(before) ? this.#serviceOf(record) : undefined;
    if (service === undefined) return;
    if (!this.#drainedMs.has(record)) this.#drainedMs.set(record, this.#cluster.nowMs);
    if (task.desiredState === TaskState.SHUTDOWN) this.#checkStop(service, record);
  }

  #checkStart(old: TaskRecord, next: TaskRecord): void {
    const service = old.isStored && isWanted(old.task) ? this.#serviceOf(old) : undefined;
    if (service === undefined || orderOf(service) !== 'stop-first') return;
    const facts = `${labelOf(next.task)} may start beside ${describe(old.task)}`;
    this.#cluster.fail('a drain does not run a stop-first replica twice', facts);
  }

  #checkStop(service: Service, record: TaskRecord): void {
    const cluster = this.#cluster;
    const { task, slot } = record;
    const others = slot.filter((it) => it !== record && it.isStored && isWanted(it.task));
    const isStartFirst = orderOf(service) === 'start-first';
    const isReady = ({ task: next, runningMs }: TaskRecord): boolean =>
      isStartFirst ? runningMs !== undefined : observedState(next) >= TaskState.READY;
    if (others.some(isReady)) {
      cluster.count(`tasks drained ${isStartFirst ? 'start-first' : 'after a preparation'}`);
      return;
    }
    const isCareful = isDrainedCarefully(cluster.view.node.get(task.nodeId));
    if (!isCareful && this.#mayGiveUp(record, others)) {
      cluster.count('tasks drained without a replacement');
      return;
    }
    const next = others.map((it) => describe(it.task)).join(', ') || 'no replacement';
    cluster.fail('a drain stops a task last', `${labelOf(task)} was retired with ${next}`);
  }

  #mayGiveUp(record: TaskRecord, others: readonly TaskRecord[]): boolean {
    if (restartPolicyOf(record.task.spec).condition === RestartPolicyRestartCondition.NONE)
      return true;
    const sinceMs = this.#drainedMs.get(record) ?? 0;
    const hasNoPlace = ({ task }: TaskRecord): boolean =>
      task.nodeId === '' && task.status?.err !== '';
    const isLate = this.#cluster.nowMs - sinceMs >= deadlineMs - 1_000;
    return others.some(hasNoPlace) || isLate || !taskLog(this.#cluster).hasOneLeaderSince(sinceMs);
  }
}

function specsOf(cluster: SimCluster, random: Random): ServiceSpec[] {
  const image = `${prefix}:1`;
  const update = UpdateConfig.create({ order: START_FIRST, parallelism: 1 });
  const constraints = [`node.hostname==${pick(random, cluster.hosts).name}`];
  const [front, worker, fixed] = names;
  return [
    specOf(front, { image, service: { update } }),
    specOf(worker, { image }),
    specOf(fixed, { image, task: { placement: Placement.create({ constraints }) } }),
  ];
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(prefix);
  const judge = new DrainJudge(cluster);
  taskLog(cluster).onCommit((changes) => {
    for (const change of changes) {
      judge.judge(change);
      const { departure, desiredState } = change.record.task;
      if (departure?.isStuck && desiredState === TaskState.RUNNING)
        cluster.count('tasks kept by a careful drain');
    }
  });
  const drain = (random: Random): Promise<void> => {
    const hosts = runningContainers(cluster, pick(random, names)).map(({ host }) => host);
    return operatorOf(cluster).setAside(random, pick(random, ['drain', 'keep']), hosts);
  };
  return {
    setUp: async (random) => {
      for (const spec of specsOf(cluster, random)) await deploy(cluster, random, spec);
    },
    operations: { 'drain a lone replica': { everyMs: 12_000, isAlways: true, run: drain } },
    unsettled: () =>
      servicesNamed(cluster, prefix)
        .map((service) => whyUnsettled(cluster, service, () => false))
        .find((problem) => problem !== undefined),
    tearDown: () => removeAll(cluster, prefix),
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: [
    'tasks drained start-first',
    'tasks drained after a preparation',
    'tasks drained without a replacement',
    'tasks kept by a careful drain',
  ],
  start,
};
