/** Finds what the swarm uses now, and a manager that lacks the feature would break as the leader. */

import type { Service } from '#proto/gen/swarm';
import type { ClusterView } from '../../alerts/records.ts';
import type { Feature } from '../../levels/table.ts';
import type { NodeView } from '../../node/conditions.ts';
import type { ResourceView } from '../../stored/stored-kind.ts';
import { mountsData } from '../../volumes/hostnames.ts';

export type SwarmView = ClusterView &
  NodeView &
  ResourceView & { readonly service: { all(): readonly Service[] } };

/** What the swarm does with the feature, or false if it does not use it. */
type Obstacle = (view: SwarmView) => string | false;

export const obstacles: Partial<Record<Feature, Obstacle>> = {
  keptHostnames: (view) =>
    view.service.all().some(({ hostnameSeed, spec }) => hostnameSeed && mountsData(spec?.task)) &&
    'replicas with data keep their hostnames',
};

/** Completes "cannot become a manager" if the node lacks a feature that the swarm uses now. */
export function obstacleFor(
  view: SwarmView,
  isLacking: (feature: Feature) => boolean,
): string | undefined {
  for (const [feature, obstacle] of Object.entries<Obstacle>(obstacles)) {
    const use = isLacking(feature as Feature) && obstacle(view);
    if (use !== false) return `: ${use}, which its version would ignore`;
  }
  return undefined;
}
