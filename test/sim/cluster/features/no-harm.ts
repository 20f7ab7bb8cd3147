/**
 * A daemon ends a healthy container only because a user asked for a change, or because another task
 * has taken its place. That covers the containers of all features. This one adds a service that can
 * run on one node only, so that nothing can replace its task while that node is away.
 */
import type { Random } from '#lib/random';
import { Placement } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { disturb, type Way } from '../support/link-faults.ts';
import { nodeChangesSince } from '../support/members.ts';
import {
  deploy,
  findService,
  removeAll,
  runningContainers,
  specOf,
  taskIdOf,
} from '../support/services.ts';
import { StopReasons } from '../support/stop-reasons.ts';

const name = 'pinned';
const endingCalls = new Set(['containers.stop', 'containers.kill', 'containers.remove']);

/** Returns the ids of the containers whose last health check has succeeded. */
function followHealth(cluster: SimCluster): ReadonlySet<string> {
  const passing = new Set<string>();
  // A container that starts again after a reboot must become healthy again.
  cluster.on('container', (_host, event) => event.kind === 'start' && passing.delete(event.id));
  for (const { runtime } of cluster.hosts) {
    const { exec } = runtime.containers;
    runtime.containers.exec = async (id, command, timeoutMs) => {
      passing.delete(id);
      const result = await exec(id, command, timeoutMs);
      if (result.code === 0) passing.add(id);
      return result;
    };
  }
  return passing;
}

function judgeStops(cluster: SimCluster): void {
  const reasons = new StopReasons(cluster);
  const passing = followHealth(cluster);
  const judge = (host: SimHost, id: unknown): void => {
    const container = host.runtime.containerFacts.find((each) => each.id === id);
    const taskId = container === undefined ? '' : taskIdOf(container);
    if (container?.state !== 'running' || taskId === '') return;
    if (container.request.healthcheck !== undefined && !passing.has(container.id)) return;
    const nodeId = container.labels['com.docker.swarm.node.id'];
    const hasLeft = nodeChangesSince(cluster, 0, host).some(
      (change) => change.nodeId === nodeId && (change.kind === 'leave' || change.kind === 'remove'),
    );
    const reason = hasLeft ? 'its node has left' : reasons.reasonFor(taskId);
    if (reason !== undefined) {
      cluster.count(`containers stopped because ${reason}`);
      return;
    }
    const facts = `${host.name} stops ${container.name}, which nothing has replaced`;
    cluster.fail('a healthy container ends only for a reason', facts);
  };
  cluster.on('effect', (host, what, [id]) => endingCalls.has(what) && judge(host, id));
}

/** Cuts the service's node off for so long that it is declared down. */
async function cutOff(cluster: SimCluster, random: Random): Promise<void> {
  const host = runningContainers(cluster, name)[0]?.host;
  if (host === undefined) return;
  const ways = cluster.hosts
    .filter((other) => other !== host)
    .flatMap((other): Way[] => [
      [host, other],
      [other, host],
    ]);
  const what = { kind: 'partition', ways, delayMs: Number.POSITIVE_INFINITY };
  await disturb(cluster, what, pick(random, [4_000, 9_000]), `${host.name} | all others`);
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  judgeStops(cluster);
  const setUp = async (random: Random): Promise<void> => {
    const host = pick(random, cluster.hosts.slice(1));
    const placement = Placement.create({ constraints: [`node.hostname==${host.name}`] });
    const spec = specOf(name, { image: `${name}:1`, task: { placement } });
    await deploy(cluster, random, spec, `on ${host.name}`);
  };
  return {
    setUp,
    faults: { 'cut off pinned': { everyMs: 25_000, run: (random) => cutOff(cluster, random) } },
    unsettled: () => {
      const running = runningContainers(cluster, name).length;
      const wanted = findService(cluster, name) === undefined ? 0 : 1;
      return running === wanted ? undefined : `${name} has ${running} running containers`;
    },
    tearDown: () => removeAll(cluster, name),
    leftover: () => findService(cluster, name) && `the service ${name} exists`,
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  drivenBy: ['services'],
  mustBeSeen: [
    'tasks kept by a node that returned',
    'containers stopped because another task of its slot has started',
    'containers stopped because its service was removed',
    'containers stopped because its service was scaled down',
    'containers stopped because its service was updated',
  ],
  start,
};
