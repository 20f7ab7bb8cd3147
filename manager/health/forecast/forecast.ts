/** Says what would happen if a node lost its power now. Pure. */

import { printable } from '#lib/text/printable';
import { reservesResources } from '#manager/tasks/orchestrator/depends-on/wait';
import { stackOf } from '#model/access/roles';
import { isWanted } from '#model/base/task-state';
import { hostnameOf } from '#model/node/basics';
import { isDrill } from '#model/schedule/schedule';
import { isScheduled } from '#model/schedule/status';
import { writtenPathsIn } from '#model/volumes/anonymous';
import { type Forecast, LossEffect, LossEffectOutcome, type Service } from '#proto/gen/swarm';
import { followDependencies, followLogins, type Verdicts } from './dependents.ts';
import { edgeEffects } from './edge.ts';
import { keepsQuorum, type Loss, rankOf, votersLeft } from './loss.ts';
import { Rehearsal } from './rehearsal.ts';
import { criticalProblems, judgeNextRun, judgeReplicas, type ServiceVerdict } from './services.ts';

const { CONTINUES, STOPS } = LossEffectOutcome;

const detailLengthMax = 600;

function managerEffects(loss: Loss): LossEffect[] {
  const { voters, node } = loss;
  if (voters.every(({ nodeId }) => nodeId !== node.id)) return [];
  const left = `${votersLeft(loss)} of ${voters.length}`;
  const verdict = keepsQuorum(loss)
    ? { outcome: CONTINUES, detail: `${left} keep the quorum` }
    : { outcome: STOPS, detail: `${left} are no quorum: tasks run on, but nothing can change` };
  return [LossEffect.create({ objectType: 'managers', objectName: 'managers', ...verdict })];
}

/** Notes the verdicts of one rehearsal, unless an earlier one has given worse ones. */
function rehearse(loss: Loss, hit: readonly Service[], verdicts: Verdicts): void {
  const rehearsal = new Rehearsal(loss.view, loss.node.id, loss.nowMs);
  const { view, recoveries } = rehearsal;
  const critical = criticalProblems(loss.view);
  const note = (service: Service, verdict: ServiceVerdict | undefined): void => {
    const fewest = verdicts.get(service)?.replicas ?? Number.POSITIVE_INFINITY;
    if (verdict !== undefined && verdict.replicas < fewest) verdicts.set(service, verdict);
  };
  if (keepsQuorum(loss)) rehearsal.replaceTasks(hit);
  for (const service of hit) {
    const tasks = view.task.where('service', service.id);
    note(service, judgeReplicas({ ...loss, service, tasks, recoveries, critical }));
  }
  for (const service of loss.view.service
    .all()
    .filter(
      (one) => isScheduled(one) && !one.runsInDocker && !isDrill(one.spec) && one.copyId === '',
    )) {
    const tasks = rehearsal.nextRunOf(service);
    note(service, judgeNextRun({ ...loss, service, tasks, recoveries, critical }));
  }
}

/** Adds the files that no other task gets. */
function withFiles(
  { view, node }: Loss,
  { id, spec }: Pick<Service, 'id' | 'spec'>,
  detail: string,
): string {
  const tasks = view.task.where('service', id).filter(({ nodeId }) => nodeId === node.id);
  const paths = [...new Set(tasks.flatMap((task) => writtenPathsIn(task, spec)))];
  if (paths.length === 0) return detail;
  return `${detail}; loses the files in ${paths.join(', ')} (anonymous volume)`;
}

function serviceEffects(loss: Loss): LossEffect[] {
  const { view, node } = loss;
  const lost = view.task.where('node', node.id).filter(isWanted);
  const hit = [...new Set(lost.map(({ serviceId }) => serviceId))]
    .flatMap((id) => view.service.get(id) ?? [])
    .filter((service) => !isScheduled(service) && service.copyId === '');
  const verdicts: Verdicts = new Map();
  rehearse(loss, hit, verdicts);
  // Which service comes first for the room that is left is chance.
  if (lost.filter(reservesResources).length > 1) rehearse(loss, hit.toReversed(), verdicts);
  followDependencies(loss, verdicts);
  followLogins(loss, verdicts);
  const effects = [...verdicts].map(([{ id, spec }, verdict]) => ({
    ...verdict,
    objectType: 'service',
    objectName: spec?.annotations?.name ?? id,
    serviceId: id,
    stack: stackOf(spec?.annotations),
    detail: printable(withFiles(loss, { id, spec }, verdict.detail), detailLengthMax),
  }));
  return effects.sort((a, b) => rankOf(b) - rankOf(a) || (a.objectName < b.objectName ? -1 : 1));
}

export function forecastOf(loss: Loss): Forecast {
  const effects = [...managerEffects(loss), ...edgeEffects(loss), ...serviceEffects(loss)];
  return { nodeId: loss.node.id, hostname: hostnameOf(loss.node), effects };
}
