/**
 * A condition that takes time to detect: a firewall drops the answers to a node's probes. Its problem
 * must outlast restarts of that node, of the others and of the leader.
 */
import type { Random } from '#lib/random';
import { problemRecords } from '#model/problems/open';
import { EndpointSpec, PortConfig } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { deploy, findService, removeAll, runningContainers, specOf } from '../support/services.ts';
import { restartWithinMs, victimOf } from '../support/victims.ts';

const name = 'walled';
/** The node's report and the leader's patience take 85 s, unless other faults interrupt them. */
const listingMsMax = 130_000;
/** A new leader ends no problem for 30 s. */
const watchedMs = 40_000;
const lookPeriodMs = 1_000;

function isListed({ view }: SimCluster, nodeId: string): boolean {
  return problemRecords.all(view).some((one) => one.nodeId === nodeId && one.kind === 'network');
}

async function restart(cluster: SimCluster, host: SimHost, random: Random): Promise<void> {
  const kind = pick(random, ['restart', 'kill', 'power cut']);
  const over = cluster.fault(kind, [host], pick(random, [1_000, 12_000]), { isFixed: true });
  if (kind === 'restart') await host.stop(restartWithinMs);
  else if (kind === 'kill') host.kill();
  else host.powerCut();
  await over;
  host.start();
}

async function watch(cluster: SimCluster, host: SimHost, random: Random): Promise<void> {
  const dueMs = cluster.nowMs + listingMsMax;
  while (!cluster.isCalm || !isListed(cluster, host.nodeId)) {
    if (cluster.nowMs > dueMs) return;
    await cluster.sleep(lookPeriodMs);
  }
  // Nodes without a task are not probed, and the problem may end for that reason.
  if (runningContainers(cluster, name).length < cluster.view.node.all().length) return;
  const { nodeId } = host;
  const victim = pick(random, [host, victimOf(cluster, random)]);
  await restart(cluster, victim, random);
  for (let forMs = 0; forMs < watchedMs; forMs += lookPeriodMs) {
    if (!isListed(cluster, nodeId)) {
      const facts = `that of the tunnel of ${host.name} has ended after a restart of ${victim.name}`;
      cluster.fail('a problem stays listed while it lasts', facts);
    }
    await cluster.sleep(lookPeriodMs);
  }
  cluster.count('conditions that outlasted a restart');
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name, () => ({}));
  let hasBegun = false;
  const block = async (random: Random): Promise<void> => {
    if (hasBegun) return;
    hasBegun = true;
    const host = pick(random, cluster.hosts);
    const untilMs = Number.POSITIVE_INFINITY;
    const fault = { kind: 'blocked tunnel', hosts: [host], fromMs: cluster.nowMs, untilMs };
    cluster.faults.push(fault);
    cluster.tell(`FAULT blocked tunnel on ${host.name}`);
    host.isTunnelBlocked = true;
    await watch(cluster, host, random);
    host.isTunnelBlocked = false;
    fault.untilMs = cluster.nowMs;
  };
  return {
    setUp: async (random) => {
      const endpoint = EndpointSpec.create({ ports: [PortConfig.create({ targetPort: 80 })] });
      const spec = specOf(name, { image: `${name}:1`, replicas: 'global', service: { endpoint } });
      await deploy(cluster, random, spec);
    },
    faults: { 'blocked tunnel': { everyMs: 3_000, isAlways: true, run: block } },
    tearDown: () => removeAll(cluster, name),
    leftover: () => findService(cluster, name) && `the service ${name} exists`,
  };
}

export const feature: Feature = {
  mustBeSeen: ['conditions that outlasted a restart'],
  // Its runs are long.
  workloadWeight: 0.3,
  start,
};
