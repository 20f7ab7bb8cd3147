/** Finds a service whose tasks run, but do not pass the ready check. Pure. */
import type { Scope } from '#manager/health/explain/finding';
import type { Explained } from '#manager/health/explain/placement';
import { isServing } from '#manager/model/release-transitions';
import { isUnderWay } from '#manager/tasks/orchestrator/update/status';
import { runsReady } from '#model/probes/ready';
import { ProblemSeverity } from '#proto/gen/swarm';
import { needsOf } from './stacks.ts';
import { minuteMs, ofService, type Symptom, symptom, taskWords } from './symptom.ts';

/** Replicas are not ready during an election, which takes about half of this. */
const unreadyMs = minuteMs;

export function unreadyProblemId(serviceId: string): string {
  return `ready/${serviceId}`;
}

export function judgeUnready({ view, service }: Scope, diagnoses: readonly Explained[]): Symptom[] {
  const found = diagnoses.filter(({ diagnosis }) => diagnosis.kind === 'unready');
  const tasks = found.flatMap((one) => one.tasks);
  const [first] = tasks;
  if (first === undefined) return [];
  const hasReady = view.task.where('service', service.id).filter(isServing).some(runsReady);
  // An update makes one task after the other unready, and fails by itself if one stays so.
  const isPlanned =
    hasReady &&
    isUnderWay(service) &&
    tasks.every(({ specVersion }) => specVersion?.index === service.specVersion?.index);
  const nodeIds = [...tasks, service.primary].flatMap((one) => one?.nodeId ?? []);
  const more = tasks.length > 1 ? ` and ${tasks.length - 1} more` : '';
  return [
    symptom(unreadyProblemId(service.id), ofService(service), {
      kind: 'not-ready',
      severity: hasReady ? ProblemSeverity.WARNING : ProblemSeverity.CRITICAL,
      cause: `${taskWords(view, first)}${more}: ${first.status?.err}`,
      hints: found[0]?.diagnosis.hints,
      suspects: [...nodeIds, ...needsOf(view, service).nodeIds],
      patienceMs: isPlanned ? Number.POSITIVE_INFINITY : unreadyMs,
    }),
  ];
}
