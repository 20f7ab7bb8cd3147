/**
 * Refuses a mount whose driver options differ from those of the volume that a node already has. The
 * node would reject the new tasks, but only after an update has stopped the old ones.
 */
import { sleep } from '#lib/clock';
import { ShoalError, unlessInvalid } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { nodeMatches, parseConstraint } from '#model/base/constraint';
import { deepEqual } from '#model/base/equal';
import { isRunning } from '#model/base/task-state';
import { isDown } from '#model/node/basics';
import { expandNames, templateContextOf } from '#model/templates/expand';
import { isDrained } from '#model/volumes/drain';
import type { VolumeOptions } from '#model/volumes/driver-options';
import { changedMounts, driverOptionsOf, namedVolumeMounts } from '#model/volumes/mounts';
import { optionsDigest, reportedVolume, volumeReportPeriodMs } from '#model/volumes/report';
import { type Mount, type Node, type ServiceSpec, Task } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

/** The time in which a node reports that a volume was removed, with a margin for its way. */
export const volumeReportWaitMs = volumeReportPeriodMs + 500;

interface Conflict {
  readonly name: string;
  readonly node: Node;
  readonly isInUse: boolean;
}

interface Wanted {
  readonly name: string;
  readonly options: VolumeOptions;
}

/** Mounts that the service had `before` pass, so that it can still be scaled. */
export function refuseChangedVolumeOptions(
  view: ReadTx,
  spec: ServiceSpec,
  before?: ServiceSpec,
): void {
  const conflict = findConflict(view, spec, before);
  if (conflict === undefined) return;
  const { name, node } = conflict;
  const at = spec.task?.container?.mounts.findIndex(({ source }) => source === name) ?? -1;
  const field = `TaskTemplate.ContainerSpec.Mounts[${at}].VolumeOptions.DriverConfig`;
  throw new ShoalError(
    'already_exists',
    `service ${spec.annotations?.name}: volume ${name} exists on node ` +
      `${node.description?.hostname || node.id} with other driver options, which cannot change: ` +
      'give the volume a new name, or remove its services and then the volume on each node',
    at < 0 ? {} : { details: { field } },
  );
}

/** Call before the transaction. The user may have removed the volume a moment ago. */
export async function awaitVolumeReports(
  { store, clock, refreshNodes }: ControlDeps,
  spec: ServiceSpec,
  before?: ServiceSpec,
): Promise<void> {
  if (findConflict(store.view, spec, before)?.isInUse !== false) return;
  await sleep(clock, volumeReportWaitMs);
  await refreshNodes?.();
}

function hasOptions(mount: Mount): boolean {
  const driver = mount.volumeOptions?.driverConfig?.name ?? '';
  return ['', 'local'].includes(driver) && Object.keys(driverOptionsOf(mount)).length > 0;
}

function findConflict(view: ReadTx, spec: ServiceSpec, before?: ServiceSpec): Conflict | undefined {
  const mounts = changedMounts(spec.task, before?.task).filter(hasOptions);
  if (mounts.length === 0) return undefined;
  const constraints = (spec.task?.placement?.constraints ?? []).map(parseConstraint);
  for (const node of view.node.all()) {
    if (isDown(node) || isDrained(node) || !nodeMatches(constraints, node)) continue;
    const conflict = conflictOn(view, node, spec, mounts);
    if (conflict !== undefined) return conflict;
  }
  return undefined;
}

/** The node's tasks show options that its report lacks, because it is cut off or too old. */
function conflictOn(
  view: ReadTx,
  node: Node,
  { annotations }: ServiceSpec,
  mounts: readonly Mount[],
): Conflict | undefined {
  const running = view.task.where('node', node.id).filter(isRunning);
  const used = running.flatMap((task) =>
    expand(namedVolumeMounts(task.spec).filter(hasOptions), task, node),
  );
  const own = running.filter((task) => task.serviceAnnotations?.name === annotations?.name);
  // Without a task on the node, the values of templates in the options are not known.
  const literal = mounts.filter(
    (mount) => !Object.values(driverOptionsOf(mount)).join().includes('{{'),
  );
  const first = Task.create({ slot: 1, nodeId: node.id });
  const wanted = (own.length > 0 ? own : [first]).flatMap((task) =>
    expand(task === first ? literal : mounts, { ...task, serviceAnnotations: annotations }, node),
  );
  for (const { name, options } of wanted) {
    const user = used.find((other) => other.name === name);
    if (user !== undefined && !deepEqual(user.options, options))
      return { name, node, isInUse: true };
    const reported = reportedVolume(node, name);
    if (reported === undefined || reported.isDamaged) continue;
    const isOther =
      !reported.hasOptions || ![optionsDigest(options), ''].includes(reported.optionsDigest);
    if (isOther) return { name, node, isInUse: false };
  }
  return undefined;
}

/** Leaves out a mount whose templates cannot be expanded: the node rejects that with the reason. */
function expand(mounts: readonly Mount[], task: Task, { description }: Node): Wanted[] {
  return mounts.flatMap((mount) => {
    const entries = Object.entries(driverOptionsOf(mount));
    const texts = [mount.source, ...entries.map(([, value]) => value)];
    const expanded = unlessInvalid(() => expandNames(texts, templateContextOf(task, description)));
    if (expanded === undefined) return [];
    const [name = '', ...values] = expanded;
    const options = Object.fromEntries(entries.map(([key], index) => [key, values[index] ?? '']));
    return { name, options };
  });
}
