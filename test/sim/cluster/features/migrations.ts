/**
 * Users deploy versions of a service together with their migration, a job that may fail. Until the
 * migration has succeeded, no container of the new version starts, and the earlier one is kept running.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  TaskState,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { jobProgram } from '../support/job-specs.ts';
import {
  deploy,
  findService,
  remove,
  serviceNameOf,
  specOf,
  taskIdOf,
  tasksOf,
  update,
} from '../support/services.ts';
import { isUpdating } from '../support/settled.ts';
import { labelOf, taskLog } from '../support/task-log.ts';

const [app, job] = ['schema-app', 'schema-migrate'];
const labels = { 'shoal.depends-on': `${job}:completed` };
/** After the faults, a user runs a failed migration again so often. */
const repairPeriodMs = 10_000;

function versionOf(spec: { readonly env: readonly string[] } | undefined): number {
  return Number(spec?.env[0]?.split('=')[1] ?? 0);
}

function deployedVersion(service: Service | undefined): number {
  return versionOf(service?.spec?.task?.container);
}

class User {
  readonly #cluster: SimCluster;
  #version = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  async migrate(random: Random, failurePercent: number): Promise<number> {
    const version = ++this.#version;
    const args = [pick(random, [500, 4_000]), failurePercent].map(String);
    const spec = specOf(job, {
      image: `${job}:1`,
      container: { args, env: [`VERSION=${version}`] },
      task: { restart: RestartPolicy.create({ condition: RestartPolicyRestartCondition.NONE }) },
      service: { replicatedJob: ReplicatedJob.create({ totalCompletions: 1, maxConcurrent: 1 }) },
    });
    await deploy(this.#cluster, random, spec, `version ${version}, ${failurePercent}% fail`);
    return version;
  }

  /** As a stack is deployed: the job first. */
  async deploy(random: Random, failurePercent: number): Promise<void> {
    const cluster = this.#cluster;
    const version = await this.migrate(random, failurePercent);
    if (deployedVersion(findService(cluster, job)) < version) return;
    const stored = findService(cluster, app)?.spec;
    const isGlobal = stored === undefined ? random.integer(3) === 0 : stored.global !== undefined;
    const spec = specOf(app, {
      image: `${app}:1`,
      replicas: isGlobal ? 'global' : 1 + random.integer(3),
      labels,
      container: { env: [`VERSION=${version}`] },
      task: {
        restart: RestartPolicy.create({
          condition: RestartPolicyRestartCondition.ANY,
          delay: durationOfMs(500),
        }),
      },
    });
    await deploy(cluster, random, spec, `version ${version}`);
  }

  async change(random: Random): Promise<void> {
    const service = findService(this.#cluster, app);
    if (service?.spec === undefined) return;
    if (service.spec.replicated === undefined || random.integer(2) === 0) {
      const rollback = UpdateServiceRequestRollback.PREVIOUS;
      await update(this.#cluster, random, `roll back ${app}`, service, { rollback });
      return;
    }
    const replicated = { replicas: 1 + random.integer(4) };
    await deploy(this.#cluster, random, { ...service.spec, replicated }, 'scale');
  }
}

function judgeStarts(cluster: SimCluster): void {
  const log = taskLog(cluster);
  /** A migration includes all earlier ones. */
  let schemaVersion = 0;
  cluster.on('container', (_host, event, request) => {
    const task = log.get(taskIdOf(request))?.task;
    const version = versionOf(task?.spec?.container);
    const name = serviceNameOf(request);
    if (name === job && event.kind === 'exit' && event.exit.code === 0) {
      schemaVersion = Math.max(schemaVersion, version);
    }
    if (name !== app || event.kind !== 'start' || task === undefined) return;
    if (deployedVersion(findService(cluster, app)) > schemaVersion) {
      cluster.count('tasks started while an update waits for a job');
    }
    if (version <= schemaVersion) return;
    const facts = `${labelOf(task)} has version ${version}, the schema ${schemaVersion}`;
    cluster.fail('a revision starts only after its migration', facts);
  });
}

/** Whether the job's current run has ended without a success. */
function hasFailed(cluster: SimCluster): boolean {
  const service = findService(cluster, job);
  if (service === undefined) return true;
  const iteration = service.jobStatus?.jobIteration?.index;
  return tasksOf(cluster, service.id)
    .filter(({ jobIteration }) => jobIteration?.index === iteration)
    .every(({ desiredState }) => desiredState > TaskState.COMPLETE);
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(app);
  cluster.publish(job, jobProgram);
  judgeStarts(cluster);
  const user = new User(cluster);
  let repairMs = 0;
  let isRemoved = false;
  return {
    setUp: (random) => user.deploy(random, 0),
    operations: {
      'deploy with a migration': {
        everyMs: 12_000,
        isAlways: true,
        run: (random) => user.deploy(random, pick(random, [0, 100, 100])),
      },
      'scale or roll back after a migration': {
        everyMs: 6_000,
        isAlways: true,
        run: (random) => user.change(random),
      },
    },
    check: () => {
      if (!cluster.isCalm || isRemoved || cluster.nowMs < repairMs) return;
      repairMs = cluster.nowMs + repairPeriodMs;
      if (findService(cluster, app) && hasFailed(cluster))
        void user.migrate(cluster.world.random, 0);
    },
    unsettled: () => {
      const service = findService(cluster, app);
      const waits = service && (isUpdating(service) || hasFailed(cluster));
      return waits ? `${app} waits for its migration` : undefined;
    },
    tearDown: async () => {
      isRemoved = true;
      // An update does not wait for a job that is gone.
      await remove(cluster, cluster.world.random, app);
      if (findService(cluster, app) === undefined) await remove(cluster, cluster.world.random, job);
    },
    leftover: () => [app, job].find((name) => findService(cluster, name) !== undefined),
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: ['tasks started while an update waits for a job'],
  start,
};
