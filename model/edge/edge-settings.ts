/** The settings of the swarm that say which nodes serve routes, and which proxies they believe. */
import { unlessInvalid } from '#lib/errors';
import type { Cluster, ClusterSpec, Node } from '#proto/gen/swarm';
import { type Constraint, nodeMatches, parseConstraints } from '../base/constraint.ts';
import { runsShoald } from '../levels/nodes.ts';
import { isDrainedForReboot } from '../node/reboot.ts';
import { forStored, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { entriesOf } from '../settings/values.ts';

export interface EdgePolicy {
  readonly constraints: readonly Constraint[];
  /** CIDR blocks in their canonical form. */
  readonly trustedProxies: readonly string[];
}

/** No node has this key. A mistyped constraint must not hand the keys to every node. */
const unmet: readonly Constraint[] = [{ key: 'invalid', equal: true, value: '' }];

const storedPolicy = forStored(({ annotations }: ClusterSpec): EdgePolicy => {
  const texts = entriesOf(annotations?.labels[settings.edgeConstraint.name]);
  return {
    constraints: unlessInvalid(() => parseConstraints(texts)) ?? unmet,
    trustedProxies: [...new Set(readStored(annotations?.labels, settings.trustedProxies))],
  };
});

export function edgeSettingsOf(cluster: Pick<Cluster, 'spec'> | undefined): EdgePolicy {
  return storedPolicy(cluster?.spec) ?? { constraints: [], trustedProxies: [] };
}

export function hasProxy({ description }: Node): boolean {
  return (description?.edge?.haproxyVersion ?? '') !== '';
}

/** Whether the node should serve routes. It may still lack HAProxy, or be down. */
export function servesRoutes(node: Node, cluster: Pick<Cluster, 'spec'> | undefined): boolean {
  if (!runsShoald(node)) return false;
  return nodeMatches(edgeSettingsOf(cluster).constraints, node);
}

/** Whether clients should go to other nodes, because this one reboots or leaves soon. */
export function isLeavingEdge(node: Node): boolean {
  const health = readStored(node.spec?.annotations?.labels, settings.edgeHealth);
  return health !== 'pass' || isDrainedForReboot(node);
}
