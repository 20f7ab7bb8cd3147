/** Lets clients of the API, which have no messages, evaluate constraints. */
import { Node, NodeDescription, NodeRole, NodeSpec, NodeStatus } from '#proto/gen/swarm';

/** What constraints read of a node. */
export interface NodeFacts {
  readonly id: string;
  readonly isManager: boolean;
  readonly address: string;
  readonly hostname: string;
  readonly platform: { readonly os: string; readonly architecture: string };
  readonly labels: Readonly<Record<string, string>>;
  readonly engineLabels: Readonly<Record<string, string>>;
}

export function describedNode(facts: NodeFacts): Node {
  const { id, isManager, address, hostname, platform, labels, engineLabels } = facts;
  const engine = { engineVersion: '', labels: engineLabels, plugins: [] };
  return Node.create({
    id,
    role: isManager ? NodeRole.MANAGER : NodeRole.WORKER,
    spec: NodeSpec.create({ annotations: { name: '', labels, indices: [] } }),
    status: NodeStatus.create({ addr: address }),
    description: NodeDescription.create({ hostname, platform, engine }),
  });
}
