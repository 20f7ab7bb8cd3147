/** Decides what a change of a service does to the anonymous volumes of its tasks. Pure. */
import { isAwaited, passesVolumesOn } from '#manager/state/places/inheritance';
import type { ReadTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { isWanted } from '#model/base/task-state';
import { carriedOf } from '#model/files/carried';
import { isDown } from '#model/node/basics';
import { hasSameHostPorts, makesSameContainer } from '#model/updates/container-identity';
import { standingConsents } from '#model/updates/discard-consent';
import {
  anonymousPathsIn,
  coveringMount,
  filesMatter,
  keepsData,
  mountAt,
  writtenPathsIn,
} from '#model/volumes/anonymous';
import { normalPath } from '#model/volumes/normal-path';
import {
  type Mount,
  MountType,
  type Node,
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
} from '#proto/gen/swarm';

/** As the orchestrator decides it, except that new reservations are taken to fit. */
function keepsContainer(
  view: ReadTx,
  { spec, status, endpoint, nodeId }: Task,
  after: ServiceSpec,
) {
  if (spec?.container === undefined || after.task === undefined) return false;
  const { image = '' } = after.task.container ?? {};
  const digest = status?.container?.imageDigest;
  const isPinnedNow = Boolean(digest) && image.endsWith(`@${digest}`);
  const own = isPinnedNow ? { ...spec, container: { ...spec.container, image } } : spec;
  const node = view.node.get(nodeId);
  return (
    makesSameContainer(own, after.task, view.cluster.all()[0]?.spec?.taskDefaults?.logDriver) &&
    hasSameHostPorts(endpoint?.spec, after.endpoint) &&
    !(node && unmetConstraint(after.task.placement?.constraints ?? [], node))
  );
}

export interface Ending {
  readonly task: Task;
  /** Its anonymous volumes whose files matter, and whose loss no user has accepted. */
  readonly paths: readonly string[];
}

/**
 * The tasks whose files the change discards. A replica that is scaled away finds them again, unless
 * its node is too old for that. No `after` is a removal, which no earlier consent covers.
 */
export function endingTasks(
  view: ReadTx,
  service: Service,
  after: ServiceSpec | undefined,
): Ending[] {
  const { id, spec } = service;
  const shrinks = (after?.replicated?.replicas ?? 0) < (spec?.replicated?.replicas ?? 0);
  const accepted = after ? standingConsents(view, service).map(({ path }) => path) : [];
  const pathsIn = (task: Task): readonly string[] => {
    if (isWanted(task)) return anonymousPathsIn(task, after ?? spec);
    // Its container may still run there, and have the only copy of the files.
    const isCutOff = isDown(view.node.get(task.nodeId)) && task.desiredState !== TaskState.REMOVE;
    return isCutOff && spec && keepsContainer(view, task, spec)
      ? writtenPathsIn(task, after ?? spec)
      : [];
  };
  return view.task.where('service', id).flatMap((task) => {
    const paths = pathsIn(task).filter((path) => !accepted.includes(normalPath(path)));
    if (paths.length === 0) return [];
    const mayBeLost = shrinks && !passesVolumesOn(view, view.node.get(task.nodeId), after);
    return after && !mayBeLost && keepsContainer(view, task, after) ? [] : { task, paths };
  });
}

export interface Forfeited {
  readonly name: string;
  readonly node: Node;
  readonly path: string;
  readonly taskId: string;
}

/** The volumes that wait for replicas without a container, and that these lose by the change. */
export function forfeitedCopies(
  view: ReadTx,
  service: Service,
  after: ServiceSpec | undefined,
): Forfeited[] {
  const before = service.spec?.task;
  if (before && after?.task && makesSameContainer(before, after.task)) return [];
  const accepted = after ? standingConsents(view, service).map(({ path }) => path) : [];
  return view.node.all().flatMap((node) =>
    (node.description?.volumes ?? []).flatMap((volume) => {
      const { name, discarded } = volume;
      if (discarded?.serviceId !== service.id || !isAwaited(view, node, volume)) return [];
      const { path, taskId } = discarded;
      const matters = filesMatter(after, path) && !accepted.includes(normalPath(path));
      return matters ? { name, node, path, taskId } : [];
    }),
  );
}

/** The paths at which the tasks of `spec` get anonymous volumes, if their files matter. */
export function anonymousPathsFor(spec: ServiceSpec, imageVolumes: readonly string[]): string[] {
  const { mounts = [], labels = {} } = spec.task?.container ?? {};
  const carried = carriedOf(labels).mounted.map(({ target }) => normalPath(target));
  const ofImage = imageVolumes
    .map(normalPath)
    .filter((path) => mountAt(spec.task, path) === undefined && !carried.includes(path));
  const own = mounts.filter(isPlainAnonymous).map(({ target }) => normalPath(target));
  return [...new Set([...ofImage, ...own])].filter((path) => filesMatter(spec, path));
}

function isPlainAnonymous({ type, source, readonly, volumeOptions }: Mount): boolean {
  const hasOptions = Object.keys(volumeOptions?.driverConfig?.options ?? {}).length > 0;
  return type === MountType.VOLUME && source === '' && !readonly && !hasOptions;
}

export interface Bypass {
  readonly path: string;
  readonly mount: Mount;
}

/** The image's volumes that take files away from a mount above them. */
export function bypassesOf(spec: ServiceSpec, imageVolumes: readonly string[]): Bypass[] {
  return anonymousPathsFor(spec, imageVolumes).flatMap((path) => {
    const mount = coveringMount(spec.task, path);
    return mount ? { path, mount } : [];
  });
}

export function dataTargetsOf(spec: ServiceSpec | undefined): string[] {
  return (spec?.task?.container?.mounts ?? [])
    .filter(keepsData)
    .map(({ target }) => normalPath(target));
}
