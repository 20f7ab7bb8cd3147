import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { context } from '#manager/control/testing/fixture';
import { listRevisions } from '#manager/state/history/revisions';
import { isAllocated } from '#manager/tasks/allocator/endpoint';
import {
  Annotations,
  ContainerSpecPullOptions,
  Endpoint,
  EndpointSpec,
  GlobalService,
  NodeSpecAvailability,
  NodeStatusState,
  PortConfig,
  ReplicatedJob,
  Secret,
  SecretReference,
  SecretSpec,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateServiceRequest,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { type Edit, imageOf, ReleaseCluster } from '../release/testing/release-cluster.ts';
import type { Behaviour } from '../testing/test-cluster.ts';

const labels = { 'shoal.depends-on': 'migrate:completed' };

/** `web` runs `app:1`. The second migration fails until `mend` is called. */
async function start(t: TestContext, edit: Edit = { replicas: 2 }): Promise<ReleaseCluster> {
  const cluster = await ReleaseCluster.empty();
  t.after(() => cluster.stop());
  migrations(cluster, 'completes');
  const replicatedJob = ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 });
  await cluster.createService('migrate', { image: '1', spec: { replicatedJob } });
  await cluster.create({ labels, ...edit });
  await cluster.run(1_000);
  migrations(cluster, 'fails');
  await cluster.updateService('migrate', { image: '2' });
  return cluster;
}

function migrations(cluster: ReleaseCluster, behaviour: Behaviour): void {
  cluster.behave = ({ serviceId }) => (serviceId === 'migrate' ? behaviour : 'healthy');
}

async function mend(cluster: ReleaseCluster): Promise<void> {
  migrations(cluster, 'completes');
  await cluster.run(20_000, 200);
}

async function crash(cluster: ReleaseCluster): Promise<void> {
  const { behave } = cluster;
  cluster.behave = () => 'fails';
  await cluster.step(({ serviceId }) => serviceId === cluster.id);
  cluster.behave = behave;
}

/** Waits for restarts, and checks that no task ever had another image. */
async function assertEarlier(cluster: ReleaseCluster, count: number): Promise<void> {
  await cluster.run(8_000, 200);
  assert.equal(cluster.picture, `${count} app:1`);
  assert.deepEqual([...new Set(cluster.tasks(cluster.id).map(imageOf))], ['app:1']);
}

function nodeOfTask(cluster: ReleaseCluster): string {
  return must(cluster.running(cluster.id)[0], 'a task runs').nodeId;
}

const events: Readonly<Record<string, (cluster: ReleaseCluster) => Promise<void>>> = {
  'tasks crash': crash,
  'a node is lost': (it) => it.setNode(nodeOfTask(it), { state: NodeStatusState.DOWN }),
  'a node is drained': (it) =>
    it.setNode(nodeOfTask(it), { availability: NodeSpecAvailability.DRAIN }),
  'the leader changes': (it) => it.restartLeader().then(() => crash(it)),
  'more updates wait': async (cluster) => {
    await cluster.update({ image: 'app:3' });
    await cluster.update({ image: 'app:2', task: { forceUpdate: 1 } });
    await crash(cluster);
  },
  'a rollback to a revision that waited': async (cluster) => {
    const { spec } = cluster.web;
    await cluster.update({ image: 'app:3' });
    const serviceVersion = cluster.web.meta?.version;
    const request = { serviceId: cluster.id, serviceVersion, spec, restoredRevision: 2 };
    await cluster.control.updateService(UpdateServiceRequest.create(request), context);
    await crash(cluster);
  },
  'a rollback, and back again': async (cluster) => {
    const { spec } = cluster.web;
    await cluster.rollBack();
    await cluster.run(1_000);
    assert.equal(cluster.web.earlierRevision, undefined);
    await assert.rejects(cluster.rollBack(), /revision 2 was never fully rolled out/);
    await cluster.send({ spec, restoredRevision: 2 });
    await crash(cluster);
  },
};
for (const [name, happen] of Object.entries(events)) {
  test(`failed migration: ${name} → the earlier revision runs until the job completes`, async (t) => {
    const cluster = await start(t);
    await cluster.update({ image: 'app:2' });
    await cluster.run(500);
    await happen(cluster);
    await assertEarlier(cluster, 2);
    assert.match(
      cluster.web.updateStatus?.message ?? '',
      /; waiting for service migrate to complete; until then all tasks run revision [13]$/,
    );
    await mend(cluster);
    assert.deepEqual([cluster.picture, cluster.web.earlierRevision], ['2 app:2', undefined]);
    assert.match(cluster.web.updateStatus?.message ?? '', /^\w+ completed$/);
  });
}

test('failed migration: scaled and rolled back → the revision that ran, with the new replicas', async (t) => {
  const cluster = await start(t);
  await cluster.update({ image: 'app:2' });
  await cluster.update({ replicas: 3 });
  await assertEarlier(cluster, 3);
  await cluster.rollBack();
  await mend(cluster);
  await assertEarlier(cluster, 3);
});

test('failed migration: a global service gets a node → it runs the earlier revision there', async (t) => {
  const cluster = await start(t, { spec: { global: GlobalService.create() } });
  await cluster.update({ image: 'app:2' });
  await cluster.addNodes('n4');
  await assertEarlier(cluster, 4);
  await mend(cluster);
  assert.equal(cluster.picture, '4 app:2');
});

test('failed migration: a release follows the update that waits → the earlier revision is stable', async (t) => {
  const cluster = await start(t, {
    replicas: 2,
    labels: { ...labels, 'shoal.route': 'a.test:80' },
  });
  await cluster.update({ image: 'app:2' });
  await cluster.update({ image: 'app:3', steps: '50%:manual' });
  await crash(cluster);
  await assertEarlier(cluster, 2);
  await mend(cluster);
  assert.equal(cluster.picture, '2 app:1, 1 app:3');
});

test('failed migration: a rollback to a revision that has run → does not wait', async (t) => {
  const cluster = await start(t);
  await cluster.update({ image: 'app:2' });
  await mend(cluster);
  migrations(cluster, 'fails');
  await cluster.updateService('migrate', { image: '3' });
  await cluster.rollBack();
  await cluster.run(8_000, 200);
  assert.equal(cluster.picture, '2 app:1');
});

test('failed migration: the update before has failed, too → the revision that serves is restarted', async (t) => {
  const cluster = await start(t);
  await mend(cluster);
  cluster.behave = (task) => (imageOf(task) === 'app:2' ? 'rejects' : 'healthy');
  await cluster.update({ image: 'app:2' });
  await cluster.runUntil(() => cluster.web.updateStatus?.state === UpdateStatusUpdateState.PAUSED);
  migrations(cluster, 'fails');
  await cluster.updateService('migrate', { image: '3' });
  await cluster.update({ image: 'app:3' });
  await cluster.run(500);
  await crash(cluster);
  await cluster.run(8_000, 200);
  assert.equal(cluster.picture, '2 app:1');
});

test('failed migration: the update that mends it fails → rolled back to the revision that ran', async (t) => {
  const update = UpdateConfig.create({ failureAction: UpdateConfigFailureAction.ROLLBACK });
  const cluster = await start(t, { replicas: 1, spec: { update } });
  await cluster.update({ image: 'app:2', replicas: 2 });
  await cluster.update({ image: 'app:3' });
  await cluster.run(500);
  cluster.behave = (task) => {
    if (task.serviceId === 'migrate') return 'completes';
    return imageOf(task) === 'app:3' ? 'rejects' : 'healthy';
  };
  await cluster.run(20_000, 200);
  assert.equal(cluster.picture, '2 app:1');
  const restored = listRevisions(cluster.store.view, cluster.web).map((one) => one.restored);
  assert.deepEqual(restored, [0, 0, 0, 1]);
});

test('failed migration: scaled to 0 and back → no task starts', async (t) => {
  const cluster = await start(t);
  await cluster.update({ image: 'app:2', replicas: 0 });
  await cluster.run(500);
  await cluster.update({ replicas: 1 });
  await cluster.run(1_000);
  assert.equal(cluster.picture, '');
  await mend(cluster);
  assert.equal(cluster.picture, '1 app:2');
});

test('failed migration: the new spec drops a secret and a port → the earlier revision keeps both', async (t) => {
  const cluster = await start(t);
  const spec = SecretSpec.create({ annotations: Annotations.create({ name: 'key' }) });
  await cluster.store.update((tx) => tx.create('secret', Secret.create({ id: 'k', spec })));
  const file = { name: 'key', uid: '0', gid: '0', mode: 0o444 };
  const secrets = [SecretReference.create({ secretId: 'k', secretName: 'key', file })];
  const ports = [PortConfig.create({ targetPort: 80, publishedPort: 8080 })];
  const endpoint = EndpointSpec.create({ ports });
  await cluster.update({ container: { secrets }, spec: { endpoint } });
  await mend(cluster);
  migrations(cluster, 'fails');
  await cluster.updateService('migrate', { image: '3' });
  await cluster.update({ container: { secrets: [] }, spec: { endpoint: undefined } });
  await cluster.update({ image: 'app:3' });
  await cluster.run(500);
  const remove = (): Promise<unknown> => cluster.control.removeSecret({ secretId: 'k' }, context);
  await assert.rejects(remove(), /in use by the following service: web/);
  const withPort = { ...cluster.web, endpoint: Endpoint.create({ spec: endpoint, ports }) };
  assert.ok(isAllocated(cluster.store.view, withPort));
  await mend(cluster);
  await remove();
});

for (const [image, login] of [
  ['app:2', 'new'],
  ['other:2', 'old'],
  ['other.test/app:2', 'old'],
] as const) {
  test(`failed migration: ${image} brings a login → restarts use the ${login} one`, async (t) => {
    const withLogin = (registryAuth: string): Edit => ({
      container: { pullOptions: ContainerSpecPullOptions.create({ registryAuth }) },
    });
    const cluster = await start(t, { replicas: 1, ...withLogin('old') });
    await cluster.update({ image, ...withLogin('new') });
    await crash(cluster);
    await assertEarlier(cluster, 1);
    const [task] = cluster.running(cluster.id);
    assert.equal(task?.spec?.container?.pullOptions?.registryAuth, login);
    const request = { serviceId: cluster.id, insertDefaults: false };
    const { service } = await cluster.control.getService(request, context);
    assert.doesNotMatch(JSON.stringify(service), /registryAuth/);
  });
}
