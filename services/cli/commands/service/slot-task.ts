/** Finds the task that a name such as `web.2` means, also if that task has ended. */
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';

/** A task that waits for its start, as in a loop of restarts, has no output yet. */
const startedStates: readonly string[] = ['starting', 'running', 'complete', 'failed', 'shutdown'];

/** A task of a global service has the id or name of its node in place of the slot. */
function placesOf({ Slot, NodeID = '' }: TaskJson, nodes: readonly NodeJson[]): string[] {
  if (Slot) return [String(Slot)];
  return [NodeID, nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname ?? NodeID];
}

/** Returns the slot's running task, or else the last one that has started. */
export async function findSlotTask(client: Client, wanted: string): Promise<TaskJson | undefined> {
  const [name = '', ...rest] = wanted.split('.');
  const selector = rest.join('.');
  if (name === '' || selector === '') return undefined;
  const service = await client.find<ServiceJson>(path`/services/${name}`);
  if (service === undefined) return undefined;
  const all = await client.list<TaskJson>('/tasks', [`service=${service.ID}`]);
  const nodes = all.every(({ Slot }) => Slot) ? [] : await client.get<NodeJson[]>('/nodes');
  const tasks = all
    .filter((task) =>
      placesOf(task, nodes).some((place) => [place, `${place}.${task.ID}`].includes(selector)),
    )
    .sort((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt));
  return (
    tasks.find((task) => task.Status.State === 'running' && task.DesiredState === 'running') ??
    tasks.find(({ Status }) => startedStates.includes(Status.State)) ??
    tasks[0]
  );
}
