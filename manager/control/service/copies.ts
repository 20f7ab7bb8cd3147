/**
 * Keeps copies of stacks closed, whoever changes a service. `shoal stack deploy` leaves most of these
 * settings out by itself. The nodes close the tasks' traffic, and check who owns a volume.
 */

import { ShoalError } from '#lib/errors';
import { closedMountTypes } from '#manager/data/copies/objects';
import { joinedCopy, requireSameCopy, stackCopies } from '#manager/model/stack-copies';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { keepsStrangersOut, openingsText, protectionNames } from '#model/copies/labels';
import { copyLabel, isNameOf, routeConsentLabel } from '#model/copies/names';
import { routedHosts, routesOf } from '#model/edge/routes';
import { isRemoteLogDriver } from '#model/logging/log-driver';
import { driverOf, overlayDriver } from '#model/network/network';
import { driverOptionsOf } from '#model/volumes/mounts';
import {
  type Config,
  type Mount,
  MountType,
  type Network,
  type Secret,
  type Service,
  type ServiceSpec,
  type StackCopy,
} from '#proto/gen/swarm';

interface Used {
  readonly kind: 'network' | 'secret' | 'config';
  readonly object: Network | Secret | Config;
}

function usedBy(view: ReadTx, { task }: ServiceSpec): Used[] {
  const { secrets = [], configs = [] } = task?.container ?? {};
  const used = [
    ...(task?.networks ?? []).map(({ target }) => ['network', target] as const),
    ...secrets.map(({ secretId }) => ['secret', secretId] as const),
    ...configs.map(({ configId }) => ['config', configId] as const),
  ];
  return used.flatMap(([kind, id]) => {
    const object = view[kind].get(id);
    return object === undefined ? [] : [{ kind, object }];
  });
}

/** A secret or a config that was created for the copy by hand has no stack. It is only read, and stays. */
function isOwn(view: ReadTx, copy: StackCopy, { kind, object }: Used): boolean {
  const { annotations } = object.spec ?? {};
  if (kind !== 'network') {
    const isByHand = stackOf(annotations) === '' && isNameOf(copy.stack, annotations?.name ?? '');
    return isByHand || object.copyId === copy.id;
  }
  const driver = driverOf(view.network.get(object.id)?.spec);
  return driver === 'null' || (driver === overlayDriver && object.copyId === copy.id);
}

function mountOpening({ stack }: StackCopy, mount: Mount): string[] {
  const { type, source, volumeOptions } = mount;
  if (!closedMountTypes.includes(type)) return [`the bind mount of ${source}`];
  if (type !== MountType.VOLUME) return [];
  const driver = volumeOptions?.driverConfig?.name || 'local';
  if (driver !== 'local' || Object.keys(driverOptionsOf(mount)).length > 0)
    return [`the driver or options of volume ${source}`];
  const isOwnName = source === '' || isNameOf(stack, source);
  return isOwnName ? [] : [`the volume ${source}, whose name does not begin with ${stack}_`];
}

function routeOpenings(view: ReadTx, copy: StackCopy, spec: ServiceSpec): string[] {
  const labels = spec.annotations?.labels;
  return routesOf(spec).flatMap(({ host }) => {
    const users = routedHosts(view).get(host) ?? [];
    if (copy.hosts.includes(host) || users.some(({ copyId }) => copyId !== copy.id))
      return `a route for ${host}, which is another stack's host`;
    if (!keepsStrangersOut(labels)) return `a route without one of ${protectionNames}`;
    return labels?.[routeConsentLabel] === copy.id
      ? []
      : `a route for ${host} without your consent, which "shoal stack deploy" asks for`;
  });
}

function openings(view: ReadTx, copy: StackCopy, spec: ServiceSpec): string[] {
  const { annotations, task, endpoint } = spec;
  const log = task?.logDriver?.name ?? '';
  return [
    ...(isNameOf(copy.stack, annotations?.name ?? '')
      ? []
      : [`a name that does not begin with ${copy.stack}_`]),
    ...usedBy(view, spec)
      .filter((used) => !isOwn(view, copy, used))
      .map(({ kind, object }) => `the ${kind} ${object.spec?.annotations?.name} from outside`),
    ...(task?.container?.mounts ?? []).flatMap((mount) => mountOpening(copy, mount)),
    ...openingsText(annotations?.labels, task?.container?.labels),
    ...(isRemoteLogDriver(log) ? [`the log driver ${log}`] : []),
    ...(endpoint?.ports.length ? ['published ports'] : []),
    ...routeOpenings(view, copy, spec),
  ];
}

/** The spec must have the ids of its networks. Throws `failed_precondition`. */
export function refuseOpenCopy(view: ReadTx, spec: ServiceSpec, stored: Service | undefined): void {
  const { annotations } = spec;
  const refuse = (why: string): ShoalError =>
    new ShoalError('failed_precondition', `service ${annotations?.name} ${why}`);
  if (stored !== undefined) requireSameCopy(view, 'service', stored, annotations);
  const copy = stackCopies.get(view, stackOf(annotations));
  const wanted = annotations?.labels[copyLabel];
  if (wanted !== undefined && wanted !== copy?.id)
    throw refuse('was meant for a copy that has been removed: copy the stack again');
  if (copy !== undefined) {
    const found = [...new Set(openings(view, copy, spec))];
    if (found.length === 0) return;
    throw refuse(`is in a closed copy of ${copy.source}, so it cannot have ${found.join('; ')}`);
  }
  const { kind, object } = usedBy(view, spec).find((used) => used.object.copyId !== '') ?? {};
  if (object === undefined) return;
  throw refuse(`cannot use the ${kind} ${object.spec?.annotations?.name}, which belongs to a copy`);
}

/** Adds a new service to the copy whose stack it names. Returns the id of that, or ''. */
export function joinCopy(tx: WriteTx, { annotations }: ServiceSpec): string {
  const copy = joinedCopy(tx, annotations);
  if (copy === undefined) return '';
  const serviceNames = [...new Set([...copy.serviceNames, annotations?.name ?? ''])];
  stackCopies.put(tx, copy.stack, { ...copy, serviceNames });
  return copy.id;
}
