/**
 * The level that each feature needs. A node's level is one integer that says what its version can
 * do; each release that adds a row raises it. What a machine lacks, such as a program or a kernel
 * module, is in the node's description instead.
 */
import { compareNatural } from '#lib/text/natural';

/** The first release of each level. A Docker Engine has level 0. */
const releases = {
  1: '0.1.0',
  2: '0.2.0',
  3: '0.3.0',
  4: '0.4.0',
  5: '0.5.0',
  6: '0.6.0',
  7: '0.7.0',
} as const;

type Level = keyof typeof releases;

export const engineLevel = 0;
/** The level of the previous release. Managers refuse a shoald below it. */
export const oldestLevel: Level = 6;
export const ownLevel: Level = 7;

const levels = {
  /** The node builds its networks from the managers' tables. */
  networkTables: 1,
  /** The node takes calls from managers. */
  nodeCalls: 1,

  /** The daemon tells the leader before it stops. */
  announcedStops: 2,
  /** Privileges, devices and host namespaces, and the swarm's policy for them. */
  hostAccess: 2,
  /** The node sends its images to other nodes, and copies theirs. */
  imageCopies: 2,
  imageMounts: 2,

  backups: 3,
  followedImages: 3,
  releases: 3,
  routes: 3,
  swappiness: 3,
  takeover: 3,
  /** Volumes have ids, and can be moved and restored. */
  volumeOperations: 3,

  alerts: 4,
  cloudflareDns: 4,
  httpChecks: 4,
  /** `service run` and `service debug`. */
  oneOffTasks: 4,
  /** A drain starts the new tasks first, and a label fails the health check of the node's proxy. */
  reboots: 4,
  /** The options of routes, and the fallback for unknown hosts. */
  routeOptions: 4,
  runtimes: 4,
  secretVariables: 4,
  signatures: 4,

  automaticRecovery: 5,
  dashboardHost: 5,
  floatingAddress: 5,
  followedStacks: 5,
  /** The swarm chooses its gateway range, and a node routes only the blocks that are in use. */
  gatewayRange: 5,
  httpCheckHosts: 5,
  /** The node states its level and its networks when it asks for its first certificate. */
  joinChecks: 5,
  logins: 5,
  primaryChecks: 5,
  /** A secret with variables may have `export`, spaces and quotes. */
  secretScripts: 5,
  /** `shoal.volumes.together`. */
  sharedVolumes: 5,
  /** One-off tasks that run without a client, such as the job that moves the floating address. */
  unattendedTasks: 5,

  /** The files of a project reach the nodes in secrets, and nodes report on mounts. */
  carriedFiles: 6,
  /** The node follows the leader's verdict on which nodes are less fit. */
  fitness: 6,
  /** `--registry-secret`, `--image-wait`, full names of refs, and a user in the URL. */
  gitOptions: 6,
  /** Unverified addresses exclude, and a rule remembers which logins its exclusions have ended. */
  lastingExclusions: 6,
  /** `--only-scopes` and `--redirect-host`. */
  loginOverrides: 6,
  /** The leader stops the primaries of a node that is to reboot before its other tasks. */
  primaryHandOvers: 6,
  readyChecks: 6,
  /** The leader holds a swarm that is being rebuilt, and a node isolates the tasks of a rehearsal. */
  rebuilds: 6,
  routeWaits: 6,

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
  /** The node's tunnels cross public addresses through WireGuard. */
  encryptedPaths: 7,
  /** A node that becomes a manager answers on its port before it has joined the others. */
  dialBack: 7,
  /** As the leader, it turns a job into an ordinary service, and back. */
  migrationForms: 7,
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

/** The level of a shoald with this version, for clients of the API, which see no more of a node. */
export function levelOfVersion(version: string): number {
  return Object.values(releases).filter((first) => compareNatural(first, version) <= 0).length;
}
