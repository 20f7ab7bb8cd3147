/**
 * The anonymous volume of a task is removed with it, also if the task never got a container. Users
 * run a service with such a volume for a while, and sometimes mistype the source of another mount.
 */
import type { Random } from '#lib/random';
import { Mount, MountType, RestartPolicy, RestartPolicyRestartCondition } from '#proto/gen/swarm';
import { durationOfMs } from '#proto/model/time';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { nodeChangesSince } from '../support/members.ts';
import { deploy, findService, remove, removeAll, specOf } from '../support/services.ts';
import { describe, taskLog } from '../support/task-log.ts';

const name = 'scratch';
const lifetimesMs = [100, 1_000, 4_000];
const recordPattern = /\/volumes\/[0-9a-f]{64}\/volume\.json$/;
/** These faults can take a task out of its node's task file. Its volume then stays until a prune. */
const forgettingFaults = new Set(['power cut', 'damaged file', 'full disk', 'read-only disk']);

async function use(cluster: SimCluster, random: Random): Promise<void> {
  if (findService(cluster, name) !== undefined) return;
  const volume = Mount.create({ type: MountType.VOLUME, target: '/scratch' });
  const mistyped = Mount.create({ type: MountType.BIND, source: '/missing', target: '/input' });
  const isMistyped = random.integer(2) === 0;
  // The attempts are limited, so that the service comes to rest if its removal fails.
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    delay: durationOfMs(500),
    maxAttempts: 1,
  });
  const container = { mounts: isMistyped ? [volume, mistyped] : [volume] };
  const spec = specOf(name, { image: `${name}:1`, container, task: { restart } });
  await deploy(cluster, random, spec, isMistyped ? 'missing bind source' : '');
  await cluster.sleep(pick(random, lifetimesMs));
  await remove(cluster, random, name);
}

function leftoverOn(cluster: SimCluster, host: SimHost): string | undefined {
  const { memory } = host.disk;
  const path = memory.paths().find((each) => recordPattern.test(each));
  const mayHaveForgotten = cluster.faultsSince(0, host).some((it) => forgettingFaults.has(it.kind));
  // A node that leaves the swarm keeps all its volumes.
  const hasLeft = nodeChangesSince(cluster, 0, host).some(
    ({ kind }) => kind === 'leave' || kind === 'remove',
  );
  if (path === undefined || mayHaveForgotten || hasLeft) return undefined;
  const { ownerTaskId } = JSON.parse(Buffer.from(memory.contentOf(path)).toString());
  const owner = taskLog(cluster).get(ownerTaskId)?.task;
  return `${host.name} has the anonymous volume of ${owner ? describe(owner) : ownerTaskId}`;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  taskLog(cluster).onCommit((changes) => {
    for (const { task } of changes.map(({ record }) => record)) {
      const isRefused = task.status?.err.includes('bind source path does not exist') === true;
      if (isRefused) cluster.count('tasks with a volume and no container');
    }
  });
  return {
    operations: {
      'use an anonymous volume': { everyMs: 30_000, run: (random) => use(cluster, random) },
    },
    tearDown: () => removeAll(cluster, name),
    leftover: () =>
      findService(cluster, name) === undefined
        ? cluster.hosts.map((host) => leftoverOn(cluster, host)).find((it) => it !== undefined)
        : `the service ${name} exists`,
  };
}

export const feature: Feature = { mustBeSeen: ['tasks with a volume and no container'], start };
