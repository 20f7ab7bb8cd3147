/** The logs that one node keeps of earlier tasks, as a source of a merge. */
import { isShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { AgentService, KeptTask, ReadKeptLogsRequest } from '#proto/gen/shoal';
import { coverageNote, entryOf, namesOf } from './entries.ts';
import { hostnameOf, type NodeSurvey } from './survey.ts';
import type { LogEntry } from './types.ts';

export interface KeptLogsDeps {
  readonly clock: { now(): number };
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'readKeptLogs'>;
}

export async function* readKeptLogs(
  { node, services }: NodeSurvey,
  request: ReadKeptLogsRequest,
  { clock, agentOf }: KeptLogsDeps,
  signal: AbortSignal,
): AsyncGenerator<readonly LogEntry[]> {
  const Node = hostnameOf(node);
  const names = new Map(services.map(({ id, name }) => [id, name || id]));
  const originOf = ({ id, slot, serviceId }: KeptTask): Pick<LogEntry, 'task' | 'attributes'> => ({
    task: { id, serviceId, nodeId: node.id },
    attributes: namesOf({ Service: names.get(serviceId) ?? '', Slot: slot, Node }),
  });
  try {
    for await (const { tasks, lines } of agentOf(node.id).readKeptLogs(request, { signal })) {
      const origins = tasks.map(originOf);
      yield lines.flatMap((line) => {
        const origin = origins[line.task];
        return origin === undefined ? [] : entryOf(line, origin);
      });
    }
  } catch (error) {
    if (signal.aborted) return;
    if (!isShoalError(error)) throw error;
    yield [coverageNote(`some earlier tasks on node ${Node}: ${error.message}`, clock.now(), true)];
  }
}
