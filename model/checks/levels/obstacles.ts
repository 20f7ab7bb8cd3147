/** Finds what the swarm uses now, and a manager that lacks the feature would break as the leader. */

import type { Service } from '#proto/gen/swarm';
import type { ClusterView } from '../../alerts/records.ts';
import { stackCopies } from '../../copies/record.ts';
import type { Feature } from '../../levels/table.ts';
import { publicPathEnds, publicTrafficOf } from '../../network/public-traffic.ts';
import type { NodeView } from '../../node/conditions.ts';
import { isDrill } from '../../schedule/schedule.ts';
import type { ResourceView } from '../../stored/stored-kind.ts';
import { chosenUserns, isPrivateByDefault } from '../../userns/mode.ts';

export type SwarmView = ClusterView &
  NodeView &
  ResourceView & { readonly service: { all(): readonly Service[] } };

/** What the swarm does with the feature, or false if it does not use it. */
type Obstacle = (view: SwarmView) => string | false;

const obstacles: Partial<Record<Feature, Obstacle>> = {
  encryptedPaths: (view) =>
    publicTrafficOf(view.cluster.all()[0]) === 'encrypted' &&
    publicPathEnds(view.node.all()).length > 0 &&
    'the swarm encrypts its traffic on public addresses',
  stackCopies: (view) =>
    (stackCopies.resources(view).length > 0 ||
      view.service.all().some(({ spec }) => isDrill(spec))) &&
    'the swarm has copies of stacks or drills',
  userNamespaces: (view) =>
    (isPrivateByDefault(view.cluster.all()[0]) ||
      view.service.all().some(({ spec }) => chosenUserns(spec?.task) === 'private')) &&
    'containers of the swarm have their own user namespaces',
};

/** Completes "cannot become a manager" if the node lacks a feature that the swarm uses now. */
export function obstacleFor(
  view: SwarmView,
  isLacking: (feature: Feature) => boolean,
): string | undefined {
  for (const [feature, obstacle] of Object.entries(obstacles)) {
    const use = isLacking(feature as Feature) && obstacle(view);
    if (use !== false) return `: ${use}, which its version would ignore`;
  }
  return undefined;
}
