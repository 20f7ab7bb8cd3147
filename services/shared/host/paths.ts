/** Paths below the daemon's two root directories. */
import { join } from 'node:path';

/** Prefix of Shoal's network namespaces, by which leftovers are recognized. */
export const namespacePrefix = 'shoal-';
/** The directory where `ip netns` keeps namespaces. */
export const netnsDirectory = '/run/netns';

export interface Paths {
  readonly dataRoot: string;
  readonly execRoot: string;
  /** The membership of this node; removed when it leaves its swarm. */
  readonly swarm: string;
  readonly nodeState: string;
  readonly certificates: string;
  readonly raft: string;
  readonly raftKey: string;
  readonly deploymentLogs: string;
  /** Blobs of images on their way to or from a backup target. */
  readonly imagesInTransit: string;
  /** Whether this node's secrets are sealed, and the sealed key for them. */
  readonly lock: string;
  /** Exists if this machine is a clone of another node. */
  readonly cloneMark: string;
  readonly daemonId: string;
  readonly accessLogs: string;
}

export function pathsOf(dataRoot: string, execRoot: string): Paths {
  const swarm = join(dataRoot, 'swarm');
  return {
    dataRoot,
    execRoot,
    swarm,
    nodeState: join(swarm, 'state.json'),
    certificates: join(swarm, 'certificates'),
    raft: join(swarm, 'raft'),
    raftKey: join(swarm, 'raft.key'),
    deploymentLogs: join(swarm, 'deployment-logs'),
    imagesInTransit: join(swarm, 'images-in-transit'),
    lock: join(swarm, 'lock.json'),
    cloneMark: join(swarm, 'clone'),
    daemonId: join(dataRoot, 'engine-id'),
    accessLogs: join(dataRoot, 'access-logs'),
  };
}

/** Exists while the node takes part in a takeover. */
export function takeoverFilePath(dataRoot: string): string {
  return join(dataRoot, 'takeover.json');
}
