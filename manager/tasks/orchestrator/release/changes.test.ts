/** What may happen during a release: other updates, scaling, crashes and lost nodes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { context, errorWith } from '#manager/control/testing/fixture';
import {
  Annotations,
  CreateSecretRequest,
  EndpointSpec,
  FileTarget,
  GlobalService,
  Mount,
  MountType,
  NodeSpecAvailability,
  NodeStatusState,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ReleaseStatusState,
  ReplicatedJob,
  SecretReference,
  SecretSpec,
  type Task,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { type Edit, imageOf, ReleaseCluster } from './testing/release-cluster.ts';

const { HOLDING, COMPLETED, ABORTED } = ReleaseStatusState;

async function holding(edit: Edit): Promise<ReleaseCluster> {
  const cluster = await ReleaseCluster.start(edit);
  await cluster.update({ image: 'app:2' });
  await cluster.run(500);
  return cluster;
}

function first(tasks: readonly Task[]): Task {
  return must(tasks[0], 'there is a task');
}

test('release: new leader, crash, label and scaling, then a rollback → only the stable spec', async () => {
  const cluster = await holding({ replicas: 2, steps: '50%:manual' });
  const { release } = cluster;
  const canary = first(cluster.active('app:2'));
  const crashed = must(
    cluster.active('app:1').find(({ slot }) => slot === canary.slot),
    'the canary has a stable task beside it',
  );
  await cluster.restartLeader();
  cluster.behave = ({ id }) => (id === crashed.id ? 'fails' : 'healthy');
  await cluster.run(8_000, 500);
  assert.equal(cluster.picture, '2 app:1, 1 app:2');
  await cluster.update({ labels: { team: 'a' } });
  await cluster.update({ replicas: 5 });
  await cluster.run(500);
  assert.equal(cluster.picture, '5 app:1, 3 app:2');
  assert.ok(cluster.active('app:2').some(({ id }) => id === canary.id));
  assert.deepEqual(cluster.release, release);
  await cluster.rollBack();
  await cluster.run(200);
  assert.equal(cluster.picture, '5 app:1');
  assert.equal(cluster.web.spec?.annotations?.labels.team, undefined);
  assert.equal(cluster.history.at(-1)?.restored, 1);
});

test('release: scaled down → the slot of the canary stays; scaled to 0 → it holds', async () => {
  const cluster = await holding({ replicas: 6, steps: '50%:5s' });
  const canaries = cluster.active('app:2').map(({ id }) => id);
  await cluster.update({ replicas: 3 });
  await cluster.step();
  assert.equal(cluster.picture, '3 app:1, 2 app:2');
  assert.ok(cluster.active('app:2').every(({ id }) => canaries.includes(id)));
  await cluster.update({ replicas: 0 });
  await cluster.run(10_000, 1_000);
  assert.deepEqual([cluster.picture, cluster.release.state], ['', HOLDING]);
  await cluster.update({ replicas: 2 });
  await cluster.run(1_000);
  assert.deepEqual([cluster.picture, cluster.release.state], ['2 app:1, 1 app:2', HOLDING]);
});

test('release: a new image → it replaces the canary, and the stable spec stays', async () => {
  const cluster = await holding({ replicas: 4, steps: '25%:manual,50%:manual' });
  await cluster.promote();
  await cluster.run(500);
  await cluster.update({ image: 'app:3' });
  assert.doesNotMatch(cluster.picture, /app:2(,|$)/);
  await cluster.run(500);
  assert.equal(cluster.picture, '4 app:1, 1 app:3');
  const { revision, stableRevision, percent } = cluster.release;
  assert.deepEqual([revision, stableRevision, percent], [3, 1, 25]);
  assert.equal(cluster.history[1]?.release?.message, 'replaced by the canary of revision 3');
  await assert.rejects(cluster.promote(2), /the canary is revision 3/);
  await cluster.update({ image: 'app:1' });
  await cluster.run(100);
  assert.deepEqual([cluster.picture, cluster.release.state], ['4 app:1', ABORTED]);
  await assert.rejects(cluster.promote(3), /was aborted by an update to the stable spec/);
});

test('release: the same stack file again → only the repetition is noted, once', async () => {
  const labels = { 'com.docker.stack.namespace': 'shop' };
  const cluster = await holding({ replicas: 2, steps: '50%:manual', labels });
  const before = cluster.web;
  await cluster.update({});
  const noted = cluster.web;
  assert.deepEqual({ ...noted, meta: before.meta, repeatedSpecVersion: undefined }, before);
  await cluster.update({});
  assert.equal(cluster.web, noted);
});

test('release: two promotions of what was read once → one step is passed', async () => {
  const cluster = await holding({ replicas: 1, steps: '10%:manual,50%:manual' });
  const read = cluster.web;
  await cluster.promote(2, read);
  await cluster.run(100);
  await assert.rejects(cluster.promote(2, read), /passed a step since you read the service/);
  assert.deepEqual([cluster.release.state, cluster.release.percent], [HOLDING, 50]);
});

test('release: other steps → it goes on at its share; none → the update finishes', async () => {
  const cluster = await holding({ replicas: 4, steps: '50%:manual' });
  await cluster.update({ steps: '10%:1m,75%:manual' });
  await cluster.run(500);
  assert.deepEqual([cluster.release.step, cluster.release.percent], [1, 75]);
  await cluster.update({ steps: '25%:manual' });
  await cluster.run(100);
  assert.deepEqual([cluster.picture, cluster.release.percent], ['4 app:1, 1 app:2', 25]);
  await cluster.update({ steps: 'none' });
  await cluster.runUntil(() => cluster.release.state === COMPLETED);
  assert.equal(cluster.picture, '4 app:2');
});

test('release: after an update that paused → the spec that still runs is the stable one', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 3 });
  cluster.behave = (task) => (imageOf(task) === 'bad:1' ? 'rejects' : 'healthy');
  await cluster.update({ image: 'bad:1' });
  await cluster.runUntil(() => cluster.web.updateStatus?.state === UpdateStatusUpdateState.PAUSED);
  await cluster.update({ image: 'app:2', steps: '10%:manual' });
  await cluster.run(500);
  assert.deepEqual([cluster.picture, cluster.release.stableRevision], ['3 app:1, 1 app:2', 1]);
});

test('release: no task runs, or none is replaced → an ordinary update', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 0, steps: 'blue-green' });
  await cluster.update({ image: 'app:2', replicas: 2 });
  await cluster.run(500);
  await cluster.update({ replicas: 3, labels: { team: 'a' } });
  await cluster.run(500);
  assert.deepEqual([cluster.picture, cluster.web.release], ['3 app:2', undefined]);
});

test('release: a drained node → each of its tasks moves with its own spec', async () => {
  const cluster = await holding({ replicas: 3, steps: 'blue-green' });
  await cluster.setNode('n1', { availability: NodeSpecAvailability.DRAIN });
  await cluster.run(600);
  assert.equal(cluster.picture, '3 app:1, 3 app:2 (standby)');
  assert.ok(cluster.running(cluster.id).every(({ nodeId }) => nodeId !== 'n1'));
});

test('release: the canary had all traffic and loses its node → the stable task serves meanwhile', async () => {
  const cluster = await holding({ replicas: 1, steps: '100%:manual' });
  assert.equal(cluster.picture, '1 app:1 (standby), 1 app:2');
  await cluster.setNode(first(cluster.active('app:2')).nodeId, { state: NodeStatusState.DOWN });
  await cluster.step();
  assert.equal(cluster.picture, '1 app:1');
  await cluster.run(500);
  assert.equal(cluster.picture, '1 app:1 (standby), 1 app:2');
});

test('release: a node returns → its stable task goes on, but not the canary of an aborted release', async () => {
  const cluster = await holding({ replicas: 1, steps: '50%:manual' });
  const bounce = async ({ id, nodeId }: Task, meanwhile: () => Promise<void>): Promise<void> => {
    cluster.behave = () => 'stuck';
    cluster.silent.add(nodeId);
    await cluster.setNode(nodeId, { state: NodeStatusState.DOWN });
    await cluster.step();
    await meanwhile();
    await cluster.returnNode(nodeId, new Set([id]));
  };
  await bounce(first(cluster.active('app:1')), () => cluster.step());
  assert.equal(cluster.picture, '1 app:1, 1 app:2');
  await bounce(first(cluster.active('app:2')), () => cluster.rollBack());
  assert.equal(cluster.picture, '1 app:1');
});

test('release: a job that the service depends on has not completed → no canary yet', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 1, steps: '50%:manual' });
  const replicatedJob = ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 });
  await cluster.createService('migrate', { image: 'job:1', spec: { replicatedJob } });
  await cluster.update({ image: 'app:2', labels: { 'shoal.depends-on': 'migrate:completed' } });
  await cluster.run(500);
  assert.equal(cluster.release.message, 'waiting for service migrate to complete');
  assert.deepEqual(cluster.active('app:2'), []);
  cluster.behave = ({ serviceId }) => (serviceId === 'migrate' ? 'completes' : 'healthy');
  await cluster.run(600);
  assert.equal(cluster.picture, '1 app:1, 1 app:2');
});

test('release: a secret that only the stable spec uses → in use until the release ends', async () => {
  const cluster = await ReleaseCluster.empty();
  const { control } = cluster;
  const annotations = Annotations.create({ name: 'key' });
  const spec = SecretSpec.create({ annotations, data: Uint8Array.of(1) });
  const { secret } = await control.createSecret(CreateSecretRequest.create({ spec }), context);
  const secretId = secret?.id ?? '';
  const file = FileTarget.create({ name: 'key', uid: '0', gid: '0' });
  const secrets = [SecretReference.create({ secretId, secretName: 'key', file })];
  await cluster.create({ replicas: 1, steps: '50%:manual', container: { secrets } });
  await cluster.run(500);
  await cluster.update({ container: { secrets: [] } });
  await cluster.update({ labels: { team: 'a' } });
  await cluster.run(500);
  await assert.rejects(control.removeSecret({ secretId }, context), /is in use by .*: web/);
  await cluster.promote();
  await cluster.runUntil(() => cluster.release.state === COMPLETED);
  await control.removeSecret({ secretId }, context);
});

const hostPort = PortConfig.create({
  targetPort: 80,
  publishedPort: 8080,
  publishMode: PortConfigPublishMode.HOST,
});
const mounts = [Mount.create({ type: MountType.VOLUME, source: 'data', target: '/data' })];

test('release: a service that cannot have one → refused with the reason', async () => {
  const cluster = await ReleaseCluster.empty();
  const replicatedJob = ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 1 });
  const cases: readonly [Edit, string][] = [
    [{ spec: { global: GlobalService.create() } }, 'a global service has one task on each node'],
    [{ spec: { replicatedJob } }, 'a job has no traffic to share'],
    [{ spec: { endpoint: EndpointSpec.create({ ports: [hostPort] }) } }, 'port 8080 is published'],
    [{ container: { mounts } }, 'the local volume data'],
    [{ labels: { 'shoal.release.promote': '1' } }, 'a new service has no release to promote'],
  ];
  for (const [edit, reason] of cases) {
    const request = cluster.create({ steps: 'blue-green', ...edit });
    await assert.rejects(request, errorWith('invalid_argument', reason));
  }
});

test('release: the stable tasks leave no room for a canary → the update is refused', async () => {
  const task = { placement: Placement.create({ maxReplicas: 1 }) };
  const full = await ReleaseCluster.start({ replicas: 3, steps: '10%:1m', task });
  await assert.rejects(full.update({ image: 'app:2' }), /runs 4 tasks.* has room for 3/);
  const endpoint = EndpointSpec.create({ ports: [hostPort] });
  const bound = await ReleaseCluster.start({ replicas: 1, spec: { endpoint } });
  const edit = { image: 'app:2', steps: '10%:1m', spec: { endpoint: undefined } };
  await assert.rejects(bound.update(edit), /with the spec that runs now, port 8080/);
});
