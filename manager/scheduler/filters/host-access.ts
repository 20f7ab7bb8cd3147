/** Keeps tasks with host access away from Docker Engines and older nodes, which would ignore it. */
import type { Task } from '#proto/gen/swarm';
import { needsHostAccess } from '#proto/model/host-access/policy';
import { countNodes, type Filter } from './filter.ts';

export function hostAccessFilter({ spec }: Task): Filter | undefined {
  if (!needsHostAccess(spec)) return undefined;
  return {
    lacks: ({ node }) => (node.description?.hostAccess === true ? undefined : ''),
    explain: (nodes) =>
      `privileges, devices and host namespaces need a newer shoald on ${countNodes(nodes)}`,
  };
}
