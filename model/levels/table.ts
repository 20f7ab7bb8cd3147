/**
 * The level that each new feature needs. A node's level is one integer that says what its version
 * can do; each release that adds a row raises it. The previous release is the oldest peer, so only
 * what is newer has a row. What a machine lacks, such as a program, is in its description instead.
 */
import { compareNatural } from '#lib/text/natural';

/** The first release of each level. */
const releases = {
  6: '0.6.0',
  7: '0.7.0',
  8: '0.8.0',
} as const;

type Level = keyof typeof releases;

/** The level of the previous release. Managers refuse a shoald below it. */
export const oldestLevel: Level = 6;
export const ownLevel: Level = 8;

export const oldestRelease: string = releases[oldestLevel];

const levels = {
  /** A node of a rehearsal closes its own API, its shares and NATS. */
  closedNodes: 7,
  /** A node knows and keeps the files in anonymous volumes, and the leader stores consent to lose them. */
  writtenFiles: 7,
  /** As the leader, it lets a replica wait for the node that has its folders. */
  folderWaits: 7,
  /** As the leader, it replaces the data of a volume with the backup of another. */
  restoresInto: 7,
  /** The node describes a volume to managers, and `force` spares the files of running containers. */
  volumeLookups: 7,
  /** The node and its API select the lines of access logs by status and duration. */
  outcomeFilters: 7,
  /** The node's tunnels cross public addresses through WireGuard. */
  encryptedPaths: 7,
  /** A node that becomes a manager answers on its port before it has joined the others. */
  dialBack: 7,
  /** As the leader, it turns a job into an ordinary service, and back. */
  migrationForms: 7,
  /** As the leader, it keeps copies of stacks closed and runs drills. As a node, it marks their volumes. */
  stackCopies: 7,
  /** As the leader, it marks the tasks that need a user namespace. As a node, it makes one. */
  userNamespaces: 7,
  /** The node keeps the logs of removed tasks, and searches logs. As the leader, it stores erasures. */
  logHistory: 7,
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
