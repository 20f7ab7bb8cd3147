/** Warns of the replicas that `--availability drain` stops and that cannot start on another node. */

import { messageOf } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import { settings } from '#model/settings/table';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { isJob } from '#services/workflows/deploy/wait/convergence';
import type { Context } from '../../context.ts';

/** The volumes among `bound` that the task mounts. A template in a source stands for any text. */
function volumesOf({ Spec }: TaskJson, bound: readonly string[]): string[] {
  return (Spec.ContainerSpec?.Mounts ?? []).flatMap(({ Type, Source }) => {
    if (Type !== 'volume' || !Source) return [];
    const parts = Source.split(/\{\{.*?\}\}/).map((part) => part.replace(/[^\w-]/g, '\\$&'));
    const pattern = new RegExp(`^${parts.join('.+')}$`);
    return bound.filter((name) => pattern.test(name));
  });
}

/** Labels may let a task run on, move with its volumes, or start without them. */
function waitsInDrain({ Spec }: ServiceJson, node: NodeJson): boolean {
  const [drain, away] = [settings.volumesDrain.name, settings.volumesAway.name];
  const wish = node.Spec.Labels?.[drain] ?? Spec.Labels?.[drain];
  const mayLeave = Spec.TaskTemplate?.ContainerSpec?.Labels?.[away] ?? Spec.Labels?.[away];
  return wish !== 'move' && wish !== 'keep' && mayLeave !== 'move';
}

async function waitingText(
  client: Client,
  id: string,
  tasks: readonly TaskJson[],
): Promise<string> {
  const replicas = tasks.filter(({ Slot, Spec }) => Slot && Spec.ContainerSpec?.Mounts?.length);
  if (replicas.length === 0) return '';
  // The update may have removed the label of an earlier drain.
  const node = await client.get<NodeJson>(path`/nodes/${id}`);
  const services = await client.list<ServiceJson>('/services', []);
  const { Volumes } = await client.get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes');
  const bound = Volumes.filter((one) => one.NodeID === id && one.NodeBound && !one.SetAside).map(
    ({ Name }) => Name,
  );
  const lines = services
    .filter((service) => !isJob(service) && waitsInDrain(service, node))
    .flatMap(({ ID, Spec }) => {
      const own = replicas.filter(({ ServiceID }) => ServiceID === ID);
      const names = [...new Set(own.flatMap((task) => volumesOf(task, bound)))];
      return names.length === 0 ? [] : `${Spec.Name}: ${names.join(', ')}`;
    });
  if (lines.length === 0) return '';
  const name = node.Description.Hostname ?? id;
  return (
    warningText(
      `the tasks of these services stop on node ${name}, and wait for their volumes there:`,
      ...lines.sort(),
    ) +
    `To move them with their data, run "shoal node drain ${name}", ` +
    `or "shoal volume move VOLUME --from ${name}".\n`
  );
}

/** Runs `drain`, and then warns. Only a failure of `drain` fails the command. */
export async function warnOfWaits(
  context: Context,
  { ID }: NodeJson,
  drain: () => Promise<void>,
): Promise<void> {
  const client = context.client();
  // Afterwards, the tasks are no longer meant to run.
  const tasks = client.list<TaskJson>('/tasks', [`node=${ID}`, 'desired-state=running']);
  await Promise.allSettled([tasks]);
  await drain();
  try {
    const text = await waitingText(client, ID, await tasks);
    if (text !== '') context.note(text);
  } catch (error) {
    context.note(
      warningText(`cannot tell which tasks wait for their volumes: ${messageOf(error)}`),
    );
  }
}
