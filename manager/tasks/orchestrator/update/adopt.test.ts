import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import { Duration } from '#proto/gen/google';
import {
  Cluster,
  ClusterSpec,
  ContainerSpec,
  ContainerSpecPullOptions,
  ContainerStatus,
  Driver,
  Endpoint,
  EndpointSpec,
  NodeDescription,
  NodeSpecAvailability,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  TaskDefaults,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { compareAge } from '../slot.ts';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const digest = `sha256:${'a'.repeat(64)}`;
const base = ContainerSpec.create({ image: `web:1@${digest}`, env: ['A=1'] });
const container = (change: Partial<ContainerSpec>): ServiceChange => ({
  task: { container: { ...base, ...change } },
});
const port = (publishMode: PortConfigPublishMode): ServiceChange => {
  const ports = [PortConfig.create({ targetPort: 80, publishedPort: 8080, publishMode })];
  return { spec: { endpoint: EndpointSpec.create({ ports }) } };
};
const reserved = (memoryBytes: number): ServiceChange => {
  const reservations = Resources.create({ memoryBytes });
  return { task: { resources: ResourceRequirements.create({ reservations }) } };
};
const constrained = (constraint: string): ServiceChange => ({
  task: { placement: Placement.create({ constraints: [constraint] }) },
});
const logged = (name: string, options: Record<string, string> = {}): ServiceChange => ({
  task: { logDriver: Driver.create({ name, options }) },
});
const condition = RestartPolicyRestartCondition.ON_FAILURE;

/** Changes that keep the containers running. */
const harmless: Readonly<Record<string, ServiceChange>> = {
  'another tag of the same digest': container({ image: `web:2@${digest}` }),
  'stop grace period': container({ stopGracePeriod: Duration.create({ seconds: 20 }) }),
  'credentials for the registry': container({
    pullOptions: ContainerSpecPullOptions.create({ registryAuth: 'x' }),
  }),
  'an empty list where there was none': container({ mounts: [] }),
  'restart policy': { task: { restart: RestartPolicy.create({ condition }) } },
  'a constraint that the nodes satisfy': constrained('node.hostname!=other'),
  'a limit per node that is not exceeded': {
    task: { placement: Placement.create({ maxReplicas: 1 }) },
  },
  'a reservation that fits': reserved(500),
  'an ingress port': port(PortConfigPublishMode.INGRESS),
  'a log option without effect': logged('', { mode: 'non-blocking' }),
  'order of updates': {
    spec: { update: UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST }) },
  },
};

const replacing: Readonly<Record<string, ServiceChange>> = {
  'a log driver instead of the default of the node': logged('json-file'),
  'a tag for the log': logged('json-file', { tag: 'x' }),
  'another digest': container({ image: `web:1@sha256:${'b'.repeat(64)}` }),
  environment: container({ env: ['A=2'] }),
  'size of the log': logged('', { 'max-size': '5m' }),
  'forced update': { task: { forceUpdate: 1 } },
  'a constraint that no node satisfies': constrained('node.hostname==other'),
  'a reservation that does not fit': reserved(5000),
  'a host port': port(PortConfigPublishMode.HOST),
};

async function withCluster(
  replicas: number | undefined,
  body: (cluster: TestCluster, ids: () => string[]) => Promise<void>,
): Promise<void> {
  const cluster = new TestCluster();
  try {
    await cluster.addNodes('n1', 'n2');
    await cluster.store.update((tx) => {
      for (const node of tx.node.all()) {
        const resources = Resources.create({ nanoCpus: 1e9, memoryBytes: 1000 });
        tx.update('node', {
          ...node,
          description: node.description && { ...node.description, resources, level: ownLevel },
        });
      }
    });
    const count = replicas === undefined ? {} : { replicas };
    await cluster.createService('web', { ...count, ...container({}) });
    await cluster.runUntil(() => cluster.running('web').length === 2);
    await body(cluster, () => cluster.tasks('web').map(({ id }) => id));
  } finally {
    await cluster.stop();
  }
}

/** Runs `web:1` without a digest. Only the first task, whose id it returns, runs that of `base`. */
async function runUnpinned(cluster: TestCluster): Promise<string> {
  await cluster.updateService('web', container({ image: 'web:1' }));
  await cluster.run(60_000);
  const tasks = cluster.running('web');
  await cluster.store.update((tx) => {
    for (const [index, task] of tasks.entries()) {
      const imageDigest = index === 0 ? digest : `sha256:${'b'.repeat(64)}`;
      const status = {
        ...must(task.status, 'it runs'),
        container: ContainerStatus.create({ imageDigest }),
      };
      tx.update('task', { ...task, status });
    }
  });
  return must(tasks[0], 'it runs').id;
}

describe('adoption of a new spec', () => {
  for (const [title, change, keeps] of [
    ['the tag is pinned → only the task with another image is replaced', {}, true],
    ['the tag is pinned, with another change → all tasks are replaced', { env: ['A=2'] }, false],
  ] as const) {
    it(title, () =>
      withCluster(2, async (cluster, ids) => {
        const id = await runUnpinned(cluster);
        const before = ids();
        await cluster.updateService('web', container(change));
        await cluster.run(60_000);
        const running = cluster.running('web');
        const kept = running.map((task) => task.id).filter((each) => before.includes(each));
        assert.deepEqual(kept, keeps ? [id] : []);
        assert.deepEqual(
          running.map(({ spec }) => spec?.container?.image),
          [base.image, base.image],
        );
      }),
    );
  }

  const names = Object.keys(harmless);
  it('any changes that keep the containers → no task is replaced', async () => {
    const histories = fc.array(fc.constantFrom(...names), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(histories, fc.constantFrom(2, undefined), async (history, replicas) => {
        await withCluster(replicas, async (cluster, ids) => {
          const before = ids();
          for (const name of history) {
            await cluster.updateService('web', harmless[name] ?? {});
            await cluster.run(500);
            assert.deepEqual(ids(), before, name);
          }
          const requested = cluster.service('web').spec?.task;
          for (const { spec } of cluster.tasks('web')) assert.deepEqual(spec, requested);
        });
      }),
      { seed: 1, numRuns: 20 },
    );
  });

  for (const [name, change] of Object.entries(replacing)) {
    it(`${name} → tasks are replaced`, async () => {
      await withCluster(2, async (cluster, ids) => {
        const before = new Set(ids());
        await cluster.updateService('web', change);
        await cluster.run(30_000);
        // If no node fits, the first new task waits beside the old ones.
        assert.ok(cluster.tasks('web').some(({ id }) => !before.has(id)));
      });
    });
  }

  it('the cluster’s default log driver is none, the service asks for one → tasks are replaced', async () => {
    await withCluster(2, async (cluster, ids) => {
      const taskDefaults = TaskDefaults.create({ logDriver: Driver.create({ name: 'none' }) });
      const spec = ClusterSpec.create({ taskDefaults });
      await cluster.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
      const before = new Set(ids());
      await cluster.updateService('web', logged('none'));
      await cluster.run(30_000);
      assert.deepEqual(new Set(ids()), before);
      await cluster.updateService('web', logged('json-file'));
      await cluster.run(30_000);
      assert.ok(cluster.running('web').every(({ id }) => !before.has(id)));
    });
  });

  it('a longer grace period and another image → old tasks get the new grace period', async () => {
    await withCluster(2, async (cluster, ids) => {
      const before = new Set(ids());
      const stopGracePeriod = Duration.create({ seconds: 99 });
      await cluster.updateService('web', container({ image: 'new', stopGracePeriod }));
      await cluster.run(100);
      const old = cluster.tasks('web').filter(({ id }) => before.has(id));
      assert.deepEqual(
        old.map(({ spec }) => [spec?.container?.image, spec?.container?.stopGracePeriod?.seconds]),
        old.map(() => [base.image, 99]),
      );
      assert.equal(old.length, 2);
    });
  });

  it('two tasks on one node, and a new limit of one → the younger is replaced', async () => {
    await withCluster(2, async (cluster) => {
      await cluster.setNode('n2', { availability: NodeSpecAvailability.DRAIN });
      await cluster.run(5_000);
      const [older, younger] = cluster.running('web').sort(compareAge);
      const placement = Placement.create({ maxReplicas: 1 });
      await cluster.updateService('web', { task: { placement } });
      await cluster.run(30_000);
      const kept = new Set(cluster.running('web').map(({ id }) => id));
      assert.deepEqual(
        [older, younger].map((task) => kept.has(task?.id ?? '')),
        [true, false],
      );
    });
  });

  it('a new ingress port, and a node outside the mesh → its task is replaced', async () => {
    await withCluster(2, async (cluster) => {
      await cluster.store.update((tx) => {
        const node = must(tx.node.get('n1'), 'the node exists');
        const description = NodeDescription.create({ hostname: 'n1' });
        tx.update('node', { ...node, description });
      });
      const [there, elsewhere] = [...cluster.running('web')].sort((a, b) =>
        a.nodeId < b.nodeId ? -1 : 1,
      );
      await cluster.updateService('web', port(PortConfigPublishMode.INGRESS));
      await cluster.run(2_000);
      const kept = new Set(cluster.running('web').map(({ id }) => id));
      assert.deepEqual(
        [there, elsewhere].map((task) => kept.has(task?.id ?? '')),
        [false, true],
      );
    });
  });

  it('an old task is placed after its successor → the successor is kept', async () => {
    await withCluster(2, async (cluster) => {
      await cluster.createService('db', { replicas: 1, ...reserved(500) });
      await cluster.step(() => false);
      const old = must(cluster.tasks('db')[0], 'the slot has a task');
      const update = UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST });
      await cluster.updateService('db', { ...reserved(400), spec: { update } });
      await cluster.step(({ id }) => id !== old.id);
      await cluster.step(({ id }) => id !== old.id);
      const successors = cluster.tasks('db').filter(({ id }) => id !== old.id);
      assert.equal(successors.length, 1);
      await cluster.run(5_000);
      assert.deepEqual(
        cluster.running('db').map(({ id }) => id),
        successors.map(({ id }) => id),
      );
    });
  });

  it('a new ingress port → tasks have it once it is allocated', async () => {
    await withCluster(2, async (cluster, ids) => {
      const before = ids();
      await cluster.updateService('web', port(PortConfigPublishMode.INGRESS));
      await cluster.run(100);
      const service = cluster.service('web');
      const spec = service.spec?.endpoint;
      const endpoint = Endpoint.create({ spec, ports: spec?.ports ?? [] });
      await cluster.store.update((tx) => tx.update('service', { ...service, endpoint }));
      await cluster.run(100);
      for (const task of cluster.tasks('web')) assert.deepEqual(task.endpoint, endpoint);
      assert.deepEqual(ids(), before);
    });
  });
});
