/** Finds the harm that the moves of groups do. Pure. */
import type { Finding } from '#model/base/finding';
import { withSubject } from '#services/daemon/takeover/finding';
import { harmsOf } from '../plan/blockers.ts';
import type { Group } from '../plan/types.ts';
import type { Survey } from './systems.ts';

/** A group that cannot move does no harm. */
export function moveHarms(groups: readonly Group[], survey: Survey): Finding[] {
  const movable = groups.filter((group) => survey.blockersOf(group).length === 0);
  return [...new Set(movable.flatMap((group) => harmsOf(group, survey.findings)))].map(withSubject);
}
