/**
 * Default values of specs. The store keeps what the user sent. Code that needs a value calls these
 * functions, and `withDefaults` fills in a whole spec for `insertDefaults=true`.
 */
import { Duration } from '#proto/gen/google';
import {
  type Cluster,
  type ContainerSpec,
  ContainerSpecDNSConfig,
  ContainerSpecPullOptions,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
  type TaskSpec,
  UpdateConfig,
  type UpdateConfigFailureAction,
  type UpdateConfigUpdateOrder,
  type UpstreamStatus,
} from '#proto/gen/swarm';
import { orderOf, type RolloutKind } from './edge/update-order.ts';
import { msOfDuration } from './time.ts';

export const defaultRestartDelaySeconds = 5;
export const defaultMonitorSeconds = 5;
export const defaultStopGraceSeconds = 10;
export const defaultUpdateParallelism = 1;
export const defaultReplicas = 1;
/** How many ended tasks are kept per slot, or per node for a global service. */
export const defaultTaskHistoryLimit = 5;

const seconds = (count: number): Duration => Duration.create({ seconds: count });

export interface EffectiveRestartPolicy {
  readonly condition: RestartPolicyRestartCondition;
  readonly delayMs: number;
  /** 0 means no limit. */
  readonly maxAttempts: number;
  /** 0 means that all attempts count. */
  readonly windowMs: number;
}

export function restartPolicyOf(spec: TaskSpec | undefined): EffectiveRestartPolicy {
  const policy = filledRestart(spec?.restart);
  return {
    condition: policy.condition,
    delayMs: ms(policy.delay),
    maxAttempts: policy.maxAttempts,
    windowMs: ms(policy.window),
  };
}

export interface EffectiveUpdateConfig {
  /** 0 means all slots at once. */
  readonly parallelism: number;
  readonly delayMs: number;
  readonly failureAction: UpdateConfigFailureAction;
  readonly monitorMs: number;
  /** 0 to 1. */
  readonly maxFailureRatio: number;
  readonly order: UpdateConfigUpdateOrder;
}

/** The order of a service behind a route depends on `upstream`. */
export function updateConfigOf(
  spec: ServiceSpec | undefined,
  upstream?: UpstreamStatus,
): EffectiveUpdateConfig {
  return effective(filledUpdate(spec, 'update', upstream));
}

export function rollbackConfigOf(
  spec: ServiceSpec | undefined,
  upstream?: UpstreamStatus,
): EffectiveUpdateConfig {
  return effective(filledUpdate(spec, 'rollback', upstream));
}

function effective(config: UpdateConfig): EffectiveUpdateConfig {
  return {
    parallelism: config.parallelism,
    delayMs: ms(config.delay),
    failureAction: config.failureAction,
    monitorMs: ms(config.monitor),
    maxFailureRatio: config.maxFailureRatio,
    order: config.order,
  };
}

function ms(duration: Duration | undefined): number {
  return duration === undefined ? 0 : msOfDuration(duration);
}

/** How long a container may take to exit after its stop signal, in ms. */
export function stopGraceMs(spec: TaskSpec | undefined): number {
  return ms(spec?.container?.stopGracePeriod ?? seconds(defaultStopGraceSeconds));
}

export type ServiceMode = 'replicated' | 'global' | 'replicated-job' | 'global-job';

/** The default mode is replicated. */
export function serviceModeOf(spec: ServiceSpec | undefined): ServiceMode {
  if (spec?.global !== undefined) return 'global';
  if (spec?.replicatedJob !== undefined) return 'replicated-job';
  if (spec?.globalJob !== undefined) return 'global-job';
  return 'replicated';
}

/** True for a global job, too. */
export function isGlobal({ spec }: Service): boolean {
  return serviceModeOf(spec).startsWith('global');
}

/** The replicas of a replicated service. */
export function replicasOf(spec: ServiceSpec | undefined): number {
  return spec?.replicated === undefined ? defaultReplicas : spec.replicated.replicas;
}

/** How many ended tasks to keep per slot; a negative number means all. */
export function taskHistoryLimitOf(cluster: Cluster | undefined): number {
  return cluster?.spec?.orchestration?.taskHistoryRetentionLimit ?? defaultTaskHistoryLimit;
}

function filledRestart(policy: RestartPolicy | undefined): RestartPolicy {
  return RestartPolicy.create({
    ...(policy ?? { condition: RestartPolicyRestartCondition.ANY }),
    delay: policy?.delay ?? seconds(defaultRestartDelaySeconds),
  });
}

function filledUpdate(
  spec: ServiceSpec | undefined,
  kind: RolloutKind,
  upstream: UpstreamStatus | undefined,
): UpdateConfig {
  const config = spec?.[kind];
  return UpdateConfig.create({
    ...(config ?? { parallelism: defaultUpdateParallelism }),
    monitor: config?.monitor ?? seconds(defaultMonitorSeconds),
    order: orderOf(spec, kind, upstream),
    isOrderOpen: false,
  });
}

function filledContainer(container: ContainerSpec): ContainerSpec {
  return {
    ...container,
    stopGracePeriod: container.stopGracePeriod ?? seconds(defaultStopGraceSeconds),
    pullOptions: container.pullOptions ?? ContainerSpecPullOptions.create(),
    dnsConfig: container.dnsConfig ?? ContainerSpecDNSConfig.create(),
  };
}

function filledTask(task: TaskSpec): TaskSpec {
  return {
    ...task,
    container: task.container && filledContainer(task.container),
    resources:
      task.resources ??
      ResourceRequirements.create({ limits: Resources.create(), reservations: Resources.create() }),
    restart: filledRestart(task.restart),
    placement: task.placement ?? Placement.create(),
  };
}

/** Returns the spec with all defaults filled in. Jobs have no update config, which is refused. */
export function withDefaults(spec: ServiceSpec, upstream?: UpstreamStatus): ServiceSpec {
  const task = spec.task && filledTask(spec.task);
  if (spec.replicatedJob !== undefined || spec.globalJob !== undefined) return { ...spec, task };
  return {
    ...spec,
    task,
    update: filledUpdate(spec, 'update', upstream),
    rollback: filledUpdate(spec, 'rollback', upstream),
  };
}
