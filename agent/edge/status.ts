/** Turns the result of the proxy's last change into a report and a condition of the node. Pure. */
import { printable } from '#lib/text/printable';
import type { Omission } from '#machine/edge/types';
import { routeProblemsMax } from '#model/edge/report-limits';
import { nodeCondition } from '#model/node/conditions';
import { routeKey } from '#model/settings/types/route';
import type { NodeCondition } from '#proto/gen/swarm';
import type { EdgeStatus } from './leader-call.ts';
import type { EdgePlan } from './plan.ts';

export interface Outcome {
  readonly plan: EdgePlan;
  /** Why the proxy has refused the plan; undefined if it has applied it. */
  readonly failure: string | undefined;
  readonly omissions: readonly Omission[];
}

/** `takenPorts` describes containers that get the requests which are meant for the proxy. */
export function statusOf(
  outcome: Outcome,
  takenPorts: readonly string[],
): Omit<EdgeStatus, 'appliedVersion' | 'faults'> {
  const { plan, omissions } = outcome;
  const failure = outcome.failure ?? (plan.routes.length > 0 ? takenPorts[0] : undefined);
  if (failure !== undefined) {
    return { isFailing: true, problem: printable(failure), routeProblems: {} };
  }
  const problems = new Map([...plan.problems, ...omissionsByRoute(outcome)]);
  const shown = [...problems].slice(0, routeProblemsMax);
  const summaries = [
    ...(plan.problems.size > 0 ? ['it does not reach all tasks of its routes'] : []),
    ...(omissions.length > 0 ? ['its proxy has left out routes or certificates'] : []),
  ];
  return {
    isFailing: false,
    problem: summaries.join(', and '),
    routeProblems: Object.fromEntries(shown.map(([key, text]) => [key, printable(text)])),
  };
}

function omissionsByRoute({ plan, omissions }: Outcome): [string, string][] {
  return omissions
    .slice(0, routeProblemsMax)
    .flatMap(({ route, host, message }) =>
      plan.routes
        .filter((one) => routeKey(one) === route || one.host === host)
        .map((one): [string, string] => [routeKey(one), message]),
    );
}

/** An unreachable task is not a condition: its path often comes within a second. */
export function conditionOf({ failure, omissions }: Outcome): NodeCondition | undefined {
  if (failure !== undefined) {
    const message = `This node cannot serve the routes of the swarm: ${printable(failure)}`;
    return nodeCondition({ type: 'edge', summary: 'cannot serve routes', message });
  }
  if (omissions.length === 0) return undefined;
  return nodeCondition({
    type: 'edge',
    summary: 'does not serve all routes',
    message: 'The proxy of this node has left out routes or certificates: see "shoal route ls"',
  });
}
