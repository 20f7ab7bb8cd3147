/**
 * Says which program a node runs, and whether its version has a feature. A node that has not
 * described itself yet has no level: it neither supports a feature nor lacks it.
 */
import type { Node, NodeDescription } from '#proto/gen/swarm';
import { type Feature, levelFor, oldestLevel } from './table.ts';

type Described = Pick<Node, 'description'> | undefined;

/** The first releases stated no level. Only their flag tells them from a Docker Engine. */
function isOfShoald({ level, networkTables }: NodeDescription): boolean {
  return level > 0 || networkTables;
}

export function runsShoald(node: Described): boolean {
  return node?.description !== undefined && isOfShoald(node.description);
}

export function isDockerEngine(node: Described): boolean {
  return node?.description !== undefined && !isOfShoald(node.description);
}

/** Whether the node last described itself as a shoald that is older than the previous release. */
export function isTooOld(node: Described): boolean {
  return runsShoald(node) && (node?.description?.level ?? 0) < oldestLevel;
}

export function supports(node: Described, feature: Feature): boolean {
  return node?.description !== undefined && node.description.level >= levelFor(feature);
}

/** A Docker Engine lacks every feature. */
export function lacks(node: Described, feature: Feature): boolean {
  return node?.description !== undefined && node.description.level < levelFor(feature);
}
