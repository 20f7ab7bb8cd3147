/** The compared clusters: Shoal and, if dockerd is installed, Docker Swarm. */
import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import type { Build } from '../../measure/options.ts';
import { checkout } from '../checkout.ts';
import type { Cluster } from './cluster.ts';
import { LabCluster } from './lab-cluster.ts';

/** Debian installs dockerd in sbin, which may not be on the PATH of a login shell. */
const folders = [...(process.env.PATH ?? '').split(':'), '/usr/sbin', '/sbin'];

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error) return false;
    throw error;
  }
}

export function isInstalled(program: string): boolean {
  return folders.some((folder) => folder !== '' && isExecutable(join(folder, program)));
}

export function shoalCluster(build: Build = checkout): Cluster {
  return new LabCluster(build);
}

/**
 * The environment of a lab whose hosts run dockerd. It accepts all flags of the lab and starts its
 * own containerd. DOCKER_SERVICE_PREFER_OFFLINE_IMAGE keeps it from asking a registry about images
 * that it has, because that would time out on an offline machine. The PID file is in /run, because
 * one that survives a power cut would prevent the next start.
 */
export const dockerDaemon: Readonly<Record<string, string>> = {
  SHOALD:
    'env DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 dockerd --userland-proxy=false ' +
    '--storage-driver=overlay2',
  SHOALD_ARGS: '--pidfile=/run/docker.pid',
};

/** Returns undefined if dockerd is not installed. */
export function swarmCluster(): Cluster | undefined {
  if (!isInstalled('dockerd')) return undefined;
  return new LabCluster({ ...checkout, title: 'Docker Swarm' }, dockerDaemon);
}
