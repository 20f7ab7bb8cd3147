/**
 * Says whether a node's version has a feature. A node that has not described itself yet has no
 * level: it neither supports a feature nor lacks it.
 */
import type { Node } from '#proto/gen/swarm';
import { engineLevel, type Feature, levelFor, oldestLevel } from './table.ts';
import { levelOfDescription } from './wire.ts';

type Described = Pick<Node, 'description'> | undefined;

function levelOf(node: Described): number | undefined {
  return node?.description && levelOfDescription(node.description);
}

export function supports(node: Described, feature: Feature): boolean {
  const level = levelOf(node);
  return level !== undefined && level >= levelFor(feature);
}

export function lacks(node: Described, feature: Feature): boolean {
  const level = levelOf(node);
  return level !== undefined && level < levelFor(feature);
}

export function isDockerEngine(node: Described): boolean {
  return levelOf(node) === engineLevel;
}

/** Whether the node runs a shoald that lacks the feature. A Docker Engine does not count. */
export function predates(node: Described, feature: Feature): boolean {
  return lacks(node, feature) && !isDockerEngine(node);
}

/** Whether the node last described itself as a shoald that is older than the previous release. */
export function isTooOld(node: Described): boolean {
  const level = levelOf(node);
  return level !== undefined && level !== engineLevel && level < oldestLevel;
}
