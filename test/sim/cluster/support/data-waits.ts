/** What a user does about replicas that wait for their data, by the text that `service ps` shows. */
import type { Random } from '#lib/random';
import { Annotations, TaskState, UpdateNodeRequest } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { servicesNamed, tasksOf } from './services.ts';

export const tierConstraint = 'node.labels.tier==db';

export async function setTier(cluster: SimCluster, random: Random, nodeId: string): Promise<void> {
  const node = cluster.view.node.get(nodeId);
  const { annotations: stored = Annotations.create() } = node?.spec ?? {};
  if (node?.spec === undefined || stored.labels.tier === 'db') return;
  const annotations = { ...stored, labels: { ...stored.labels, tier: 'db' } };
  const change = { nodeId, nodeVersion: node.meta?.version, spec: { ...node.spec, annotations } };
  await cluster.control(random, `label ${node.description?.hostname}`, (control) =>
    control.updateNode(UpdateNodeRequest.create(change)),
  );
}

/**
 * Gives nodes their label, and abandons the data on an excluded node. A machine that has joined again
 * must be recognized without help if it `isKept` the data; only otherwise is that abandoned, too.
 */
export async function answerWaits(
  cluster: SimCluster,
  random: Random,
  prefix: string,
  isKept: (hostname: string, volume: string) => boolean,
): Promise<void> {
  const reasons = servicesNamed(cluster, prefix)
    .flatMap(({ id }) => tasksOf(cluster, id))
    .filter(
      ({ status, desiredState }) =>
        status?.state === TaskState.PENDING && desiredState <= TaskState.RUNNING,
    )
    .map(({ status }) => status?.err ?? '');
  for (const reason of reasons) {
    if (reason.includes(tierConstraint)) {
      for (const { nodeId } of cluster.hosts) await setTier(cluster, random, nodeId);
    }
    const [, name, fromNode] = /"shoal volume abandon (\S+) --from (\S+)"/.exec(reason) ?? [];
    if (name === undefined || fromNode === undefined) continue;
    const isLost = reason.includes('was removed') && !isKept(fromNode, name);
    if (!isLost && !reason.includes('constraint node.hostname!=')) continue;
    await cluster.control(random, `abandon ${name} on ${fromNode}`, (control) =>
      control.abandonVolume({ name, fromNode, onlyUnwritten: false }),
    );
  }
}
