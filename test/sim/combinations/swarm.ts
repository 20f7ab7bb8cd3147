/** The simulated cluster as the story of a combination uses it. */

import { must } from '#lib/assert';
import type { FakeProgram } from '#machine/runtime/testing/fake-container';
import { observedState } from '#model/base/task-state';
import { problemRecords } from '#model/problems/open';
import { openOperations } from '#model/volumes/operations';
import {
  Annotations,
  NodeSpec,
  NodeSpecAvailability,
  ReleaseStatusState,
  type Service,
  type Task,
  TaskState,
  UpdateNodeRequest,
  UpdateServiceRequestRollback,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import {
  type Availability,
  broken,
  type Seen,
  type SeenTask,
  type Swarm,
  versionOf,
  versionVariable,
} from '../../combinations/swarm.ts';
import type { Outcome, SimCluster } from '../cluster/cluster.ts';
import { deploy, findService, remove, update } from '../cluster/support/services.ts';

/** Far below the ten minutes after which an update gives up, which would hide why it waits. */
const stepMsMax = 120_000;
const lookPeriodMs = 500;
const answer = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';

function wordOf(names: Readonly<Record<string, number>>, value: number | undefined): string {
  return (Object.keys(names).find((name) => names[name] === value) ?? '').toLowerCase();
}

function publish(cluster: SimCluster): void {
  const ports: FakeProgram['ports'] = { 80: (link) => link.once('data', () => link.end(answer)) };
  for (const [name, good] of Object.entries({ server: {}, job: { exitAfterMs: 1_000, code: 0 } })) {
    cluster.publish(name, ({ env }) => ({
      ...(versionOf(env) === broken ? { exitAfterMs: 50, code: 1 } : good),
      ports,
    }));
  }
}

function check({ error }: Outcome<unknown>): void {
  if (error !== undefined) throw error;
}

function seenTask(cluster: SimCluster, task: Task): SeenTask {
  return {
    id: task.id,
    slot: task.slot,
    node: cluster.hostOf(task.nodeId)?.name ?? '',
    version: versionOf(task.spec?.container?.env),
    state: wordOf(TaskState, observedState(task)),
    isWanted: task.desiredState <= TaskState.COMPLETE,
    hasMounts: (task.spec?.container?.mounts ?? []).length > 0,
    error: task.status?.err ?? '',
  };
}

function see(cluster: SimCluster, name: string): Seen {
  const { view } = cluster;
  const service = findService(cluster, name);
  const { release, updateStatus, spec, id } = service ?? {};
  const steps = spec?.annotations?.labels['shoal.release'];
  return {
    version: spec && versionOf(spec.task?.container?.env),
    update: wordOf(UpdateStatusUpdateState, updateStatus?.state),
    holds:
      release?.state === ReleaseStatusState.HOLDING &&
      release.stepStartedAt !== undefined &&
      !steps?.endsWith('s'),
    isListed: problemRecords
      .all(view)
      .some((it) => it.serviceId === id || it.kind === 'drain-stuck'),
    tasks: view.task
      .all()
      .filter((task) => task.serviceAnnotations?.name === name)
      .map((task) => seenTask(cluster, task)),
  };
}

async function setAvailability(
  cluster: SimCluster,
  name: string,
  wanted: Availability,
): Promise<void> {
  const node = cluster.view.node.all().find(({ description }) => description?.hostname === name);
  const { id, meta, spec: old } = must(node, 'the story names a node');
  const { ACTIVE, DRAIN } = NodeSpecAvailability;
  const labels = wanted === 'careful drain' ? { 'shoal.volumes.drain': 'move' } : {};
  const availability = wanted === 'active' ? ACTIVE : DRAIN;
  const spec = NodeSpec.create({
    ...old,
    annotations: Annotations.create({ labels }),
    availability,
  });
  const request = UpdateNodeRequest.create({ nodeId: id, nodeVersion: meta?.version, spec });
  check(
    await cluster.control(cluster.world.random, `${name}: ${wanted}`, (it) =>
      it.updateNode(request),
    ),
  );
  // A move that has begun goes on, and the story must see where it leaves the data.
  while (wanted === 'active' && openOperations(cluster.view).length > 0)
    await cluster.sleep(lookPeriodMs);
}

export function simulatedSwarm(cluster: SimCluster): Swarm {
  const { random } = cluster.world;
  const stored = (name: string): Service => must(findService(cluster, name), 'the service exists');
  publish(cluster);
  return {
    nodes: cluster.hosts.map(({ name }, at) => ({ name, isManager: at === 0 })),
    program: (kind, version) => ({ image: `${kind}:1`, env: [`${versionVariable}=${version}`] }),
    deploy: async (spec) => {
      const outcome = await deploy(cluster, random, spec, spec.task?.container?.env.join());
      if (outcome.error?.code === 'failed_precondition') return outcome.error.message;
      return void check(outcome);
    },
    rollBack: async (name) => {
      const rollback = UpdateServiceRequestRollback.PREVIOUS;
      check(await update(cluster, random, `roll back ${name}`, stored(name), { rollback }));
    },
    promote: async (name) => {
      const service = stored(name);
      const spec = must(service.spec, 'a service has a spec');
      const labels = {
        ...spec.annotations?.labels,
        'shoal.release.promote': `${service.release?.revision}`,
      };
      const annotations = Annotations.create({ name, labels });
      // The release may have moved on, and the story asks again if it has not.
      await update(cluster, random, `promote ${name}`, service, { spec: { ...spec, annotations } });
    },
    remove: (name) => remove(cluster, random, name),
    setAvailability: (name, wanted) => setAvailability(cluster, name, wanted),
    see: async (name) => see(cluster, name),
    // No simulated container sends a packet. The features `routes` and `balancers` judge the way there.
    ask: async () => {},
    until: async (what, problem) => {
      const endMs = cluster.nowMs + stepMsMax;
      for (let found = await problem(); found !== undefined; found = await problem()) {
        if (cluster.nowMs > endMs) cluster.fail(what, found);
        await cluster.sleep(lookPeriodMs);
      }
    },
  };
}
