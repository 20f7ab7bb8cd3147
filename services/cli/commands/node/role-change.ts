/** Names the tasks that a new role of their node would stop, before it is changed. */

import { unlessInvalid } from '#lib/errors';
import { compareNatural } from '#lib/text/natural';
import { parseConstraint } from '#model/base/constraint';
import type { Finding } from '#model/base/finding';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { Context } from '../../context.ts';

function excludes(text: string, role: string): boolean {
  const constraint = unlessInvalid(() => parseConstraint(text));
  if (constraint?.key.toLowerCase() !== 'node.role') return false;
  return (constraint.value.toLowerCase() === role) !== constraint.equal;
}

/** Other tasks start on another node, so only a replica that would wait needs consent. */
export async function roleFindings(
  context: Context,
  node: NodeJson,
  role: string,
): Promise<Finding[]> {
  if (node.Spec.Role === role) return [];
  const client = context.client();
  const tasks = await client.list<TaskJson>('/tasks', [`node=${node.ID}`, 'desired-state=running']);
  const stopped = tasks.flatMap((task) => {
    const constraint = task.Spec.Placement?.Constraints?.find((text) => excludes(text, role));
    return constraint === undefined || task.NodeID !== node.ID ? [] : [{ task, constraint }];
  });
  if (stopped.length === 0) return [];
  const services = await client.list<ServiceJson>('/services', []);
  const findings = stopped.map(({ task: { ServiceID, Slot, Spec }, constraint }): Finding => {
    const service = services.find(({ ID }) => ID === ServiceID)?.Spec.Name ?? ServiceID ?? '';
    const Name = Slot ? `${service}.${Slot}` : service;
    const volume = Spec.ContainerSpec?.Mounts?.find(
      ({ Type, Source }) => Type === 'volume' && Source,
    );
    // On a node that is down, it waits already.
    const waits = volume !== undefined && Boolean(Slot) && node.Status.State === 'ready';
    return {
      Kind: 'role-constraint',
      Name,
      Text: `as a ${role}, node ${node.Description.Hostname} stops task ${Name}, which needs ${constraint}`,
      Remedy: waits ? `Move its volume ${volume.Source} first, or it waits for this node` : '',
      Harm: waits ? 'value' : 'none',
    };
  });
  return findings.sort((a, b) => compareNatural(a.Name, b.Name));
}
