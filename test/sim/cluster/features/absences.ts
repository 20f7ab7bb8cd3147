/**
 * Users update and roll back services with a replica on each node, while nodes stay away. A replica
 * without a place blocks no other, and a database never loses a second member to an update. A lone
 * replica with data goes back from a release that cannot start. `updates.ts` checks when it must not.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  Mount,
  MountType,
  NodeStatusState,
  Placement,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateServiceRequestRollback,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { isBad } from '../support/rollback-judge.ts';
import {
  deploy,
  findService,
  nameOf,
  removeAll,
  servicesNamed,
  specOf,
  update,
} from '../support/services.ts';
import { isPaused, isUpdating, whyUnsettled } from '../support/settled.ts';
import {
  describe,
  isRunning,
  isWanted,
  labelOf,
  revisionOf,
  type TaskChange,
  taskLog,
} from '../support/task-log.ts';

const prefix = 'away';
const names = { spread: 'away-web', members: 'away-db', lone: 'away-desk' } as const;
type Kind = keyof typeof names;
const kinds = Object.keys(names) as Kind[];
const images = ['away:1', 'away:2', 'away:3', 'away-crash:1', 'away-broken:1'];
const monitorMs = 1_000;
/** An update that stands still for this long waits for something other than its monitor period. */
const stillMs = 8_000;
const startMs = 4_000;
const repairPeriodMs = 5_000;
/** Longer than a run, so the node returns only when all faults end. */
const absenceMs = 3_600_000;

const lacksPlace = ({ status }: Task): boolean =>
  status?.state === TaskState.PENDING && status.err !== '';

function specFor(kind: Kind, image: string, replicas: number, random: Random): ServiceSpec {
  const source = '{{.Service.Name}}-{{.Task.Slot}}';
  const volume = Mount.create({ type: MountType.VOLUME, source, target: '/data' });
  const { PAUSE, ROLLBACK } = UpdateConfigFailureAction;
  const failureAction = kind === 'lone' ? PAUSE : pick(random, [PAUSE, ROLLBACK]);
  const rollback = UpdateConfig.create({ parallelism: 1, monitor: durationOfMs(monitorMs) });
  const config = { ...rollback, failureAction, isFailureActionOpen: failureAction === PAUSE };
  return specOf(names[kind], {
    image,
    replicas,
    container: {
      mounts: kind === 'spread' ? [] : [volume],
      env: kind === 'members' ? ['SLOT={{.Task.Slot}}'] : [],
    },
    task: {
      placement: Placement.create({ maxReplicas: 1 }),
      restart: RestartPolicy.create({
        condition: RestartPolicyRestartCondition.ANY,
        delay: durationOfMs(1_000),
      }),
    },
    service: { update: config, rollback },
  });
}

function deployKind(cluster: SimCluster, random: Random, kind: Kind, image: string) {
  const wanted = { spread: cluster.hosts.length, members: 3, lone: 1 }[kind];
  return deploy(cluster, random, specFor(kind, image, wanted, random));
}

/** One node at a time, and never the only manager. */
async function stayAway(cluster: SimCluster, random: Random): Promise<void> {
  const managers = cluster.hosts.filter(({ daemon }) => daemon?.manager !== undefined);
  const spare = cluster.hosts.filter((host) => managers.length >= 3 || !managers.includes(host));
  if (cluster.isCalm || spare.length === 0 || cluster.hosts.some((it) => !it.daemon)) return;
  const host = pick(random, spare);
  const over = cluster.fault('power cut', [host], pick(random, [12_000, absenceMs, absenceMs]));
  host.powerCut();
  await over;
  host.start();
}

class Judge {
  readonly #cluster: SimCluster;
  /** When the last thing happened for which an update may rightly wait. */
  #movedMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    taskLog(cluster).onCommit((changes, _view, commit) => {
      const own = changes.filter(({ record }) => labelOf(record.task).startsWith(names.spread));
      if (own.length > 0) this.#movedMs = cluster.nowMs;
      for (const change of changes) this.#judgeStop(change);
      for (const { table, kind, object, previous } of commit.changes) {
        if (table === 'service' && kind === 'update' && previous) this.#judgeEnd(previous, object);
      }
    });
  }

  /** Call this regularly. */
  judgeProgress(): void {
    const cluster = this.#cluster;
    const service = findService(cluster, names.spread);
    const isOnlyAway = cluster
      .faultsSince(cluster.nowMs)
      .every(({ kind, hosts }) => kind === 'power cut' && hosts.every(this.#isDown));
    if (!service || !isUpdating(service) || !isOnlyAway || cluster.leader === undefined) {
      this.#movedMs = cluster.nowMs;
      return;
    }
    const wanted = cluster.view.task.where('service', service.id).filter(isWanted);
    const running = wanted.filter(isRunning);
    const isIdle = (task: Task): boolean =>
      lacksPlace(task) && running.every(({ slot }) => slot !== task.slot);
    const others = wanted.filter((task) => !isRunning(task));
    if (running.length === 0 || others.length === 0 || !others.every(isIdle)) return;
    if (cluster.nowMs - this.#movedMs < stillMs) return;
    const facts = `${nameOf(service)} waits for ${others.map(describe).join(', ')}`;
    cluster.fail('a replica without a place blocks no other', facts);
  }

  readonly #isDown = ({ nodeId }: { readonly nodeId: string }): boolean =>
    this.#cluster.view.node.get(nodeId)?.status?.state === NodeStatusState.DOWN;

  #judgeStop({ record: { task }, before }: TaskChange): void {
    const cluster = this.#cluster;
    const service = cluster.view.service.get(task.serviceId);
    if (service === undefined || nameOf(service) !== names.members || before === undefined) return;
    const isStopped = isWanted(before) && !isWanted(task) && isRunning(task);
    const isClosed = taskLog(cluster).wasClosed(task, cluster.nowMs);
    if (!isStopped || isClosed || revisionOf(task) === revisionOf(service)) return;
    const live = cluster.view.task.where('service', service.id).filter(isWanted).filter(isRunning);
    if (new Set([task, ...live].map(({ slot }) => slot)).size === 3) return;
    const facts = `${labelOf(task)} was stopped beside ${live.map(labelOf).join(', ')}`;
    cluster.fail('an update never takes a second member away', facts);
  }

  #judgeEnd(before: Service, after: Service): void {
    const cluster = this.#cluster;
    if (after.updateStatus?.reason?.waitCode === 'member-missing') {
      cluster.count('updates that wait for a member');
    }
    if (!nameOf(after).startsWith(prefix) || !isUpdating(before) || isUpdating(after)) return;
    const tasks = cluster.view.task.where('service', after.id);
    if (after.updateStatus?.completedAt && tasks.filter(isWanted).some(lacksPlace)) {
      cluster.count('rollouts that passed a replica');
    }
    const isPausedNow = after.updateStatus?.state === UpdateStatusUpdateState.PAUSED;
    if (nameOf(after) !== names.lone || !isPausedNow || !before.previousSpec) return;
    // Without faults, the task of the previous spec ran, and all later ones are known.
    const records = taskLog(cluster).slotsOf(after.id).flat();
    const isLater = (task: Task): boolean =>
      revisionOf(task) > (before.previousSpecVersion?.index ?? 0);
    const last = records.findLast(({ startedMs }) => startedMs !== undefined);
    const isStoppedForIt = last && !isLater(last.task) && !last.runs && !isBad(last.task.spec);
    if (!isStoppedForIt || cluster.faultsSince(last.createdMs).length > 0) return;
    if (taskLog(cluster).wasClosed(last.task, last.createdMs) || !last.runningMs) return;
    const facts = `${nameOf(after)}: ${after.updateStatus?.message}`;
    cluster.fail('a failed update that leaves no task goes back', facts);
  }
}

function needsRepair(cluster: SimCluster, service: Service): boolean {
  const tasks = cluster.view.task.where('service', service.id).filter(isWanted);
  return (
    isPaused(service) ||
    isBad(service.spec?.task) ||
    tasks.some((it) => isBad(it.spec) && !isUpdating(service))
  );
}

/** Nodes that were removed or drained leave replicas without a place for good. */
function unsettled(cluster: SimCluster, service: Service): string | undefined {
  if (needsRepair(cluster, service)) return `${nameOf(service)} needs a repair`;
  const waits = cluster.view.task.where('service', service.id).filter(isWanted).some(lacksPlace);
  if (waits && isUpdating(service) && service.updateStatus?.reason?.wait) return undefined;
  return whyUnsettled(cluster, service, ({ task }) => lacksPlace(task));
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(prefix);
  cluster.publish('away-crash', () => ({ exitAfterMs: 300, code: 1 }));
  cluster.publish('away-broken', () => ({ startError: 'exec format error' }));
  const judge = new Judge(cluster);
  const always = (everyMs: number, run: Action['run']): Action => ({
    everyMs,
    isAlways: true,
    run,
  });
  const rollBack = async (random: Random): Promise<void> => {
    const service = findService(cluster, names[pick(random, kinds)]);
    const request = { rollback: UpdateServiceRequestRollback.PREVIOUS };
    if (service) await update(cluster, random, `roll back ${nameOf(service)}`, service, request);
  };
  let repairMs = 0;
  let isRemoved = false;
  return {
    setUp: async (random) => {
      for (const kind of kinds) await deployKind(cluster, random, kind, 'away:1');
      await cluster.sleep(startMs);
    },
    operations: {
      'update beside an absence': always(3_000, async (random) => {
        await deployKind(cluster, random, pick(random, kinds), pick(random, images));
      }),
      'roll back beside an absence': always(7_000, rollBack),
    },
    faults: { 'stay away': always(8_000, (random) => stayAway(cluster, random)) },
    check: () => {
      judge.judgeProgress();
      if (!cluster.isCalm || isRemoved || cluster.nowMs < repairMs) return;
      repairMs = cluster.nowMs + repairPeriodMs;
      for (const kind of kinds) {
        const service = findService(cluster, names[kind]);
        if (service === undefined || !needsRepair(cluster, service)) continue;
        void deployKind(cluster, cluster.world.random, kind, 'away:1');
      }
    },
    unsettled: () =>
      servicesNamed(cluster, prefix)
        .map((service) => unsettled(cluster, service))
        .find((problem) => problem !== undefined),
    tearDown: () => {
      isRemoved = true;
      return removeAll(cluster, prefix);
    },
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: [
    'rollbacks without a failure action',
    'rollouts that passed a replica',
    'updates that wait for a member',
  ],
  start,
};
