/**
 * Keeps features and older managers apart, because any manager can become the leader. A feature is
 * refused while a manager lacks it, and such a node cannot become a manager while it is in use.
 */
import { ShoalError } from '#lib/errors';
import { type Node, NodeRole } from '#proto/gen/swarm';
import { lacks } from '../../levels/nodes.ts';
import { type Feature, versionBefore } from '../../levels/table.ts';
import { obstacleFor, type SwarmView } from './obstacles.ts';

interface NodeView {
  readonly node: { all(): readonly Node[] };
}

/** The managers that lack the feature, with the nodes that are becoming one. */
export function olderManagers(view: NodeView, feature: Feature): Node[] {
  return view.node
    .all()
    .filter(({ role, spec }) => role === NodeRole.MANAGER || spec?.desiredRole === NodeRole.MANAGER)
    .filter((node) => lacks(node, feature));
}

/** Throws while there is such a manager. `what` begins the message. */
export function requireOfManagers(view: NodeView, feature: Feature, what: string): void {
  const older = olderManagers(view, feature).map(
    ({ id, description }) => description?.hostname || id,
  );
  if (older.length === 0) return;
  throw new ShoalError(
    'failed_precondition',
    `${what} while managers run ${versionBefore(feature)}: upgrade or demote ${older.join(', ')}`,
  );
}

/** Throws if the node lacks a feature that the swarm uses. A node that is joining has no id yet. */
export function refuseUnfitManager(
  view: SwarmView,
  nodeId: string | undefined,
  isLacking: (feature: Feature) => boolean,
  advice = 'upgrade it first',
): void {
  const why = obstacleFor(view, isLacking);
  if (why === undefined) return;
  const who = nodeId === undefined ? 'this node' : `node ${nodeId}`;
  throw new ShoalError('failed_precondition', `${who} cannot become a manager${why}; ${advice}`);
}
