/**
 * The anonymous volume of a task is removed with it, also if the task never got a container. If the
 * task has written to it, it is set aside instead, and only a few such copies stay. Users run a
 * service with such a volume for a while, and sometimes mistype the source of another mount.
 */
import type { Random } from '#lib/random';
import { copiesPerReplicaMax } from '#machine/volumes/anonymous/retention';
import { durationOfMs } from '#model/base/time';
import { anonymousVolumeName, firstTaskIdOf } from '#model/volumes/anonymous';
import { Mount, MountType, RestartPolicy, RestartPolicyRestartCondition } from '#proto/gen/swarm';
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

/** The running tasks write a file. Returns their hosts. */
function write(cluster: SimCluster): SimHost[] {
  const records = taskLog(cluster).slotsOf(findService(cluster, name)?.id ?? '');
  return records.flat().flatMap(({ task, runs }) => {
    const record = `/${anonymousVolumeName(firstTaskIdOf(task), '/scratch')}/volume.json`;
    const host = cluster.hosts.find(({ nodeId }) => nodeId === task.nodeId);
    const path = host?.disk.memory.paths().find((each) => each.endsWith(record));
    if (!runs || !host?.hasPower || path === undefined) return [];
    host.disk.memory.place(rowsBeside(path), 'rows');
    cluster.count('tasks that write to an anonymous volume');
    return host;
  });
}

function rowsBeside(record: string): string {
  return record.replace('volume.json', '_data/rows');
}

async function use(cluster: SimCluster, random: Random, writers: Set<SimHost>): Promise<void> {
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
  for (const host of random.integer(2) === 0 ? write(cluster) : []) writers.add(host);
  await remove(cluster, random, name);
}

function leftoverOn(cluster: SimCluster, host: SimHost, isWriter: boolean): string | undefined {
  const { memory } = host.disk;
  const paths = memory.paths().filter((each) => recordPattern.test(each));
  const copies = paths.filter((path) => memory.has(rowsBeside(path)));
  if (isWriter && copies.length === 0) return `${host.name} has lost all files of its tasks`;
  const mayHaveForgotten = cluster.faultsSince(0, host).some((it) => forgettingFaults.has(it.kind));
  // A node that leaves the swarm keeps all its volumes.
  const hasLeft = nodeChangesSince(cluster, 0, host).some(
    ({ kind }) => kind === 'leave' || kind === 'remove',
  );
  if (mayHaveForgotten || hasLeft) return undefined;
  for (const path of paths) {
    const { ownerTaskId, aside } = JSON.parse(Buffer.from(memory.contentOf(path)).toString());
    if (aside !== undefined && copies.includes(path)) continue;
    const owner = taskLog(cluster).get(ownerTaskId)?.task;
    return `${host.name} has the anonymous volume of ${owner ? describe(owner) : ownerTaskId}`;
  }
  return copies.length > copiesPerReplicaMax
    ? `${host.name} has ${copies.length} copies`
    : undefined;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  const writers = new Set<SimHost>();
  taskLog(cluster).onCommit((changes) => {
    for (const { task } of changes.map(({ record }) => record)) {
      const isRefused = task.status?.err.includes('bind source path does not exist') === true;
      if (isRefused) cluster.count('tasks with a volume and no container');
    }
  });
  return {
    operations: {
      'use an anonymous volume': {
        everyMs: 30_000,
        run: (random) => use(cluster, random, writers),
      },
    },
    tearDown: () => removeAll(cluster, name),
    leftover: () =>
      findService(cluster, name) === undefined
        ? cluster.hosts
            .map((host) => leftoverOn(cluster, host, writers.has(host)))
            .find((it) => it !== undefined)
        : `the service ${name} exists`,
  };
}

export const feature: Feature = {
  mustBeSeen: ['tasks with a volume and no container', 'tasks that write to an anonymous volume'],
  start,
};
