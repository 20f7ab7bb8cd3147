/** The order in which the tasks of a service with or behind routes are replaced, if the user names none. */

import {
  type Mount,
  MountType,
  PortConfigPublishMode,
  type ServiceSpec,
  type UpdateConfig,
  UpdateConfigUpdateOrder,
  type UpstreamStatus,
} from '#proto/gen/swarm';
import { hasRoutes } from '../edge/routes.ts';
import { isStateless } from '../edge/upstreams.ts';
import { neededBy } from '../host-access/policy.ts';
import { type Labels, settings } from '../settings/table.ts';
import { staysTogether } from '../volumes/local-data.ts';

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;

/** Whether the user has left the order of the update or rollback to Shoal. */
function isOrderOpen(config: UpdateConfig | undefined): boolean {
  return config === undefined || config.isOrderOpen;
}

export type RolloutKind = 'update' | 'rollback';

/**
 * Whether an absent order may mean start-first, so that it differs from a stated stop-first.
 * `updateOrder` is the stated order of updates, in the words of the API.
 */
export function keepsOrderOpen(
  kind: RolloutKind,
  labels: Labels | null | undefined,
  updateOrder: string | undefined,
): boolean {
  if (kind === 'rollback' && updateOrder?.toLowerCase() === 'start-first') return true;
  const { route, routeFallback, dependsOn } = settings;
  return [route, routeFallback, dependsOn].some(({ name }) => labels?.[name]);
}

/** Undefined if the user has named none. A rollback without an order has that of updates. */
export function namedOrderOf(
  spec: ServiceSpec | undefined,
  kind: RolloutKind,
): UpdateConfigUpdateOrder | undefined {
  return [spec?.[kind], spec?.update].find((config) => !isOrderOpen(config))?.order;
}

export function orderOf(
  spec: ServiceSpec | undefined,
  kind: RolloutKind,
  upstream?: UpstreamStatus,
): UpdateConfigUpdateOrder {
  const named = namedOrderOf(spec, kind);
  if (named !== undefined) return named;
  const mayOverlap = spec && servesRequests(spec, upstream) && whyNoOverlap(spec) === undefined;
  return mayOverlap ? START_FIRST : STOP_FIRST;
}

/** Whether the service answers requests and leaves its state to others, so that it can run twice. */
export function servesRequests(spec: ServiceSpec | undefined, upstream?: UpstreamStatus): boolean {
  return hasRoutes(spec) || (isStateless(upstream) && !hasIdentity(spec));
}

/** Whether the replicas know their slots, or elect a primary. */
export function hasIdentity(spec: ServiceSpec | undefined): boolean {
  const { env = [], hostname = '', labels = {} } = spec?.task?.container ?? {};
  if ([settings.primaryHttp, settings.primaryCmd].some(({ name }) => labels[name])) return true;
  return [hostname, ...env].some((text) => text.includes('.Task.Slot'));
}

/** The changes in which two tasks run side by side, unless the user has said that they can share files. */
export function overlappingKinds(spec: ServiceSpec | undefined): RolloutKind[] {
  const kinds = staysTogether(spec) ? [] : (['update', 'rollback'] as const);
  return kinds.filter((kind) => orderOf(spec, kind) === START_FIRST);
}

/**
 * Why a new task may be unable to run beside the one that it replaces, or may harm its data.
 * Undefined if nothing in the spec speaks against it.
 */
export function whyNoOverlap(spec: ServiceSpec): string | undefined {
  const { task, endpoint } = spec;
  const mount = staysTogether(spec) ? undefined : task?.container?.mounts.find(isSharedForWriting);
  if (mount !== undefined) return `two tasks would write to ${mount.source} at the same time`;
  const port = endpoint?.ports.find(
    ({ publishMode, publishedPort }) =>
      publishMode === PortConfigPublishMode.HOST && publishedPort !== 0,
  );
  if (port !== undefined) return `only one task of a node can have port ${port.publishedPort}`;
  if ((task?.placement?.maxReplicas ?? 0) > 0) {
    return 'the limit of replicas per node may leave no room for the new task';
  }
  const hasDevices =
    (task?.resources?.reservations?.generic.length ?? 0) > 0 ||
    neededBy(task?.container?.labels).includes('devices');
  return hasDevices ? 'the old task may hold a device that the new one needs' : undefined;
}

/**
 * Whether a replica may run on two nodes at once while it moves. Unless the user has named an order,
 * the spec must show that the program has no need to be alone: it serves requests, or it has several
 * replicas that do not know their slots. A lone worker, such as a scheduler of jobs, may have that need.
 */
export function mayRunTwice(
  spec: ServiceSpec | undefined,
  replicas: number,
  upstream?: UpstreamStatus,
): boolean {
  if (!isOrderOpen(spec?.update)) return spec?.update?.order === START_FIRST;
  if (spec?.task?.container?.mounts.some(isSharedForWriting)) return false;
  return servesRequests(spec, upstream) || (replicas > 1 && !hasIdentity(spec));
}

/** Each container has its own tmpfs and its own volumes without a name. */
export function isSharedForWriting({ type, source, readonly }: Mount): boolean {
  return !readonly && source !== '' && (type === MountType.VOLUME || type === MountType.BIND);
}
