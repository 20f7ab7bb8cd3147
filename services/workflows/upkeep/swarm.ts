/** `Swarm` through the API of the client's manager, which restarts in its turn like any other. */

import { systemClock, within } from '#lib/clock';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { StatusJson } from '#services/shared/api-types/status';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import { ApiError, path } from '#services/shared/client/api';
import { retrying } from '#services/shared/client/wait';
import type { UserContext } from '#services/workflows/context/context';
import { drainNode } from '#services/workflows/drain/drain';
import { leftFiles } from '#services/workflows/drain/left-files';
import { operationsPath } from '#services/workflows/volume-operations/follow';
import { isEnded, operationText } from '#services/workflows/volume-operations/text';
import type { Swarm } from './types.ts';

/** Enough for an election, and for managers to find each other after a restart. */
const outageMsMax = 60_000;
/** A machine that has rebooted does not close its former connections. */
const answerMsMax = 30_000;
const conflictStatus = 409;
const serverErrorStatus = 500;

function isTemporary(error: unknown): boolean {
  if (!(error instanceof ApiError)) return true;
  return error.status === conflictStatus || error.status >= serverErrorStatus;
}

export function swarmThroughApi(context: UserContext): Swarm {
  const client = context.client();
  const persist = <T>(call: () => Promise<T>): Promise<T> =>
    retrying(context, { limitMs: outageMsMax, pace: 'steady', isTemporary }, async () => {
      const answer = call().then((value) => ({ value }));
      const result = await within(systemClock, answerMsMax, answer);
      if (result !== undefined) return result.value;
      client.close();
      throw new Error(`${client.host} does not answer`);
    });
  return {
    nodes: () => persist(() => client.get<NodeJson[]>('/nodes')),
    services: () => persist(() => client.get<ServiceJson[]>('/services', { status: true })),
    tasksOn: ({ ID }) => persist(() => client.list<TaskJson>('/tasks', [`node=${ID}`])),
    tasksOf: ({ ID }) => persist(() => client.list<TaskJson>('/tasks', [`service=${ID}`])),
    volumeWorkOn: async ({ ID }) =>
      (await persist(() => client.get<OperationJson[]>(operationsPath)))
        .filter((one) => !isEnded(one) && [one.From.NodeID, one.To.NodeID].includes(ID))
        .map(operationText),
    mustHandOver: async ({ ID }) => {
      const { EdgeAddress } = await persist(() => client.get<StatusJson>('/shoal/v1/status'));
      const able = EdgeAddress?.Nodes.filter(({ Excluded }) => Excluded === undefined) ?? [];
      return able.length > 1 && able.some((node) => node.ID === ID && node.Holds);
    },
    update: ({ ID }, change) =>
      persist(async () => {
        const { Version, Spec } = await client.get<NodeJson>(path`/nodes/${ID}`);
        const query = { version: String(Version.Index) };
        await client.post(path`/nodes/${ID}/update`, { query, body: change(Spec) });
      }),
    leftFiles: ({ ID }) => persist(() => leftFiles(client, ID, 'move')),
    drain: ({ ID }, keepVolumes) =>
      drainNode(context, ID, { keepVolumes, yes: true, keepsTied: true }),
  };
}
