/** The order in which the tasks of a service with routes are replaced, if the user names none. */

import {
  type Mount,
  MountType,
  PortConfigPublishMode,
  type ServiceSpec,
  type UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { neededBy } from '../host-access/policy.ts';
import { staysTogether } from '../volumes/local-data.ts';
import { hasRoutes } from './routes.ts';

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;

/** Whether the user has left the order of the update or rollback to Shoal. */
export function isOrderOpen(config: UpdateConfig | undefined): boolean {
  return config === undefined || config.isOrderOpen;
}

/** `config` is the update or rollback configuration of the spec. */
export function orderOf(
  spec: ServiceSpec | undefined,
  config: UpdateConfig | undefined,
): UpdateConfigUpdateOrder {
  if (config !== undefined && !config.isOrderOpen) return config.order;
  const mayOverlap = spec !== undefined && hasRoutes(spec) && whyNoOverlap(spec) === undefined;
  return mayOverlap ? START_FIRST : STOP_FIRST;
}

/** The changes in which two tasks run side by side, unless the user has said that they can share files. */
export function overlappingKinds(spec: ServiceSpec | undefined): ('update' | 'rollback')[] {
  const kinds = staysTogether(spec) ? [] : (['update', 'rollback'] as const);
  return kinds.filter((kind) => orderOf(spec, spec?.[kind]) === START_FIRST);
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
 * the spec must show that the program has no need to be alone: it serves routes, or it has several
 * replicas that do not know their slots. A lone worker, such as a scheduler of jobs, may have that need.
 */
export function mayRunTwice(spec: ServiceSpec | undefined, replicas: number): boolean {
  if (!isOrderOpen(spec?.update)) return spec?.update?.order === START_FIRST;
  const { mounts = [], env = [], hostname = '' } = spec?.task?.container ?? {};
  if (mounts.some(isSharedForWriting)) return false;
  const hasIdentity = [hostname, ...env].some((text) => text.includes('.Task.Slot'));
  return hasRoutes(spec) || (replicas > 1 && !hasIdentity);
}

/** Each container has its own tmpfs and its own volumes without a name. */
export function isSharedForWriting({ type, source, readonly }: Mount): boolean {
  return !readonly && source !== '' && (type === MountType.VOLUME || type === MountType.BIND);
}
