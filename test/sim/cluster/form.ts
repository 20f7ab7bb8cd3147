/** Forms the swarm with which a run begins, as an operator does. */
import { must } from '#lib/assert';
import type { SimCluster } from './cluster.ts';
import type { SimHost } from './host.ts';

const pollMs = 50;

export function addressesOf({ address }: SimHost) {
  return { listenAddr: '0.0.0.0:2377', advertiseAddr: address, dataPathAddr: '', availability: '' };
}

export type RoleName = 'manager' | 'worker';

export function joinTokenOf(cluster: SimCluster, role: RoleName): string {
  return cluster.view.cluster.all()[0]?.rootCa?.joinTokens?.[role] ?? '';
}

export async function joinSwarm(host: SimHost, joinToken: string, through: SimHost): Promise<void> {
  const request = { ...addressesOf(host), joinToken, remoteAddrs: [`${through.address}:2377`] };
  await host.call((swarm) => swarm.join(request));
}

/** Starts all hosts, and makes the first one a swarm. */
export async function initSwarm(cluster: SimCluster): Promise<void> {
  const { hosts } = cluster;
  const first = must(hosts[0], 'a swarm has a node');
  for (const host of hosts) host.start();
  while (hosts.some(({ daemon }) => daemon?.swarm?.membership().state !== 'inactive')) {
    await cluster.sleep(pollMs);
  }
  const request = {
    ...addressesOf(first),
    ...{ dataPathPort: 0, defaultAddrPool: [], subnetSize: 0, spec: {} },
    ...{ forceNewCluster: false, autoLockManagers: false },
  };
  await first.call((swarm) => swarm.init(request));
}

export async function joinOthers(cluster: SimCluster, managers: number): Promise<void> {
  const { hosts } = cluster;
  const first = must(hosts[0], 'a swarm has a node');
  const tokenAt = (at: number): string =>
    joinTokenOf(cluster, at + 1 < managers ? 'manager' : 'worker');
  await Promise.all(hosts.slice(1).map((host, at) => joinSwarm(host, tokenAt(at), first)));
  const names = hosts.map(({ name }, at) => (at < managers ? `${name} (manager)` : name));
  cluster.tell(`the swarm has formed: ${names.join(', ')}`);
}

export async function formSwarm(cluster: SimCluster, managers: number): Promise<void> {
  await initSwarm(cluster);
  await joinOthers(cluster, managers);
}
