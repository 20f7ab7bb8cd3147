/** The compared clusters: Shoal and, if the hosts have dockerd, Docker Swarm. */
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

/** `settings` are variables of the lab. */
export function shoalCluster(build: Build = checkout, settings: NodeJS.ProcessEnv = {}): Cluster {
  return new LabCluster(build, settings);
}

const dockerd = 'dockerd --userland-proxy=false --storage-driver=overlay2';

/**
 * The environment of a lab whose hosts run dockerd. It accepts all flags of the lab and starts its
 * own containerd. DOCKER_SERVICE_PREFER_OFFLINE_IMAGE keeps it from asking a registry about images
 * that it has, because that would time out on an offline machine. The PID file is in /run, because
 * one that survives a power cut would prevent the next start.
 */
export const dockerDaemon: Readonly<Record<string, string>> = {
  SHOALD: `env DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 ${dockerd}`,
  SHOALD_ARGS: '--pidfile=/run/docker.pid',
};

/** Returns undefined if the hosts would have no dockerd. The lab's Debian 13 has one. */
export function swarmCluster(settings: NodeJS.ProcessEnv): Cluster | undefined {
  const root = settings.SHOAL_LAB_ROOT ?? process.env.SHOAL_LAB_ROOT;
  if (!root && !isInstalled('dockerd')) return undefined;
  const flags = `${dockerDaemon.SHOALD_ARGS} ${settings.SHOALD_ARGS ?? ''}`;
  const build = { ...checkout, title: 'Docker Swarm' };
  // With DOCKER_SERVICE_PREFER_OFFLINE_IMAGE, Docker would not even pull the images that it lacks.
  const daemon = flags.includes('--insecure-registry') ? dockerd : dockerDaemon.SHOALD;
  // Docker keeps its default runtime.
  const own = { SHOALD: daemon, SHOALD_ARGS: flags, SHOAL_LAB_RUNTIME: '' };
  return new LabCluster(build, { ...settings, ...own });
}
