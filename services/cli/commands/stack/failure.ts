/** Says why a service of a stack does not run: which task, where, and what to do. */

import { wasKilled } from '#proto/model/replacement';
import type { NodeJson, TaskJson } from '#services/api-types/cluster';
import type { Context } from '../../context.ts';
import { newestOf } from '../../output/convergence.ts';

/** The first pattern that fits the error of a task gives the advice. */
const advices: readonly (readonly [RegExp, string])[] = [
  [
    /No such image|pull access denied|unauthorized/i,
    'check the name of the image, and whether the registry needs --with-registry-auth; ' +
      'if the service has a build, add --build',
  ],
  [/no suitable node/, 'change the placement or the resources that the service asks for'],
  [/port .*(in use|taken)/i, 'publish another port, or end the program that uses this one'],
  // A task that waits for another service "to be healthy" has not failed.
  [
    /exit|(?<!to be )health/i,
    'the program in the container ended or is unhealthy: check its settings',
  ],
];

/** Says what to do about the reason that a task or a service gives; undefined if we do not know. */
export function adviceFor(reason: string): string | undefined {
  return advices.find(([pattern]) => pattern.test(reason))?.[1];
}

function isFailure({ Status: { State, Err = '' } }: TaskJson): boolean {
  return State === 'failed' || State === 'rejected' || (Err !== '' && !wasKilled(Err));
}

/** Returns sentences about the newest failure of a service, or an empty text. */
export async function explainFailure(context: Context, name: string, id: string): Promise<string> {
  const client = context.client();
  const tasks = await client.list<TaskJson>('/tasks', [`service=${id}`]);
  const [first, ...others] = tasks.filter(isFailure);
  if (first === undefined) return '';
  const { Slot, NodeID = '', Status } = newestOf([first, ...others]);
  const nodes = NodeID === '' ? [] : await client.get<NodeJson[]>('/nodes');
  const node = nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname ?? NodeID;
  const task = Slot === undefined || Slot === 0 ? name : `${name}.${Slot}`;
  const where = node === '' ? '' : ` on node ${node}`;
  const reason = Status.Err || Status.Message || Status.State;
  const advice = adviceFor(reason);
  const hint = advice === undefined ? '' : ` (${advice})`;
  return `. Task ${task}${where}: ${reason}${hint}. "shoal service ps --no-trunc ${name}" shows all`;
}
