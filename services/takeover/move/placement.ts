/** Which nodes Docker's scheduler may use for a service. Pure. */
import { Node, NodeDescription, NodeRole, NodeSpec, NodeStatus } from '#proto/gen/swarm';
import { nodeMatches, parseConstraints } from '#proto/model/constraint';
import type { NodeJson } from '#services/api-types/cluster';
import type { ServiceSpecJson } from '#services/api-types/specs';

/** Has the fields that constraints read. */
function nodeOf({ ID, Spec, Description, Status }: NodeJson): Node {
  const { Hostname = '', Platform, Engine } = Description;
  return Node.create({
    id: ID,
    role: Spec.Role === 'manager' ? NodeRole.MANAGER : NodeRole.WORKER,
    spec: NodeSpec.create({ annotations: { name: '', labels: Spec.Labels ?? {}, indices: [] } }),
    status: NodeStatus.create({ addr: Status.Addr ?? '' }),
    description: NodeDescription.create({
      hostname: Hostname,
      platform: { os: Platform?.OS ?? '', architecture: Platform?.Architecture ?? '' },
      engine: { engineVersion: '', labels: Engine?.Labels ?? {}, plugins: [] },
    }),
  });
}

/** Whether the node takes tasks of this spec while it is up. */
export function accepts(node: NodeJson, spec: ServiceSpecJson): boolean {
  const constraints = parseConstraints(spec.TaskTemplate.Placement?.Constraints ?? []);
  return node.Spec.Availability === 'active' && nodeMatches(constraints, nodeOf(node));
}
