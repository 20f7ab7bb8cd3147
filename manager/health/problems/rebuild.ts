/** Lists a swarm that a rebuild holds back, because it would otherwise look sound. Pure. */
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { defersTasks, isRehearsal, isRestricted } from '#model/rebuild/record';
import { ProblemSeverity } from '#proto/gen/swarm';
import { type Symptom, symptom, theSwarm } from './symptom.ts';

const lacks = 'makes no backups, runs no schedules and sends no alerts';

export function judgeRebuild(view: ReadTx): Symptom[] {
  if (!isRestricted(view)) return [];
  const isOpen = defersTasks(view) || !isRehearsal(view);
  const tasks = defersTasks(view) ? 'starts no tasks, ' : '';
  const cause = isOpen
    ? `its rebuild has not finished, so it ${tasks}${lacks}`
    : `it is a rehearsal: it ${lacks}, and its tasks reach nothing outside`;
  const help = isOpen
    ? hint('Unless "shoal cluster restore" still runs, repeat that command')
    : hint('End the rehearsal', 'swarm', 'leave', '--force');
  const verdict = { severity: ProblemSeverity.WARNING, cause, hints: [help], patienceMs: 0 };
  return [symptom('rebuild', theSwarm, { kind: 'rebuild', ...verdict })];
}
