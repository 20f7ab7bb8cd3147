/** The node must satisfy all placement constraints. */
import { unlessInvalid } from '#lib/errors';
import type { Node, Task } from '#proto/gen/swarm';
import { type Constraint, nodeMatches, parseConstraint } from '#proto/model/constraint';
import { countNodes, type Filter } from './filter.ts';

interface ParsedConstraint {
  readonly text: string;
  /** Undefined if malformed. The API refuses such specs; if one gets here, no node matches. */
  readonly constraint: Constraint | undefined;
}

function parsedConstraint(text: string): ParsedConstraint {
  return { text, constraint: unlessInvalid(() => parseConstraint(text)) };
}

function firstUnmet(wanted: readonly ParsedConstraint[], node: Node): string | undefined {
  return wanted.find(
    ({ constraint }) => constraint === undefined || !nodeMatches([constraint], node),
  )?.text;
}

/** The first of these constraints that the node does not meet. */
export function unmetConstraint(texts: readonly string[], node: Node): string | undefined {
  return firstUnmet(texts.map(parsedConstraint), node);
}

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
