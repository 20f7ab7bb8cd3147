/**
 * Users update and roll back a routed service whose task fills its node. They name no order, so each
 * update must end without their help. `updates.ts` checks that no old task stops without need.
 */
import type { Random } from '#lib/random';
import { replicasOf } from '#model/service/defaults';
import { ResourceRequirements, Resources, UpdateServiceRequestRollback } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { deploy, findService, removeAll, specOf, update } from '../support/services.ts';
import { whyUnsettled } from '../support/settled.ts';

const name = 'big';
/** No other feature reserves memory, so this service keeps no other task out. */
const memoryShare = 0.6;
/** After the faults, a user checks so often that the service has no more replicas than nodes. */
const repairPeriodMs = 5_000;

async function deployBig(cluster: SimCluster, random: Random): Promise<void> {
  const stored = findService(cluster, name)?.spec;
  const { description } = pick(random, cluster.view.node.all());
  const isGlobal = stored === undefined ? random.integer(2) === 0 : stored.global !== undefined;
  const memoryBytes = Math.floor((description?.resources?.memoryBytes ?? 0) * memoryShare);
  const spec = specOf(name, {
    image: `${name}:${1 + random.integer(3)}`,
    replicas: isGlobal ? 'global' : Math.max(1, cluster.view.node.size - random.integer(2)),
    labels: { 'shoal.route': `${name}.test` },
    task: {
      resources: ResourceRequirements.create({ reservations: Resources.create({ memoryBytes }) }),
    },
  });
  await deploy(cluster, random, spec);
}

async function rollBack(cluster: SimCluster, random: Random): Promise<void> {
  const service = findService(cluster, name);
  const rollback = UpdateServiceRequestRollback.PREVIOUS;
  if (service) await update(cluster, random, `roll back ${name}`, service, { rollback });
}

function unsettled(cluster: SimCluster): string | undefined {
  const service = findService(cluster, name);
  return service && whyUnsettled(cluster, service, () => false);
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  const run = (random: Random): Promise<void> => deployBig(cluster, random);
  let repairMs = 0;
  return {
    setUp: run,
    check: () => {
      if (!cluster.isCalm || cluster.nowMs < repairMs) return;
      repairMs = cluster.nowMs + repairPeriodMs;
      const replicas = replicasOf(findService(cluster, name)?.spec);
      if (replicas > cluster.view.node.size) void run(cluster.world.random);
    },
    operations: {
      'update on full nodes': { everyMs: 12_000, isAlways: true, run },
      'roll back on full nodes': { everyMs: 25_000, run: (random) => rollBack(cluster, random) },
    },
    unsettled: () => unsettled(cluster),
    tearDown: () => removeAll(cluster, name),
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: ['old tasks stopped to make room'],
  start,
};
