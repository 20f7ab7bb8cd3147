/** Which nodes a scheduler may use for a service. Pure. */
import { nodeMatches, parseConstraints } from '#model/base/constraint';
import { describedNode } from '#model/node/described';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

/** Whether the node takes tasks of this spec while it is up. */
export function accepts(node: NodeJson, spec: ServiceSpecJson): boolean {
  const constraints = parseConstraints(spec.TaskTemplate.Placement?.Constraints ?? []);
  const { Hostname = '', Platform, Engine } = node.Description;
  const described = describedNode({
    id: node.ID,
    isManager: node.Spec.Role === 'manager',
    address: node.Status.Addr ?? '',
    hostname: Hostname,
    platform: { os: Platform?.OS ?? '', architecture: Platform?.Architecture ?? '' },
    labels: node.Spec.Labels ?? {},
    engineLabels: Engine?.Labels ?? {},
  });
  return node.Spec.Availability === 'active' && nodeMatches(constraints, described);
}
