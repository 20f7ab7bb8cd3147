/** Finds a service whose tasks run, but of which none or several pass the primary check. Pure. */

import { hint, type Scope, serviceName } from '#manager/health/explain/finding';
import { isServing } from '#manager/model/release-transitions';
import { listed } from '#manager/traffic/edge/publication';
import { isDown } from '#model/node/basics';
import { hasPrimaryCheck, primaryIdOf } from '#model/probes/primary';
import { ProblemSeverity, type Task } from '#proto/gen/swarm';
import {
  ids,
  minuteMs,
  ofService,
  outageMs,
  type Symptom,
  symptom,
  taskWords,
  type Verdict,
} from './symptom.ts';

/** An election of Patroni or Redis Sentinel takes about half of this. */
const vacancyMs = minuteMs;
const refusedHelp =
  'Bring the last primary back, promote a replica, or remove its node if that is lost for good. ' +
  'Read what the members say';

function verdictOn(scope: Scope, running: readonly Task[]): Verdict | undefined {
  const { view, service } = scope;
  const { taskId, nodeId = '', rivalIds = [] } = service.primary ?? {};
  const named = (tasks: readonly Task[]): string => listed(tasks.map((it) => taskWords(view, it)));
  const help = 'The program elects its primary. Test the check, and read what the members say';
  const logs = ['service', 'logs', '--tail', '20', serviceName(scope)];
  const hints = [hint(help, ...logs)];
  const suspects = [nodeId, ...running.map((task) => task.nodeId)];
  const common = { severity: ProblemSeverity.CRITICAL, hints, suspects };
  const primary = running.find(({ id }) => id === primaryIdOf(service));
  const rivals = running.filter(({ id }) => rivalIds.includes(id));
  if (primary !== undefined) {
    if (rivals.length === 0) return undefined;
    const cause = `${named([primary])} gets the connections, but the primary check also passes in ${named(rivals)}`;
    return { ...common, kind: 'several-primaries', cause };
  }
  // Tasks without the check still serve, in the update that adds it.
  const checked = running.filter(({ spec }) => hasPrimaryCheck(spec));
  if (checked.length === 0 || checked.length < running.length) return undefined;
  const isLost = taskId !== undefined && isDown(view.node.get(nodeId));
  const lost = isLost ? "the primary's node is down, and " : '';
  const isRefused = rivals.length > 0;
  const cause = isRefused
    ? `the primary check passes only in ${named(rivals)}, which was not promoted and may have old data`
    : `the primary check does not pass in ${named(checked)}`;
  return {
    ...common,
    kind: 'no-primary',
    cause: lost + cause,
    ...(isRefused && { hints: [hint(refusedHelp, ...logs)] }),
    rootId: isLost ? ids.node(nodeId) : undefined,
    patienceMs: vacancyMs,
    deadlineMs: outageMs,
  };
}

export function judgePrimary(scope: Scope): Symptom[] {
  const { view, service } = scope;
  if (service.primary === undefined && !hasPrimaryCheck(service.spec?.task)) return [];
  const running = view.task
    .where('service', service.id)
    .filter(isServing)
    .filter(({ nodeId }) => !isDown(view.node.get(nodeId)))
    .sort((a, b) => a.slot - b.slot);
  const verdict = verdictOn(scope, running);
  return verdict ? [symptom(ids.primary(service.id), ofService(service), verdict)] : [];
}
