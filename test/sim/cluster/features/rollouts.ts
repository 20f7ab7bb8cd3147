/**
 * Users update, scale, resume, release, abort and roll back a routed service, without waiting for one
 * another. `support/rollback-judge.ts` judges where rollbacks go and what they stop. While all images
 * are good and nothing else goes wrong, each request is served or waits, and no hold outlasts the work.
 */
import { must } from '#lib/assert';
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  GetRollbackSpecRequest,
  ReleaseStatusState,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { HeldRequests } from '../support/held-requests.ts';
import { isBad, isUndisturbed, RollbackJudge, versionOf } from '../support/rollback-judge.ts';
import { deploy, findService, removeAll, specOf, tasksOf, update } from '../support/services.ts';
import { isPaused, isUpdating, whyUnsettled } from '../support/settled.ts';
import { hasEnded, isWanted } from '../support/task-log.ts';

const name = 'till';
const routeHost = 'till.test';
const goodImages = ['till:1', 'till:2'];
const badImages = ['till-crash:1', 'till-broken:1'];
const { PAUSE, ROLLBACK } = UpdateConfigFailureAction;
const { STOP_FIRST, START_FIRST } = UpdateConfigUpdateOrder;
const monitorMs = 2_000;
/** Time for the first version to run, so that there is something to return to. */
const startMs = 4_000;
/** After the faults, a user looks at the service so often. */
const repairPeriodMs = 5_000;

class Users {
  readonly #cluster: SimCluster;
  readonly #judge: RollbackJudge;
  #version = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#judge = new RollbackJudge(cluster, name);
  }

  /** `steps` make it a release. */
  deploy(random: Random, image: string, replicas: number, steps?: string): Promise<unknown> {
    const order = steps ? START_FIRST : pick(random, [STOP_FIRST, STOP_FIRST, START_FIRST]);
    const failureAction = pick(random, [PAUSE, PAUSE, ROLLBACK]);
    const config = UpdateConfig.create({ parallelism: 1, monitor: durationOfMs(monitorMs), order });
    const condition = RestartPolicyRestartCondition.ANY;
    const version = ++this.#version;
    const spec = specOf(name, {
      image,
      replicas,
      labels: { 'shoal.route': routeHost, ...(steps && { 'shoal.release': steps }) },
      container: { env: [`VERSION=${version}`] },
      task: { restart: RestartPolicy.create({ condition, delay: durationOfMs(1_000) }) },
      service: { update: { ...config, failureAction }, rollback: config },
    });
    const how = steps ?? `${order === STOP_FIRST ? 'stop' : 'start'}-first`;
    const onFailure = failureAction === PAUSE ? 'pause' : 'rollback';
    return deploy(this.#cluster, random, spec, `version ${version}, ${how}, ${onFailure}`);
  }

  scale(random: Random, service: Service): Promise<unknown> {
    const others = [1, 2, 3].filter((count) => count !== replicasOf(service));
    const replicated = { replicas: pick(random, others) };
    const spec = { ...must(service.spec, 'a service has a spec'), replicated };
    const what = `scale ${name} to ${replicated.replicas}`;
    return update(this.#cluster, random, what, service, { spec });
  }

  /** It also aborts a release. */
  async rollBack(random: Random, service: Service): Promise<void> {
    const request = { rollback: UpdateServiceRequestRollback.PREVIOUS };
    const { error } = await update(this.#cluster, random, `roll back ${name}`, service, request);
    if (error?.code === 'failed_precondition') this.#cluster.count('refused rollbacks');
  }

  /** Names one of the first revisions, whatever has become of it. */
  async restore(random: Random, service: Service): Promise<void> {
    const revision = 1 + random.integer(this.#version);
    const what = `roll ${name} back to revision ${revision}`;
    const query = { serviceId: service.id, revision, keepReplicas: true };
    const { value } = await this.#cluster.control(random, `plan to ${what}`, (control) =>
      control.getRollbackSpec(GetRollbackSpecRequest.create(query)),
    );
    if (value === undefined || value.isCurrent) return;
    this.#judge.named.add(versionOf(value.spec?.task));
    const request = { spec: value.spec, restoredRevision: revision };
    await update(this.#cluster, random, what, service, request);
  }
}

function replicasOf({ spec }: Service): number {
  return spec?.replicated?.replicas ?? 1;
}

function operationsOf(cluster: SimCluster, users: Users): Record<string, Action> {
  const act = (
    everyMs: number,
    run: (random: Random, it: Service) => Promise<unknown>,
  ): Action => ({
    everyMs,
    isAlways: true,
    run: async (random) => {
      const service = findService(cluster, name);
      if (service !== undefined) await run(random, service);
    },
  });
  const deploying = (everyMs: number, images: readonly string[], steps?: string): Action =>
    act(everyMs, (random, it) => users.deploy(random, pick(random, images), replicasOf(it), steps));
  return {
    'roll out a good version': deploying(12_000, goodImages),
    'roll out a bad version': deploying(14_000, badImages),
    'roll out a canary': deploying(40_000, [...goodImages, ...badImages], '50%:manual'),
    'scale a rollout': act(9_000, (random, service) => users.scale(random, service)),
    'resume a rollout': act(30_000, (random, service) =>
      update(cluster, random, `resume ${name}`, service, {}),
    ),
    'roll a rollout back': act(9_000, (random, service) => users.rollBack(random, service)),
    'restore a revision': act(60_000, (random, service) => users.restore(random, service)),
  };
}

function hasBadTask(cluster: SimCluster, { id }: Service): boolean {
  return tasksOf(cluster, id).some(
    (task) => isBad(task.spec) && (isWanted(task) || !hasEnded(task)),
  );
}

/** Nobody promotes the canaries. Any other update must end by itself. */
function needsRepair(cluster: SimCluster, service: Service): boolean {
  if (service.release?.state === ReleaseStatusState.HOLDING) return true;
  return !isUpdating(service) && (isPaused(service) || hasBadTask(cluster, service));
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  cluster.publish('till-crash', () => ({ exitAfterMs: 700, code: 1 }));
  cluster.publish('till-broken', () => ({ startError: 'exec format error' }));
  const users = new Users(cluster);
  const requests = new HeldRequests(cluster, routeHost);
  let [mustServe, repairMs] = [false, 0];
  const judgeRequests = (service: Service): void => {
    const failure = requests.send();
    if (!isUndisturbed(cluster) || hasBadTask(cluster, service)) mustServe = false;
    else if (failure === undefined) mustServe ||= requests.holder === undefined;
    else if (mustServe) cluster.fail('planned work fails no request', failure);
  };
  let isRemoved = false;
  return {
    setUp: async (random) => {
      await users.deploy(random, 'till:1', pick(random, [1, 1, 2, 3]));
      await cluster.sleep(startMs);
    },
    operations: operationsOf(cluster, users),
    check: () => {
      const service = findService(cluster, name);
      if (service === undefined || isRemoved) return;
      judgeRequests(service);
      if (!cluster.isCalm || cluster.nowMs < repairMs || !needsRepair(cluster, service)) return;
      repairMs = cluster.nowMs + repairPeriodMs;
      void users.deploy(cluster.world.random, 'till:3', replicasOf(service));
    },
    unsettled: () => {
      const service = findService(cluster, name);
      if (service === undefined) return undefined;
      if (needsRepair(cluster, service)) return `${name} needs a repair`;
      const { holder } = requests;
      const held = holder && `${holder.name} still holds the requests of ${name}`;
      return whyUnsettled(cluster, service, () => false) ?? held;
    },
    tearDown: () => {
      isRemoved = true;
      return removeAll(cluster, name);
    },
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: [
    'paused updates that were scaled',
    'refused rollbacks',
    'requests served after a hold',
    'rollbacks of a paused update',
    'serving tasks stopped by a rollback or by scaling',
  ],
  start,
};
