/**
 * Decides which volumes a user may see and mount. The cluster has no objects for volumes, so a
 * volume belongs to the stack whose name it begins with, as `stack deploy` names it.
 */

import { coversStack, isSharedWith, stackOf, stackOfName } from '#model/access/roles';
import { namedVolumeMounts, sourceKey } from '#model/volumes/mounts';
import { mayHaveOptions } from '#model/volumes/report';
import {
  type Annotations,
  type Mount,
  MountType,
  type Node,
  type Service,
  type Task,
  type UserSpec,
} from '#proto/gen/swarm';

export interface VolumeView {
  readonly service: { all(): readonly Service[] };
  readonly node: { all(): readonly Node[] };
}

/** One name or, for a template, all names that begin with `start`. */
interface Names {
  readonly start: string;
  readonly isOpen: boolean;
}

function namesOf({ source }: Mount, service: Annotations | undefined): Names {
  const text = source.replace(/\{\{ ?\.Service\.Name ?\}\}/g, () => service?.name ?? '');
  const [start = '', ...rest] = text.split('{{');
  // A template can trim the space before it.
  return { start: start.trimEnd(), isOpen: rest.length > 0 };
}

function overlap(a: Names, b: Names): boolean {
  if (a.start === b.start) return true;
  return (a.isOpen && b.start.startsWith(a.start)) || (b.isOpen && a.start.startsWith(b.start));
}

function hasDriverSettings({ volumeOptions }: Mount): boolean {
  const { name = '', options = {} } = volumeOptions?.driverConfig ?? {};
  return !['', 'local'].includes(name) || Object.keys(options).length > 0;
}

export function seesVolume(user: UserSpec, name: string): boolean {
  if (user.stacks.length === 0 || isSharedWith(user, 'volume', name)) return true;
  return stackOfName(user, name) !== undefined;
}

/**
 * Names the volumes of a task that may have driver options although no report says so: the node has
 * not checked them for this task, and its report cannot tell.
 */
export function unverifiedVolumes(
  user: UserSpec,
  task: Task,
  node: Node | undefined,
): readonly string[] {
  const { volumes = [], hasUnlistedVolumes = false } = node?.description ?? {};
  // A report begins with the volumes that have options.
  const hidesOptions = hasUnlistedVolumes && volumes.every(mayHaveOptions);
  const isUnknown = (names: Names): boolean =>
    hidesOptions ||
    volumes.some(
      ({ name, isDamaged }) => isDamaged && overlap(names, { start: name, isOpen: false }),
    );
  const checked = new Set(task.localVolumes?.unapproved);
  return namedVolumeMounts(task.spec)
    .filter(
      ({ source }) => !checked.has(sourceKey(source)) && !isSharedWith(user, 'volume', source),
    )
    .filter((mount) => isUnknown(namesOf(mount, task.serviceAnnotations)))
    .map(({ source }) => `the volume ${source}, whose driver options are not known`);
}

/**
 * Names the volume and says why it needs an admin; undefined if the user may mount it. This refuses
 * early what the managers know. The node decides, see `manager/state/places/approval.ts`.
 */
export function volumeObjection(
  user: UserSpec,
  service: Annotations | undefined,
  mount: Mount,
  view: VolumeView,
): string | undefined {
  const what = `the volume ${mount.source || `at ${mount.target}`}`;
  if (hasDriverSettings(mount)) return `${what} with a driver or driver options`;
  if (mount.source === '' || isSharedWith(user, 'volume', mount.source)) return undefined;
  const names = namesOf(mount, service);
  if (!seesVolume({ ...user, shared: [] }, names.start)) {
    return `${what}, whose name does not begin with ${stackOf(service)}_`;
  }
  const others = view.service.all().flatMap(({ spec }) =>
    (spec?.task?.container?.mounts ?? [])
      .filter(({ type, source }) => type === MountType.VOLUME && source !== '')
      .map((other) => ({
        other,
        stack: stackOf(spec?.annotations),
        ...namesOf(other, spec?.annotations),
      }))
      .filter((other) => overlap(names, other)),
  );
  // A mount without options gets the existing volume of that name, whatever that refers to.
  const isSpecialOn = ({ description }: Node): boolean =>
    (description?.volumes ?? []).some(
      ({ name, driver, hasOptions, nodeBound }) =>
        (hasOptions || driver !== '' || !nodeBound) &&
        overlap(names, { start: name, isOpen: false }),
    );
  if (others.some(({ other }) => hasDriverSettings(other)) || view.node.all().some(isSpecialOn)) {
    return `${what}, which exists with a driver or driver options`;
  }
  // The name shop_eu_data fits the stacks shop and shop_eu, and a volume outlasts its services.
  const existing = view.node
    .all()
    .flatMap(({ description }) => description?.volumes ?? [])
    .map(({ name, stack }) => ({ stack, start: name, isOpen: false }))
    .filter((other) => overlap(names, other));
  const isTaken = [...others, ...existing].some(
    ({ stack, start }) => !coversStack(user, stack) && start.startsWith(`${stack}_`),
  );
  return isTaken ? `${what}, which belongs to another stack` : undefined;
}
