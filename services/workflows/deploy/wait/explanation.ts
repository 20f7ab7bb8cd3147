/** Renders a reason why tasks do not run, with what would help. */
import type { TaskJson } from '#services/shared/api-types/cluster';
import type { ProblemJson, RefusalJson } from '#services/shared/api-types/history';
import { isGlobal } from './convergence.ts';
import type { Observation } from './observe.ts';

/** Tasks or nodes that are named without `--no-trunc`. */
const namesMax = 4;

export type Place = Pick<Observation, 'service' | 'nodes'>;

/** The name of the task's replica, such as `web.1`, and that of its node. */
export function namesOf({ service, nodes }: Place, task: TaskJson): { task: string; node: string } {
  const { NodeID = '', Slot = 0 } = task;
  const node = nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname || NodeID;
  return { task: `${service.Spec.Name}.${isGlobal(service) ? node : Slot}`, node };
}

export function listText(names: readonly string[], count: number, trunc: boolean): string {
  const shown = trunc ? names.slice(0, namesMax) : names;
  return `${shown.join(', ')}${count > shown.length ? ` and ${count - shown.length} more` : ''}`;
}

function refusalLines({ Reason, NodeCount, Nodes }: RefusalJson, trunc: boolean): string[] {
  const names = Nodes.map(({ Name, Detail }) => (Detail === '' ? Name : `${Name} (${Detail})`));
  return [`  ${Reason}`, `    rules out ${listText(names, NodeCount, trunc)}`];
}

export function problemLines(problem: ProblemJson, trunc: boolean): string[] {
  const { Reason, Tasks, TaskCount, Refusals, Hints } = problem;
  // The tasks of global services are named after their nodes.
  const names = Tasks.map(({ Name, Node }) =>
    Node === '' || Name.endsWith(`.${Node}`) ? Name : `${Name} on ${Node}`,
  );
  return [
    TaskCount === 0 ? Reason : `${listText(names, TaskCount, trunc)}: ${Reason}`,
    ...Refusals.flatMap((refusal) => refusalLines(refusal, trunc)),
    ...(Hints.length === 0 ? [] : ['  What would help:']),
    ...Hints.flatMap(({ Text, Command }) =>
      Command === '' ? [`  - ${Text}.`] : [`  - ${Text}:`, `      ${Command}`],
    ),
  ];
}
