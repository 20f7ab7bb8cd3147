/** Gets the operator's consent to the harm of a move, once for each finding. */
import type { Finding } from '#proto/model/findings/finding';
import { withSubject } from '../finding.ts';
import { harmsOf } from '../plan/blockers.ts';
import type { Group } from '../plan/types.ts';
import type { Survey, Systems } from './systems.ts';

/** A group that cannot move does no harm. */
export function moveHarms(groups: readonly Group[], survey: Survey): Finding[] {
  const movable = groups.filter((group) => survey.blockersOf(group).length === 0);
  return [...new Set(movable.flatMap((group) => harmsOf(group, survey.findings)))].map(withSubject);
}

/** A move reads Docker several times, and asks again only about harm that is new. */
export function askingOnce(systems: Systems): Systems {
  const agreed = new Set<string>();
  const keyOf = ({ Kind, Name, Harm }: Finding): string => [Kind, Name, Harm].join('\n');
  const consent = async (findings: readonly Finding[]): Promise<void> => {
    const open = findings.filter((finding) => !agreed.has(keyOf(finding)));
    if (open.length === 0) return;
    await systems.consent(open);
    for (const finding of open) agreed.add(keyOf(finding));
  };
  return { ...systems, consent };
}
