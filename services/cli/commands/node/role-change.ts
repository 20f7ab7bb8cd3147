/** Names the tasks that a new role of their node would stop, before it is changed. */

import { unlessInvalid } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import { parseConstraint } from '#proto/model/constraint';
import type { NodeJson, ServiceJson, TaskJson } from '#services/api-types/cluster';
import { confirms } from '#services/terminal/ask';
import type { Context } from '../../context.ts';

function excludes(text: string, role: string): boolean {
  const constraint = unlessInvalid(() => parseConstraint(text));
  if (constraint?.key.toLowerCase() !== 'node.role') return false;
  return (constraint.value.toLowerCase() === role) !== constraint.equal;
}

/** Asks on a terminal, and otherwise only warns. Throws if the user declines. */
export async function announceRole(context: Context, node: NodeJson, role: string): Promise<void> {
  if (node.Spec.Role === role) return;
  const client = context.client();
  const tasks = await client.list<TaskJson>('/tasks', [`node=${node.ID}`, 'desired-state=running']);
  const stopped = tasks.flatMap((task) => {
    const constraint = task.Spec.Placement?.Constraints?.find((text) => excludes(text, role));
    return constraint === undefined || task.NodeID !== node.ID ? [] : [{ task, constraint }];
  });
  if (stopped.length === 0) return;
  const services = await client.list<ServiceJson>('/services', []);
  const lines = stopped.map(({ task: { ServiceID, Slot, Spec }, constraint }) => {
    const name = services.find(({ ID }) => ID === ServiceID)?.Spec.Name ?? ServiceID;
    const volume = Spec.ContainerSpec?.Mounts?.find(
      ({ Type, Source }) => Type === 'volume' && Source,
    );
    const wait =
      volume && Slot ? `; move its volume ${volume.Source} first, or it waits for this node` : '';
    return `${name}${Slot ? `.${Slot}` : ''} needs ${constraint}${wait}`;
  });
  const head = `as a ${role}, node ${node.Description.Hostname} stops these tasks:`;
  const warning = [`A${head.slice(1)}`, ...lines.sort()].join('\n  ');
  if (!context.console().hasKeyboard) context.note(warningText(head, ...lines));
  else if (!(await confirms(context, warning))) throw new Error('the role was not changed');
}
