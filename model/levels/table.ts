/**
 * The level that each new feature needs. A node's level is one integer that says what its version
 * can do; each release that adds a row raises it. The previous release is the oldest peer, so only
 * what is newer has a row. What a machine lacks, such as a program, is in its description instead.
 */
import { compareNatural } from '#lib/text/natural';

/** The first release of each level. */
const releases = {
  7: '0.7.0',
  8: '0.8.0',
} as const;

type Level = keyof typeof releases;

/** The level of the previous release. Managers refuse a shoald below it. */
export const oldestLevel: Level = 7;
export const ownLevel: Level = 8;

export const oldestRelease: string = releases[oldestLevel];

export const levels = {
  /** As the leader, it passes anonymous volumes on to a restarted replica. As a node, it mounts them. */
  inheritedVolumes: 8,
  /** As the leader, it gives the replicas of new services lasting hostnames. As a node, it uses them. */
  keptHostnames: 8,
} as const satisfies Record<string, Level>;

export type Feature = keyof typeof levels;

export function levelFor(feature: Feature): number {
  return levels[feature];
}

/** The first release that has the feature, for messages. */
export function releaseOf(feature: Feature): string {
  return releases[levels[feature]];
}

/** Completes "the node runs". */
export function versionBefore(feature: Feature): string {
  return `a version before ${releaseOf(feature)}`;
}

/** Whether managers of the first version refuse a shoald of the second, as far as this one knows. */
export function refusesVersion(ofManagers: string, ofNode: string): boolean {
  const isCurrent = compareNatural(releases[ownLevel], ofManagers) <= 0;
  return isCurrent && compareNatural(ofNode, oldestRelease) < 0;
}

/** Whether a shoald of this version has the feature. Clients of the API see no more of a node. */
export function versionSupports(version: string, feature: Feature): boolean {
  return compareNatural(releaseOf(feature), version) <= 0;
}
