/** The images and the random specs of the feature `services`. */
import type { Random } from '#lib/random';
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import { durationOfMs, msOfDuration } from '#model/base/time';
import {
  HealthConfig,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type ServiceSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import { failingCheck } from './containers.ts';
import { specOf } from './services.ts';

export const zoneLabel = 'web.zone';
export const goodImages = ['web:1', 'web:2', 'web-stubborn:1'];
/** No registry has the last one. */
export const badImages = [
  ...['web-crash:1', 'web-crash:2', 'web-crash:3'],
  ...['web-exit:1', 'web-sick:1', 'web-broken:1', 'web-missing:1'],
];

const constraints = [
  ...['node.role==manager', 'node.hostname!=n1', 'node.hostname==n2'],
  ...[`node.labels.${zoneLabel}!=b`, `node.labels.${zoneLabel}!=b`],
];
const lifetimesMs: Readonly<Record<string, number>> = { 1: 50, 2: 700, 3: 3_000 };
const { ANY, ON_FAILURE, NONE } = RestartPolicyRestartCondition;
const { PAUSE, CONTINUE, ROLLBACK } = UpdateConfigFailureAction;
const { STOP_FIRST, START_FIRST } = UpdateConfigUpdateOrder;

export function publishImages(cluster: SimCluster): void {
  const programs: Record<string, FakeProgram> = {
    web: {},
    'web-stubborn': { ignoresStopSignal: true },
    'web-exit': { exitAfterMs: 1_000, code: 0 },
    'web-sick': { exec: failingCheck },
    'web-broken': { startError: 'exec format error' },
  };
  for (const [name, program] of Object.entries(programs)) cluster.publish(name, () => program);
  cluster.publish('web-crash', ({ image }) => ({
    exitAfterMs: lifetimesMs[image.slice(-1)] ?? 0,
    code: 1,
  }));
}

export function updateConfig(random: Random): UpdateConfig {
  return UpdateConfig.create({
    parallelism: pick(random, [0, 1, 1, 1, 2]),
    delay: durationOfMs(pick(random, [0, 0, 1_000, 4_000])),
    monitor: durationOfMs(pick(random, [0, 2_000, 5_000, 8_000])),
    failureAction: pick(random, [PAUSE, CONTINUE, ROLLBACK, ROLLBACK]),
    maxFailureRatio: pick(random, [0, 0, 0, 0.5]),
    order: pick(random, [STOP_FIRST, START_FIRST]),
  });
}

/** An image that crashes, and settings with which it does so often within the monitor period. */
export function crashLoop(random: Random) {
  return {
    image: pick(random, ['web-crash:1', 'web-crash:2']),
    restart: RestartPolicy.create({ condition: ANY, delay: durationOfMs(500) }),
    update: { ...updateConfig(random), parallelism: 0, monitor: durationOfMs(8_000) },
  };
}

export function restartPolicy(random: Random): RestartPolicy {
  return RestartPolicy.create({
    condition: pick(random, [ANY, ANY, ANY, ANY, ON_FAILURE, NONE]),
    delay: durationOfMs(pick(random, [500, 2_000, 2_000, 5_000])),
    maxAttempts: pick(random, [0, 0, 0, 1, 2]),
    window: durationOfMs(pick(random, [0, 0, 0, 10_000])),
  });
}

export function placement(random: Random, isGlobal: boolean): Placement {
  return Placement.create({
    constraints: random.integer(3) === 0 ? [pick(random, constraints)] : [],
    maxReplicas: isGlobal ? 0 : pick(random, [0, 0, 1, 2]),
  });
}

/** A host has four processors. */
export function resources(random: Random): ResourceRequirements {
  const nanoCpus = pick(random, [0, 0, 0, 1.5e9, 2.5e9]);
  return ResourceRequirements.create({ reservations: Resources.create({ nanoCpus }) });
}

export function randomSpec(random: Random, name: string, isGlobal: boolean): ServiceSpec {
  const healthcheck = HealthConfig.create({
    test: ['CMD', 'check'],
    interval: durationOfMs(2_000),
    timeout: durationOfMs(1_000),
    retries: 2,
  });
  return specOf(name, {
    image: pick(random, random.integer(6) === 0 ? badImages : goodImages),
    replicas: isGlobal ? 'global' : 1 + random.integer(4),
    container: {
      healthcheck: random.integer(2) === 0 ? healthcheck : undefined,
      stopGracePeriod: durationOfMs(pick(random, [1_000, 3_000])),
    },
    task: {
      restart: restartPolicy(random),
      placement: placement(random, isGlobal),
      resources: resources(random),
    },
    service: {
      update: updateConfig(random),
      rollback: { ...updateConfig(random), failureAction: pick(random, [PAUSE, CONTINUE]) },
    },
  });
}

function describeUpdate(config: UpdateConfig | undefined): string {
  if (config === undefined) return 'default';
  const { order, parallelism, delay, monitor, failureAction, maxFailureRatio } = config;
  const action = { [PAUSE]: 'pause', [CONTINUE]: 'continue', [ROLLBACK]: 'rollback' }[
    failureAction
  ];
  const pace = `${parallelism || 'all'} per ${delay && msOfDuration(delay)} ms`;
  const failure = `monitor ${monitor && msOfDuration(monitor)} ms, ${action} over ${maxFailureRatio}`;
  return `${order === START_FIRST ? 'start' : 'stop'}-first, ${pace}, ${failure}`;
}

/** The settings of a spec, for the story. */
export function describeSpec({ task, update, rollback }: ServiceSpec): string {
  const { condition = ANY, delay, maxAttempts, window } = task?.restart ?? {};
  const when = { [ANY]: 'any', [ON_FAILURE]: 'on-failure', [NONE]: 'none' }[condition];
  const windowMs = window && msOfDuration(window);
  const { constraints = [], maxReplicas } = task?.placement ?? {};
  const nanoCpus = task?.resources?.reservations?.nanoCpus;
  return [
    task?.container?.healthcheck && 'health check',
    ...constraints,
    maxReplicas && `${maxReplicas} per node`,
    nanoCpus && `${nanoCpus / 1e9} CPUs`,
    `restart ${when} after ${delay && msOfDuration(delay)} ms`,
    maxAttempts && `${maxAttempts} attempts${windowMs ? ` in ${windowMs} ms` : ''}`,
    `update (${describeUpdate(update)})`,
    `rollback (${describeUpdate(rollback)})`,
  ]
    .filter(Boolean)
    .join(', ');
}
