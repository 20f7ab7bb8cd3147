/** Judges a service by the tasks that it has after a rehearsal. Pure. */
import { humanDuration } from '#lib/text/human-duration';
import { limitText } from '#manager/data/volumes/wording';
import type { ReadTx } from '#manager/state/store/types';
import { awaitedVolume, isFolder } from '#manager/tasks/scheduler/volumes/volume-plan';
import { listed } from '#manager/traffic/edge/publication';
import { isRunning, isWanted } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { hostnameOf, isDown } from '#model/node/basics';
import { hasPrimaryCheck, primaryIdOf } from '#model/probes/primary';
import { isUnready } from '#model/probes/ready';
import { isOfKind, openProblems } from '#model/problems/open';
import { isStandby } from '#model/release/release';
import { serviceModeOf } from '#model/service/defaults';
import { settings } from '#model/settings/table';
import { isOnNode } from '#model/volumes/drain';
import { mountedNames } from '#model/volumes/users';
import {
  LossEffectOutcome,
  type Problem,
  ProblemSeverity,
  type Service,
  VolumeBackupStatusState as State,
  type Task,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';
import { keepsQuorum, type Loss, unknown, type Verdict, worstOf } from './loss.ts';
import type { Recovery } from './rehearsal.ts';

const { CONTINUES, PAUSES, STOPS } = LossEffectOutcome;

/** A longer list would be cut off with the line. */
const otherVolumesMax = 3;

export interface Aftermath extends Loss {
  readonly service: Service;
  /** The service's tasks after the rehearsal. */
  readonly tasks: readonly Task[];
  readonly recoveries: ReadonlyMap<string, Recovery>;
  readonly critical: ReadonlyMap<string, readonly Problem[]>;
}

export interface ServiceVerdict extends Verdict {
  readonly replicas: number;
}

/** By the id of the service. Problems of backups and certificates say nothing about its tasks. */
export function criticalProblems(view: ReadTx): Aftermath['critical'] {
  const critical = openProblems(view)
    .filter(({ severity }) => severity === ProblemSeverity.CRITICAL)
    .filter((one) => one.objectType !== 'volume' && !isOfKind(one, 'certificate'));
  return Map.groupBy(critical, ({ serviceId }) => serviceId);
}

/** A replica has two tasks during an update or a move. */
function countReplicas(tasks: readonly Task[]): number {
  return new Set(tasks.map(({ slot, nodeId }) => slot || nodeId)).size;
}

/** The tasks that run on another node, or can start there. */
function placedTasks({ view, node, service, tasks, imageGaps }: Aftermath): Task[] {
  if (imageGaps.get(service.id)?.outcome === STOPS) return [];
  return tasks
    .filter((task) => isWanted(task) && isOnNode(task) && !isStandby(service, task))
    .filter(({ nodeId }) => nodeId !== node.id && !isDown(view.node.get(nodeId)));
}

/** The service's volumes on the lost node, with the worst backups first. */
function lostVolumes({ node, service, backups }: Aftermath): readonly VolumeBackupStatus[] {
  return backups
    .filter(({ volume }) => volume?.nodeId === node.id)
    .filter(({ users }) => users.some(({ serviceId }) => serviceId === service.id));
}

function backupText({ nowMs }: Loss, { state, volume }: VolumeBackupStatus): string {
  const backup = volume?.lastBackup;
  if (backup === undefined) return state === State.UNNEEDED ? 'needs no backup' : 'no backup';
  const age = humanDuration(nowMs - msOfTimestamp(backup.time)).toLowerCase();
  return `backup: ${age} old${state === State.FAULTY ? ', with a warning' : ''}`;
}

/** Says what holds for the service's volumes on the lost node, and how each is backed up. */
function volumesText(aftermath: Aftermath, predicate: string): string | undefined {
  const [first, ...others] = lostVolumes(aftermath);
  if (first === undefined) return undefined;
  const text = `volume ${first.volume?.name} is ${predicate} (${backupText(aftermath, first)})`;
  if (others.length === 0) return text;
  const names = others
    .slice(0, otherVolumesMax)
    .map((one) => `${one.volume?.name} (${backupText(aftermath, one)})`);
  const more = others.length > names.length ? ` and ${others.length - names.length} more` : '';
  return `${text}, as ${others.length === 1 ? 'is' : 'are'} ${names.join(', ')}${more}`;
}

/** The reason of a replica that does not wait for a volume of the lost node. */
function otherReason(aftermath: Aftermath, waiting: Task | undefined): string {
  const { node, service, imageGaps } = aftermath;
  if (!keepsQuorum(aftermath)) return 'no task is replaced without a quorum';
  if (waiting === undefined) {
    if (serviceModeOf(service.spec).startsWith('global')) return 'a global task does not move';
    const gap = imageGaps.get(service.id);
    if (gap?.outcome === STOPS) return gap.detail;
    return 'its restart policy replaces no task';
  }
  const folder = awaitedVolume(waiting);
  if (folder?.nodeId !== node.id) return waiting.status?.err || 'no suitable node';
  const remedy = `if it has no data, add its target to the label ${settings.volumesShared.name}`;
  return `it waits, because folder ${folder.name} is only on ${hostnameOf(node)} (${remedy})`;
}

function whyMissing(aftermath: Aftermath): string {
  const { view, node, tasks, recoveries } = aftermath;
  const unplaced = tasks.filter((task) => isWanted(task) && !isOnNode(task));
  const waiting = unplaced.find(({ id }) => view.task.get(id) === undefined) ?? unplaced[0];
  const volume = waiting && awaitedVolume(waiting);
  const onlyThere = `only on ${hostnameOf(node)}`;
  const lost = volumesText(aftermath, onlyThere);
  if (!keepsQuorum(aftermath) || volume?.nodeId !== node.id || isFolder(volume.name)) {
    return [otherReason(aftermath, waiting), lost].filter(Boolean).join('; ');
  }
  // A volume is not judged before its first task has started.
  const where = lost ?? `volume ${volume.name} is ${onlyThere} (no backup)`;
  const refusal = recoveries.get(volume.name)?.refusal;
  return refusal === undefined ? where : `${where}, and is not recovered: ${refusal}`;
}

/** Says what the first task that does not get its present data starts with. */
function dataText(aftermath: Aftermath, starting: readonly Task[]): string | undefined {
  for (const task of starting) {
    for (const name of mountedNames(task, aftermath.node)) {
      const recovery = aftermath.recoveries.get(name);
      if (recovery === undefined || recovery.refusal !== undefined) continue;
      return volumesText(aftermath, `recovered after ${limitText(recovery.afterMs)}`);
    }
    if (task.localVolumes?.note) return `it ${task.localVolumes.note}`;
  }
  return undefined;
}

function startText({ view }: Loss, starting: readonly Task[]): string {
  const hosts = starting.flatMap(({ nodeId }) => view.node.get(nodeId) ?? []).map(hostnameOf);
  const verb = starting.length === 1 ? 'starts' : 'start';
  return `${starting.length} ${verb} on ${listed([...new Set(hosts)].sort())}`;
}

/** Undefined unless the primary is at stake. `share` is the part of the replicas that can run. */
function judgePrimary(
  aftermath: Aftermath,
  candidates: number,
  share: number,
): Verdict | undefined {
  const { view, node, service } = aftermath;
  if (candidates === 0 || !hasPrimaryCheck(service.spec?.task)) return undefined;
  if (share < 0.5) return { outcome: STOPS, detail: 'a minority usually elects no primary' };
  const primary = view.task.get(primaryIdOf(service) ?? '');
  if (primary !== undefined && primary.nodeId !== node.id) return undefined;
  if (!keepsQuorum(aftermath))
    return { outcome: STOPS, detail: 'its address cannot follow a new primary' };
  if (primary === undefined) return unknown('has no primary now');
  return { outcome: PAUSES, detail: 'needs a new primary' };
}

/** Shoal does not know how many members the program needs, so it relies only on a majority. */
function judgeReadiness(running: readonly Task[], wanted: number): Verdict | undefined {
  const ready = countReplicas(running.filter((task) => !isUnready(task)));
  const left = countReplicas(running);
  if (ready === left || ready > wanted / 2) return undefined;
  return unknown(`the ready check fails in ${left - ready} of the remaining replicas`);
}

/** A service that does not work now may not work after a failover either. */
function judgePresent({ service, critical }: Aftermath): Verdict | undefined {
  const [problem] = critical.get(service.id) ?? [];
  return problem && unknown(`has the critical problem ${problem.kind} now`);
}

export function judgeReplicas(aftermath: Aftermath): ServiceVerdict {
  const { view, service } = aftermath;
  const placed = placedTasks(aftermath);
  const replicas = countReplicas(placed);
  if (replicas === 0) return { outcome: STOPS, detail: whyMissing(aftermath), replicas };
  const wanted = countReplicas(view.task.where('service', service.id).filter(isWanted));
  const running = countReplicas(placed.filter(isRunning));
  const starting = placed.filter((task) => !isRunning(task));
  const { outcome, detail } = worstOf(
    { outcome: running > 0 ? CONTINUES : PAUSES, detail: '' },
    judgePrimary(aftermath, running, replicas / wanted),
    judgePresent(aftermath),
    judgeReadiness(placed.filter(isRunning), wanted),
    aftermath.imageGaps.get(service.id),
  );
  const parts = [
    detail,
    running > 0 && `keeps ${running} of ${wanted} replicas`,
    starting.length > 0 && startText(aftermath, starting),
    dataText(aftermath, starting),
    replicas < wanted && whyMissing(aftermath),
  ];
  return { outcome, detail: parts.filter(Boolean).join('; '), replicas };
}

/** For a scheduled job, with the tasks of its next run. Undefined if that is as usual. */
export function judgeNextRun(aftermath: Aftermath): ServiceVerdict | undefined {
  if (!keepsQuorum(aftermath))
    return { outcome: STOPS, detail: 'no run begins without a quorum', replicas: 0 };
  const { service, tasks } = aftermath;
  if (tasks.length === 0 && service.spec?.replicatedJob !== undefined) return undefined;
  const placed = placedTasks(aftermath);
  const replicas = placed.length;
  // Tasks that lack room get it when others have completed, but their data does not come.
  if (replicas === 0 || tasks.some((task) => awaitedVolume(task)?.nodeId === aftermath.node.id)) {
    return { outcome: STOPS, detail: `its next run waits: ${whyMissing(aftermath)}`, replicas };
  }
  const gap = aftermath.imageGaps.get(service.id);
  if (gap !== undefined) return { ...gap, replicas };
  const detail = dataText(aftermath, placed);
  return detail === undefined ? undefined : { outcome: PAUSES, detail, replicas };
}
