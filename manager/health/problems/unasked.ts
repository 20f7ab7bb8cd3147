/** Finds the losses that Shoal's commands would have asked about, if there had been a user. Pure. */
import { hint } from '#manager/health/explain/finding';
import { listedLosses, lossText } from '#manager/tasks/orchestrator/unasked-losses';
import { ProblemSeverity, type Service } from '#proto/gen/swarm';
import { ofService, type Symptom, symptom } from './symptom.ts';

export function judgeUnasked(service: Service, nowMs: number): Symptom[] {
  const losses = listedLosses(service, nowMs);
  if (losses.length === 0) return [];
  const object = ofService(service);
  const texts = losses.map((loss) => lossText(loss, service.spec));
  const causes = losses.map(({ actor, isAutomatic }) =>
    isAutomatic ? 'an automatic rollback' : `an update by ${actor} through Docker's API`,
  );
  const help = hint(
    'Unless you have meant that, put it back. To find the revision that had it, run',
    ...['service', 'history', object.objectName],
  );
  return [
    symptom(`unasked/${service.id}`, object, {
      kind: 'unasked-loss',
      severity: ProblemSeverity.WARNING,
      cause: `${texts.join(', and ')}, after ${[...new Set(causes)].join(' and ')}`,
      hints: [help],
      patienceMs: 0,
    }),
  ];
}
