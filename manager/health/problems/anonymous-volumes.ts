/** Lists the files in anonymous volumes that no user has agreed to lose. Pure. */

import { humanSize } from '#lib/text/human';
import { timeText } from '#manager/data/backups/snapshots';
import { hint, type Scope } from '#manager/health/explain/finding';
import { awaitedFirstTaskIds, isAwaited } from '#manager/state/places/inheritance';
import type { ReadTx } from '#manager/state/store/types';
import { fateOf, isReplaced } from '#manager/traffic/network-tables/lost-tasks';
import { compareCreation } from '#model/base/creation-order';
import { isTerminal, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf, isDown } from '#model/node/basics';
import { isOneOff } from '#model/service/one-off';
import { isAccepted } from '#model/updates/discard-consent';
import { asSet } from '#model/updates/lists';
import {
  coveringMount,
  discardedKeptMs,
  filesMatter,
  firstTaskIdOf,
  mountAt,
  writtenPathsIn,
} from '#model/volumes/anonymous';
import { dataText } from '#model/volumes/local-data';
import {
  DiscardedVolume,
  type Node,
  ProblemSeverity,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import { ofService, type Symptom, symptom } from './symptom.ts';

const { WARNING } = ProblemSeverity;

/** A service that writes beside the volume or folder that was meant for its files. */
export function judgeCoveredVolumes({ view, service }: Scope): Symptom[] {
  const { id, spec } = service;
  const tasks = view.task.where('service', id);
  return [...new Set(tasks.flatMap((task) => writtenPathsIn(task, spec)))].flatMap((path) => {
    const mount = coveringMount(spec?.task, path);
    if (mount === undefined) return [];
    const remedy = `Mount a new volume at ${path} itself. The update sets the present files aside, and names the copy from which you can restore them`;
    return symptom(`covered/${id}/${path}`, ofService(service), {
      kind: 'volume-bypassed',
      severity: WARNING,
      cause:
        `has ${dataText(mount)} at ${mount.target}, but writes its files in ${path} to an ` +
        'anonymous volume of its image. Each update starts without them',
      hints: [hint(remedy)],
    });
  });
}

interface Copy extends DiscardedVolume {
  /** Empty while the node has yet to set the files aside. */
  readonly name: string;
  readonly hostname: string;
  readonly atMs: number;
  readonly isNodeDown?: boolean;
}

/** An ended container may hold a copy beyond its time, which is no reason to list it. */
function reportedCopies(view: ReadTx, node: Node, nowMs: number): Copy[] {
  return (node.description?.volumes ?? []).flatMap((volume) => {
    const { name, discarded } = volume;
    if (discarded === undefined || isAwaited(view, node, volume)) return [];
    // The days of a copy begin when the leader releases it, which it is about to do.
    const atMs = discarded.isKept ? nowMs : msOfTimestamp(discarded.setAsideAt);
    const isKept = discarded.isCovered || nowMs < atMs + discardedKeptMs;
    return isKept ? { ...discarded, name, hostname: hostnameOf(node), atMs } : [];
  });
}

/** A node reports a copy within seconds after the end of its task. Later, a user may have removed it. */
const reportMsMax = 60_000;

/** Whether the task was given up on a node that is down, or replaced and its copy is still due. */
function isLeavingFiles(view: ReadTx, node: Node, task: Task, nowMs: number): boolean {
  if (!task.status?.container?.writtenPaths.length || isOneOff(task)) return false;
  const reportedMs = msOfTimestamp(task.status.appliedAt);
  if (isTerminal(observedState(task)) && Math.abs(nowMs - reportedMs) > reportMsMax) return false;
  if (fateOf(view, task) === 'awaited' || !(isDown(node) || isReplaced(view, task))) return false;
  const firstTaskId = firstTaskIdOf(task);
  const isHeir = (other: Task): boolean =>
    firstTaskIdOf(other) === firstTaskId && compareCreation(task, other) < 0;
  if (view.task.where('node', node.id).some(isHeir)) return false;
  return !awaitedFirstTaskIds(view, task).includes(firstTaskId);
}

/** The files that the node has yet to set aside, as the statuses of its tasks show them. */
function comingCopies(view: ReadTx, node: Node, nowMs: number): Copy[] {
  if (!runsShoald(node)) return [];
  return view.task.where('node', node.id).flatMap((task) => {
    if (!isLeavingFiles(view, node, task, nowMs)) return [];
    const { id: taskId, serviceId, specVersion, status } = task;
    const serviceName = view.service.get(serviceId)?.spec?.annotations?.name ?? '';
    const origin = { taskId, serviceId, serviceName, specVersion: specVersion?.index ?? 0 };
    return (status?.container?.writtenPaths ?? []).map((path) => ({
      ...DiscardedVolume.create({ ...origin, path }),
      ...{ name: '', hostname: hostnameOf(node), atMs: 0, isNodeDown: isDown(node) },
    }));
  });
}

/** A copy counts as coming until it is measured, because it would rank as the smallest. */
function copiesOn(view: ReadTx, node: Node, nowMs: number): Copy[] {
  const isIn = (copies: readonly Copy[], { taskId, path }: Copy): boolean =>
    copies.some((one) => one.taskId === taskId && one.path === path);
  const reported = reportedCopies(view, node, nowMs);
  const measured = reported.filter(({ sizeBytes }) => sizeBytes > 0);
  const coming = comingCopies(view, node, nowMs).filter((copy) => !isIn(measured, copy));
  return [...coming, ...reported.filter((copy) => !isIn(coming, copy))];
}

/** Files of unknown size come first. In a crash loop, the first copy seldom changes. */
function likeliestFirst(a: Copy, b: Copy): number {
  return (
    Number(b.name === '') - Number(a.name === '') || b.sizeBytes - a.sizeBytes || a.atMs - b.atMs
  );
}

function placeText({ name, hostname, atMs, isCovered, sizeBytes, isNodeDown }: Copy): string {
  if (isNodeDown)
    return `They are on ${hostname}, which is down, and sets them aside when it returns`;
  if (name === '') return `They are on ${hostname}, which is setting them aside`;
  const until = isCovered ? 'you remove it' : timeText(atMs + discardedKeptMs);
  const size = sizeBytes > 0 ? ` (${humanSize(sizeBytes)})` : '';
  return `They are set aside on ${hostname} until ${until}, in volume ${name}${size}`;
}

function judgeCopies(service: Service, first: Copy, others: readonly Copy[]): Symptom {
  const { name, hostname, path } = first;
  const hosts = asSet(others.map((one) => one.hostname)).join(', ');
  const more = hosts && `. Other tasks have left copies on ${hosts}: see "shoal volume ls"`;
  const future = mountAt(service.spec?.task, path)?.source
    ? ''
    : `To keep such files from now on, mount a named volume at ${path}. `;
  const step = first.isNodeDown
    ? `start node ${hostname}`
    : 'wait until this problem names the copy';
  const remedy =
    name === ''
      ? hint(`${future}To get the files, ${step}`)
      : hint(
          `${future}"shoal volume rm" of the copies ends this problem. To save the files for "shoal volume restore", run`,
          ...['volume', 'backup', '--node', hostname, '--output', 'old.tar', name],
        );
  return symptom(
    `set-aside/${service.id}/${path}`,
    { ...ofService(service), objectType: 'volume', objectName: `${first.serviceName}:${path}` },
    {
      kind: 'files-set-aside',
      severity: WARNING,
      cause: `a task had written files to this anonymous volume, and no later task gets them. ${placeText(first)}${more}`,
      hints: [remedy],
      patienceMs: 0,
    },
  );
}

/** The files of a removed service are not listed, also if it returns: its user has asked for their end. */
function isListed(view: ReadTx, service: Service, copy: Copy): boolean {
  // Only a user removes a covered copy, so it must not be forgotten.
  if (copy.isCovered) return true;
  const isOwn = copy.serviceId === service.id;
  return isOwn && filesMatter(service.spec, copy.path) && !isAccepted(view, service, copy);
}

export function judgeDiscardedFiles(view: ReadTx, nowMs: number): Symptom[] {
  const all = view.node
    .all()
    .flatMap((node) => copiesOn(view, node, nowMs))
    .sort(likeliestFirst);
  const groups = Map.groupBy(all, ({ serviceName, path }) => `${serviceName}:${path}`);
  return [...groups.values()].flatMap((copies) => {
    const [service] = view.service.where('name', copies[0]?.serviceName.toLowerCase() ?? '');
    if (service === undefined || service.pendingDelete) return [];
    const [first, ...others] = copies.filter((copy) => isListed(view, service, copy));
    return first ? judgeCopies(service, first, others) : [];
  });
}
