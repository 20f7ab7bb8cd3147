/**
 * What the users of these stories do. They ask the leader, because `cluster.view` shows the highest
 * version that has ever been, which may be a lost one.
 */
import { must } from '#lib/assert';
import type { ReadTx } from '#manager/state/store/types';
import { problemRecords } from '#model/problems/open';
import {
  Annotations,
  type Node,
  type NodeSpec,
  type Problem,
  UpdateNodeRequest,
} from '#proto/gen/swarm';
import type { Control, SimCluster } from '../cluster/cluster.ts';
import { paths } from '../cluster/daemon.ts';
import { addressesOf } from '../cluster/form.ts';
import type { SimHost } from '../cluster/host.ts';
import { runningContainers } from '../cluster/support/services.ts';
import { minuteMs, until } from '../losses/steps.ts';
import { type DiskImage, imageOf } from '../world/disk-image.ts';

/** Longer than any problem of these stories needs to begin or to end. */
export const settleMs = 45_000;

export function stateOf({ leader }: SimCluster): ReadTx | undefined {
  return leader?.daemon?.manager?.store.view;
}

export function problemsOf(cluster: SimCluster, kind?: string): Problem[] {
  const view = stateOf(cluster);
  return (view ? problemRecords.all(view) : []).filter((one) => one.kind === (kind ?? one.kind));
}

export async function awaitLeader(cluster: SimCluster): Promise<SimHost> {
  await until(cluster, 'a majority elects a leader', minuteMs, () => cluster.leader !== undefined);
  return must(cluster.leader, 'there is a leader');
}

export async function askLeader<T>(
  cluster: SimCluster,
  what: string,
  request: (control: Control) => Promise<T>,
): Promise<T> {
  const leader = await awaitLeader(cluster);
  cluster.tell(`user: ${what}`);
  return leader.call((swarm) => request(swarm.control()));
}

export function nodeNamed(cluster: SimCluster, name: string): Node {
  const nodes = stateOf(cluster)?.node.all() ?? [];
  const node = nodes.find(({ id, description }) => [id, description?.hostname].includes(name));
  return must(node, `there is a node ${name}`);
}

/** Like `node update`, which tries again if the node has changed meanwhile. */
export async function updateNode(
  cluster: SimCluster,
  name: string,
  change: (spec: NodeSpec) => Partial<NodeSpec>,
  tries = 5,
): Promise<void> {
  await askLeader(cluster, `update node ${name}`, (control) => {
    const { id, meta, spec: stored } = nodeNamed(cluster, name);
    const spec = stored && { ...stored, ...change(stored) };
    return control.updateNode(
      UpdateNodeRequest.create({ nodeId: id, nodeVersion: meta?.version, spec }),
    );
  }).catch((error: unknown) => {
    if (tries === 1) throw error;
    return updateNode(cluster, name, change, tries - 1);
  });
}

export function removeLabel(cluster: SimCluster, name: string, label: string): Promise<void> {
  return updateNode(cluster, name, ({ annotations }) => {
    const { [label]: _, ...labels } = annotations?.labels ?? {};
    return { annotations: Annotations.create({ ...annotations, labels }) };
  });
}

export async function forceNewCluster(cluster: SimCluster, host: SimHost): Promise<void> {
  cluster.tell(`user: --force-new-cluster on ${host.name}`);
  const request = {
    ...addressesOf(host),
    dataPathPort: 0,
    defaultAddrPool: [],
    subnetSize: 0,
    spec: {},
    forceNewCluster: true,
    autoLockManagers: false,
  };
  await host.call((swarm) => swarm.init(request));
}

export async function stopAll(hosts: readonly SimHost[]): Promise<void> {
  await Promise.all(hosts.map((host) => host.stop(10 * minuteMs)));
}

export function startAll(hosts: readonly SimHost[]): void {
  for (const host of hosts) host.start();
}

/** Stops the daemons, copies their state of the swarm, and starts them again. */
export async function copyDisks(hosts: readonly SimHost[]): Promise<DiskImage[]> {
  await stopAll(hosts);
  const images = hosts.map(({ disk }) => imageOf(disk.memory, paths.swarm));
  startAll(hosts);
  return images;
}

/** The ids of the running containers of a service, as one text. */
export function containersOf(cluster: SimCluster, name: string): string {
  return runningContainers(cluster, name)
    .map(({ container }) => container.id)
    .sort()
    .join();
}
