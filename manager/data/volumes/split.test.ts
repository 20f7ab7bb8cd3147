import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import { admit } from '#manager/control/service/admission';
import { adviceOf } from '#manager/health/problems/advice';
import { obstacleOf } from '#manager/tasks/orchestrator/release/obstacles';
import type { DataCluster, Settings } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { outcome, story } from '#manager/tasks/scheduler/volumes/testing/stories';
import { validateServiceSpec } from '#model/checks/service';
import { splitWarnings } from '#model/checks/split-volumes';
import { whyNoOverlap } from '#model/updates/order';
import { Annotations, type Service, type ServiceSpec } from '#proto/gen/swarm';
import { refuseSplitData } from './split.ts';

const labels = { 'shoal.volumes.together': 'true' };

function serviceOf({ store }: DataCluster, name = 'db'): Service {
  return must(store.view.service.where('name', name)[0], 'the service exists');
}

async function specWith(cluster: DataCluster, settings: Partial<Settings>): Promise<ServiceSpec> {
  const name = `web${cluster.store.view.service.size}`;
  await cluster.deploy({ replicas: 2, ...settings }, name);
  return must(serviceOf(cluster, name).spec, 'it has a spec');
}

story(
  'split data: replicas with one name → a warning, unless they cannot or may differ',
  async (cluster) => {
    const warningOf = async (settings: Partial<Settings>): Promise<string> =>
      splitWarnings(cluster.store.view.node.all(), await specWith(cluster, settings)).join();
    assert.match(await warningOf({}), /in volume db: .*together=true.*shared=\/0 /);
    assert.match(await warningOf({ sources: ['/srv/up'] }), /in folder \/srv\/up/);
    const scaled = { 'shoal.scale.max': '3', 'shoal.scale.cpu': '70%' };
    assert.match(await warningOf({ replicas: 1, labels: scaled }), /in volume db/);
    const harmless: readonly Partial<Settings>[] = [
      { replicas: 1 },
      { labels },
      { labels: { 'shoal.volumes.shared': '/0' } },
      { mode: 'global' },
      { constraints: ['node.id==a'] },
      { sources: ['db-{{.Task.Slot}}', '/var/run/docker.sock'] },
    ];
    for (const settings of harmless) assert.equal(await warningOf(settings), '');
  },
);

story('split data: a second copy → advice, and no label until it is removed', async (cluster) => {
  const { store } = cluster;
  const stored = serviceOf(cluster);
  const annotations = Annotations.create({ name: 'db', labels });
  const spec = { ...must(stored.spec, 'it has a spec'), annotations };
  const advice = (): string | undefined =>
    adviceOf(store.view, 0, []).find(({ kind }) => kind === 'split-data')?.cause;
  for (const replicas of [2, 1]) {
    await cluster.deploy({ replicas });
    await cluster.run();
    assert.equal(advice(), 'volume db has different files on the nodes a, b');
    assert.throws(
      () => admit({ cause: 'update', view: store.view, rights: undefined, spec, stored, deps: {} }),
      /scale it to 1/,
    );
  }
  cluster.removeVolume('b', 'db');
  await cluster.run();
  assert.equal(advice(), undefined);
  refuseSplitData(store.view, spec, stored);
  await cluster.deploy({ replicas: 2, labels });
  assert.match(await outcome(cluster), /^a\na .*removed from node b$/);
});

story('together: allows overlapping tasks, and no setting that separates them', async (cluster) => {
  const plain = await specWith(cluster, { labels });
  validateServiceSpec(plain);
  assert.equal(whyNoOverlap(plain) ?? obstacleOf(plain), undefined);
  const separating: readonly Partial<Settings>[] = [
    { mode: 'global' },
    { maxReplicas: 1 },
    { sources: ['db-{{.Task.Slot}}'] },
    { sources: ['/srv/up'], labels: { ...labels, 'shoal.rebalance': 'auto' } },
  ];
  for (const settings of separating) {
    const spec = await specWith(cluster, { labels, ...settings });
    assert.throws(() => validateServiceSpec(spec), /shoal\.volumes\.together/);
  }
});
