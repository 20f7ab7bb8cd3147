/** The node must satisfy all placement constraints. */

import { firstUnmet, parsedConstraint } from '#model/base/constraint';
import type { Task } from '#proto/gen/swarm';
import { countNodes, type Filter } from './filter.ts';

export function constraintFilter(task: Task): Filter | undefined {
  const texts = task.spec?.placement?.constraints ?? [];
  if (texts.length === 0) return undefined;
  const wanted = texts.map(parsedConstraint);
  return {
    lacks: ({ node }) => firstUnmet(wanted, node),
    explain: (nodes) => `scheduling constraints not satisfied on ${countNodes(nodes)}`,
    awaited: (text) => `which does not meet the constraint ${text}`,
  };
}
