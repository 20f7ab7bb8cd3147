/**
 * Default values of updates and rollbacks, which depend on a service's routes and volumes.
 * `withDefaults` fills in a whole spec for `insertDefaults=true`.
 */
import { Duration } from '#proto/gen/google';
import {
  type ServiceSpec,
  UpdateConfig,
  type UpdateConfigFailureAction,
  type UpdateConfigUpdateOrder,
  type UpstreamStatus,
} from '#proto/gen/swarm';
import { msOfDuration } from '../base/time.ts';
import { filledTask } from '../service/defaults.ts';
import { orderOf, type RolloutKind } from './order.ts';

export const defaultMonitorSeconds = 5;
export const defaultUpdateParallelism = 1;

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

/** Whether the user has left it to Shoal what a failed update does. */
export function isFailureActionOpen(spec: ServiceSpec | undefined): boolean {
  return spec?.update?.isFailureActionOpen ?? true;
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
    delayMs: config.delay === undefined ? 0 : msOfDuration(config.delay),
    failureAction: config.failureAction,
    monitorMs: config.monitor === undefined ? 0 : msOfDuration(config.monitor),
    maxFailureRatio: config.maxFailureRatio,
    order: config.order,
  };
}

function filledUpdate(
  spec: ServiceSpec | undefined,
  kind: RolloutKind,
  upstream: UpstreamStatus | undefined,
): UpdateConfig {
  const config = spec?.[kind];
  return UpdateConfig.create({
    ...(config ?? { parallelism: defaultUpdateParallelism }),
    monitor: config?.monitor ?? Duration.create({ seconds: defaultMonitorSeconds }),
    order: orderOf(spec, kind, upstream),
    isOrderOpen: false,
    isFailureActionOpen: false,
  });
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
