/** What a host has of the swarm on its disk, in its runtime and in its kernel. */
import { X509Certificate } from 'node:crypto';
import { taskIdLabel } from '#model/base/task-name';
import type { SwarmMembership } from '#services/daemon/api/backend';
import { paths } from '../../daemon.ts';
import type { SimHost } from '../../host.ts';

export const identityPaths = {
  root: `${paths.certificates}/swarm-root-ca.crt`,
  certificate: `${paths.certificates}/swarm-node.crt`,
  key: `${paths.certificates}/swarm-node.key`,
} as const;

const swarmDirectories = [
  paths.swarm,
  `${paths.dataRoot}/worker`,
  `${paths.dataRoot}/network`,
  `${paths.execRoot}/secrets`,
];

/** What `docker info` says; undefined while no daemon answers. */
export function infoOf({ daemon }: SimHost): SwarmMembership | undefined {
  return daemon?.process.isFrozen === false ? daemon.swarm?.membership() : undefined;
}

/** Empty if there is no such file. */
export function fileText({ disk: { memory } }: SimHost, path: string): string {
  return memory.has(path) ? Buffer.from(memory.contentOf(path)).toString() : '';
}

const certificates = new WeakMap<SimHost, { pem: string; parsed: X509Certificate }>();

export function certificateOf(host: SimHost): X509Certificate | undefined {
  const pem = fileText(host, identityPaths.certificate);
  if (pem === '') return undefined;
  if (certificates.get(host)?.pem !== pem) {
    certificates.set(host, { pem, parsed: new X509Certificate(pem) });
  }
  return certificates.get(host)?.parsed;
}

/** A file that only a manager may have: the Raft log holds the CA's key. */
export function managerFileOf({ disk }: SimHost): string | undefined {
  return disk.memory.paths().find((path) => path.startsWith(paths.raft) || path === paths.lock);
}

export function taskContainersOf({ runtime }: SimHost): SimHost['runtime']['containerFacts'] {
  return runtime.containerFacts.filter(
    ({ id }) => taskIdLabel in runtime.container(id).request.labels,
  );
}

/** One thing of the swarm that the host still has; undefined if it has none. */
export function remnantOf(host: SimHost): string | undefined {
  const isOfSwarm = (path: string): boolean =>
    swarmDirectories.some((directory) => path.startsWith(`${directory}/`));
  const file = host.disk.memory.paths().find(isOfSwarm);
  if (file !== undefined) return `the file ${file}`;
  const [container] = taskContainersOf(host);
  if (container !== undefined) return `the container ${container.id}`;
  const links = [...host.kernel.namespaces.values()].flatMap(({ state }) => [...state.links]);
  const [tunnel] = links.find(([, link]) => link.tunnel !== undefined) ?? [];
  return tunnel && `the tunnel ${tunnel}`;
}
