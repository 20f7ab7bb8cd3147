/** The client, the routes and the control API of a takeover together. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { addCluster, context, createFixture } from '#manager/control/testing/fixture';
import { firstState } from '#manager/sources/takeover/first-state';
import { readFormerNodes } from '#manager/tasks/scheduler/former-nodes';
import { vniOf, vniOption } from '#model/network/network';
import {
  Annotations,
  Cluster,
  ContainerSpec,
  CreateSecretRequest,
  Driver,
  Endpoint,
  EndpointSpec,
  FileTarget,
  IPAMConfig,
  IPAMOptions,
  JobStatus,
  Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  type Node,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  PortConfig,
  RootRotation,
  Secret,
  SecretReference,
  SecretSpec,
  Service,
  ServiceSpec,
  StoreSnapshot,
  Takeover,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { shoal as cli } from '#services/cli/testing/shoal';
import { Harness } from '#services/daemon/api/testing/harness';
import { clusterId, makeNode, workerId } from '#services/daemon/api/testing/objects';
import { Client } from '#services/shared/client/client';
import { Observer } from '#services/workflows/deploy/wait/observe';
import { Watch } from '#services/workflows/deploy/wait/watch';
import type { GroupPhase, GroupRecord } from './record.ts';
import { ShoalTakeover } from './shoal.ts';

const named = (name: string, labels = {}): Annotations => Annotations.create({ name, labels });

function secret(id: string, name = id, labels = {}): Secret {
  const spec = SecretSpec.create({
    annotations: named(name, labels),
    data: new TextEncoder().encode(`${id}!`),
  });
  return Secret.create({ id, spec });
}

function network(id: string, subnet: string, { vni = 9000, isChosen = false, name = id } = {}) {
  const ipam = IPAMOptions.create({ configs: [IPAMConfig.create({ subnet })] });
  const spec = NetworkSpec.create({ annotations: named(name), ipam: isChosen ? ipam : undefined });
  const driverState = Driver.create({ name: 'overlay', options: { [vniOption]: String(vni) } });
  return Network.create({ id, spec, ipam, driverState });
}

interface Parts {
  readonly image?: string;
  readonly secret?: Secret;
  readonly network?: string;
  readonly port?: number;
}

function service(id: string, { image = 'app:1', secret, network, port }: Parts = {}): Service {
  const file = FileTarget.create({ name: 'key', uid: '0', gid: '0', mode: 0o400 });
  const secretName = secret?.spec?.annotations?.name ?? '';
  const secrets = secret ? [SecretReference.create({ secretId: secret.id, secretName, file })] : [];
  const networks = network ? [NetworkAttachmentConfig.create({ target: network })] : [];
  const ports = port ? [PortConfig.create({ targetPort: 80, publishedPort: port })] : [];
  const spec = ServiceSpec.create({
    annotations: named(id),
    replicated: { replicas: 1 },
    task: TaskSpec.create({ container: ContainerSpec.create({ image, secrets }), networks }),
    endpoint: EndpointSpec.create({ ports }),
  });
  const virtualIps = network ? [{ networkId: network, addr: '10.0.5.7/24' }] : [];
  return Service.create({
    id,
    spec,
    endpoint: Endpoint.create({ spec: spec.endpoint, ports, virtualIps }),
  });
}

function record(ids: readonly string[], phase: GroupPhase, specs = {}): GroupRecord {
  const services = ids.map((id) => ({ id, name: id }));
  const group = { name: 'app', services, containers: [], networks: [], volumes: [], ports: [] };
  const baseline = { running: {}, finished: [], nodeIds: [], containerPorts: {}, closedPorts: [] };
  const places = { homes: {}, formerNodes: {}, ties: {} };
  return { group: { ...group, images: [] }, phase, specs, containers: {}, ...places, baseline };
}

async function start(t: TestContext) {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const shoal = new ShoalTakeover(new Client(`unix://${harness.socketPath}`));
  const { store } = harness.backend;
  await shoal.saveTakeover({ phase: 'moving', nodeId: 'm1' }, 0);
  const state = (objects: Partial<StoreSnapshot>): StoreSnapshot =>
    StoreSnapshot.create({ clusters: [Cluster.create({ id: clusterId })], version: 5, ...objects });
  const enter = async (ids: readonly string[], phase: GroupPhase): Promise<number> => {
    const version = (await shoal.read()).groups[0]?.version ?? 0;
    return (await shoal.saveGroup(record(ids, phase), version)).version;
  };
  return {
    ...{ harness, shoal, store, state, enter },
    sync: (objects: Partial<StoreSnapshot>) => shoal.sync(state(objects)),
    run: (line: string) => cli(line.split(' '), { socket: harness.socketPath }),
    imageOf: (id: string) => store.view.service.get(id)?.spec?.task?.container?.image,
  };
}

const key = secret('key');
const front = network('front', '10.0.5.0/24');
const web = service('web', { secret: key, network: 'front', port: 8080 });
const app = { secrets: [key], networks: [front], services: [web] };

test('first import: → all services are held, and the record has a version', () => {
  const store = firstState(StoreSnapshot.create(app), { phase: 'moving', nodeId: 'm1' });
  assert.deepEqual(
    store.services.map(({ runsInDocker }) => runsInDocker),
    [true],
  );
  assert.equal(store.resources.find(({ id }) => id === 'shoal.takeover')?.meta?.version?.index, 1);
});

test('held service: users look at it → it runs in Docker; they change it → what to do', async (t) => {
  const { sync, run } = await start(t);
  assert.deepEqual(await sync(app), []);
  assert.match((await run('service ls')).out, /web +replicated +in Docker/);
  assert.match((await run('service ps web')).err, /web: still runs in Docker/);
  assert.match((await run('service explain web')).out, /^web: still runs in Docker\n/);
  const changes = ['service scale web=2', 'service rm web', 'service rebalance web'];
  for (const line of [...changes, 'secret rm key', 'network rm front']) {
    const { code, err } = await run(line);
    assert.equal(code, 1, line);
    assert.match(err, /still runs in Docker: (change|remove) .*there, or move its group/, line);
  }
  const other = await run('service create -d --no-resolve-image --name b -p 8080:80 app');
  assert.match(other.err, /port '8080' is already in use by service 'web'/);
});

test('records: each phase → holds or releases; an old version → refused', async (t) => {
  const { shoal, sync, enter } = await start(t);
  await assert.rejects(enter(['web'], 'leaving-docker'), /does not hold service web/);
  await sync(app);
  const first = await enter(['web'], 'leaving-docker');
  assert.ok((await enter(['web'], 'leaving-docker')) > first);
  await assert.rejects(
    shoal.saveGroup(record(['web'], 'shoal'), first),
    /another takeover command/,
  );
  await assert.rejects(shoal.saveGroup(record(['web'], 'shoal'), 0), /another takeover command/);
  const { takeover, held } = await shoal.read();
  const finish = () =>
    shoal.saveTakeover({ phase: 'finished', nodeId: 'm1' }, takeover?.version ?? 0);
  assert.deepEqual(held, ['web']);
  await assert.rejects(finish(), /cannot finish while services run in Docker \(web\)/);
  const released = await enter(['web'], 'entering-shoal');
  assert.deepEqual((await shoal.read()).held, []);
  await assert.rejects(shoal.removeGroup('app', released), /group app runs in Shoal/);
  await assert.rejects(enter(['web'], 'entering-docker'), /cannot return to Docker/);
  await assert.rejects(enter([], 'shoal'), /cannot return to Docker/);
  await shoal.removeGroup('app', await enter(['web'], 'leaving-shoal'));
  assert.deepEqual(await shoal.read(), { takeover, groups: [], held: ['web'] });
  await enter(['web'], 'shoal');
  await finish();
  await assert.rejects(sync(app), /has finished/);
  await assert.rejects(enter(['web'], 'leaving-shoal'), /has finished/);
});

test('records: a thousand services, specs beyond a log entry → saved whole, and once', async (t) => {
  const { shoal, sync, store } = await start(t);
  const ids = Array.from({ length: 1_000 }, (_, index) => `s${index}`);
  await sync({ services: ids.map((id) => service(id)) });
  const noise = Buffer.from(seededRandom(1).bytes(1_700_000)).toString('base64');
  const value = record(ids, 'leaving-docker', { s1: noise });
  const { version } = await shoal.saveGroup(value, 0);
  const pieces = store.view.resource.where('kind', 'shoal.takeover-details');
  const saved = await shoal.saveGroup({ ...value, phase: 'shoal' }, version);
  assert.deepEqual(store.view.resource.where('kind', 'shoal.takeover-details'), pieces);
  const { groups, held } = await shoal.read();
  assert.deepEqual([groups, held], [[saved], []]);
});

test('sync: Docker changes and removes objects → Shoal follows, and then writes nothing', async (t) => {
  const { sync, store, imageOf } = await start(t);
  await sync(app);
  assert.deepEqual(store.view.service.get('web')?.endpoint, web.endpoint);
  assert.equal(vniOf(must(store.view.network.get('front'), 'it exists')), 9000);
  // Both are made again under their names.
  const next = secret('key2', 'key');
  const changed = {
    secrets: [next],
    networks: [network('front2', '10.0.5.0/24', { name: 'front' })],
    services: [service('web', { image: 'app:2', secret: next, network: 'front2' })],
  };
  assert.deepEqual(await sync(changed), []);
  assert.equal(imageOf('web'), 'app:2');
  const third = secret('key3', 'key');
  const last = { ...changed, secrets: [third], services: [service('web', { secret: third })] };
  assert.deepEqual(await sync(last), []);
  await sync(last);
  assert.deepEqual(
    store.view.secret.all().map(({ spec }) => spec),
    [third.spec],
  );
  let changes = 0;
  store.watch((commit) => {
    changes += commit.changes.length;
  });
  await sync(last);
  assert.equal(changes, 0);
  await sync({});
  assert.deepEqual(
    [store.view.service.size, store.view.secret.size, store.view.network.size],
    [0, 0, 0],
  );
  await assert.rejects(sync({ ...app, version: 4 }), /a newer state of Docker/);
});

test('sync: users have removed a moved stack in Shoal → it returns only after an undo', async (t) => {
  const { shoal, sync, state, store, enter, run, imageOf } = await start(t);
  await sync(app);
  await enter(['web'], 'leaving-docker');
  await sync({ ...app, services: [service('web', { image: 'parked' })] });
  assert.equal(imageOf('web'), 'app:1');
  await enter(['web'], 'shoal');
  for (const line of ['service rm web', 'secret rm key', 'network rm front']) await run(line);
  await sync(app);
  const sizes = () => [store.view.service.size, store.view.secret.size, store.view.network.size];
  assert.deepEqual(sizes(), [0, 0, 0]);
  assert.deepEqual(await shoal.compare(state(app)), [
    { subject: 'network front', problem: 'it was removed in Shoal' },
    { subject: 'secret key', problem: 'it was removed in Shoal' },
  ]);
  await shoal.removeGroup('app', await enter(['web'], 'leaving-shoal'));
  assert.deepEqual(await sync(app), []);
  assert.deepEqual(sizes(), [1, 1, 1]);
  const forged = Secret.create({ ...secret('other', 'key'), id: 'key' });
  assert.deepEqual(await shoal.compare(state({ ...app, secrets: [forged] })), [
    { subject: 'network front', problem: '' },
    { subject: 'secret key', problem: "it differs from Docker's in: data" },
  ]);
});

test('sync: a secret got new data in Shoal → both stay, and the group can move again', async (t) => {
  const { harness, shoal, sync, state, store } = await start(t);
  await sync(app);
  const spec = secret('newer', 'key').spec;
  await harness.backend.control.createSecret(CreateSecretRequest.create({ spec, replace: true }));
  assert.deepEqual(await sync(app), []);
  assert.equal(store.view.secret.get('key')?.spec?.annotations?.name, 'key.v1');
  const compared = await shoal.compare(state({ secrets: [key] }));
  assert.deepEqual(compared, [{ subject: 'secret key', problem: '' }]);
});

test('sync: Shoal has given out a subnet, a VNI or a port → renumbered, or only that group is refused', async (t) => {
  const { shoal, sync, state, store, enter, run } = await start(t);
  await run(`network create -d overlay --subnet 10.0.5.0/24 -o ${vniOption}=9000 own`);
  await run('service create -d --no-resolve-image --name own -p 8080:80 app');
  const chosen = network('chosen', '10.0.5.0/25', { isChosen: true });
  const services = [web, service('a', { network: 'chosen' }), service('b', { network: 'front' })];
  const problems = await sync({ ...app, networks: [front, chosen], services });
  assert.deepEqual(
    problems.map(({ subject }) => subject),
    ['network chosen', 'service web', 'service a'],
  );
  const renumbered = must(store.view.network.get('front'), 'it exists');
  assert.deepEqual([vniOf(renumbered), renumbered.ipam?.configs[0]?.subnet], [9001, '10.0.0.0/24']);
  assert.deepEqual(store.view.service.get('b')?.endpoint?.virtualIps, []);
  assert.equal((await shoal.compare(state({ networks: [front] })))[0]?.problem, '');
  await assert.rejects(enter(['web'], 'leaving-docker'), /own publishes its port 8080 in Shoal/);
  await assert.rejects(enter(['a'], 'leaving-docker'), /overlaps 10.0.5.0\/24 of network own/);
  await run('service rm own');
  await sync({ ...app, networks: [front, chosen], services });
  await enter(['web', 'b'], 'leaving-docker');
});

test('sync: Docker chooses the number of a port → Shoal has the same', async (t) => {
  const { sync, store } = await start(t);
  const port = PortConfig.create({ targetPort: 80 });
  const asked = EndpointSpec.create({ ports: [port] });
  const spec = ServiceSpec.create({ ...service('web').spec, endpoint: asked });
  await sync({ services: [Service.create({ id: 'web', spec })] });
  const endpoint = Endpoint.create({ spec: asked, ports: [{ ...port, publishedPort: 30_004 }] });
  await sync({ services: [Service.create({ id: 'web', spec, endpoint })] });
  assert.deepEqual(store.view.service.get('web')?.endpoint, endpoint);
});

test('waiting: the group returns to Docker meanwhile → no success, and the reason', async (t) => {
  const { harness, sync } = await start(t);
  await sync(app);
  const observer = new Observer(new Client(`unix://${harness.socketPath}`));
  const { kind, problem } = new Watch({}, false).judge(await observer.observe('web'), 0);
  assert.deepEqual([kind, problem?.what], ['failed', 'the service still runs in Docker']);
});

test('sync: a node changes in both systems → both changes stay; a node comes and goes → Shoal follows', async (t) => {
  const { sync, store, run } = await start(t);
  const worker = makeNode(workerId, 'w1', NodeRole.WORKER);
  const labelled = (labels: object): Node => ({
    ...worker,
    spec: NodeSpec.create({ ...worker.spec, annotations: named('', labels) }),
  });
  await sync({ nodes: [labelled({ zone: 'a', old: '1' })] });
  await run('node update --label-add own=1 --availability drain w1');
  await sync({ nodes: [labelled({ zone: 'b' }), makeNode('new', 'w2', NodeRole.WORKER)] });
  const { annotations, availability } = store.view.node.get(workerId)?.spec ?? {};
  assert.deepEqual(
    [annotations?.labels, availability],
    [{ zone: 'b', own: '1' }, NodeSpecAvailability.DRAIN],
  );
  assert.match((await run('node ls')).out, /w2 +Down/);
  await sync({});
  assert.equal(store.view.node.get('new'), undefined);
  assert.ok(store.view.node.get(workerId), 'its shoald is connected');
});

test('sync: a job has completed in Docker → its task is stored with the run', async (t) => {
  const { sync, store } = await start(t);
  const { spec } = service('job');
  const jobIteration = { index: 3 };
  const job = Service.create({
    id: 'job',
    spec: ServiceSpec.create({ ...spec, replicated: undefined, globalJob: {} }),
    jobStatus: JobStatus.create({ jobIteration }),
  });
  const task = (id: string, state: TaskState): Task =>
    Task.create({ id, serviceId: 'job', jobIteration, status: TaskStatus.create({ state }) });
  const tasks = [task('done', TaskState.COMPLETE), task('live', TaskState.RUNNING)];
  assert.deepEqual(await sync({ services: [job], tasks }), []);
  assert.deepEqual(
    store.view.task.all().map(({ id }) => id),
    ['done'],
  );
});

test('routes: bad bodies → refused with the reason', async (t) => {
  const { harness, shoal, sync } = await start(t);
  const headers = { 'content-type': 'application/x-protobuf' };
  const garbage = await harness.call('POST', '/shoal/v1/takeover/sync', { raw: 'no', headers });
  assert.deepEqual(
    [garbage.status, garbage.text.includes('not the state of a swarm')],
    [400, true],
  );
  await assert.rejects(sync({ clusters: [Cluster.create({ id: 'x' })] }), /swarm x is not the one/);
  await assert.rejects(sync({ secrets: [key, key] }), /two objects have the same id/);
  const problems = await sync({
    services: [Service.create({ id: 'a' })],
    networks: [Network.create({ id: 'b' })],
  });
  assert.equal(problems.length, 2);
  await assert.rejects(shoal.saveGroup(record([], 'away' as GroupPhase), 0), /the phase must be/);
  await assert.rejects(shoal.saveGroup(record([], 'shoal', { a: 1 }), 0), /specs\.a/);
});

test('root rotation: during a takeover → refused; after it → allowed', async () => {
  const { control, store } = createFixture({
    updateRootCa: (rootCa) => ({ ...rootCa, rootRotation: RootRotation.create() }),
  });
  const { id, meta, spec } = await addCluster(store);
  const request = UpdateClusterRequest.create({
    clusterId: id,
    clusterVersion: meta?.version,
    spec,
  });
  const save = (phase: string, version: number) =>
    control.saveTakeover({ takeover: Takeover.create({ phase, version }) }, context);
  const { version } = await save('moving', 0);
  await assert.rejects(control.updateCluster(request, context), /shoal takeover finish/);
  await save('finished', version);
  await control.updateCluster(request, context);
});

test('former nodes: preferred while the group enters Shoal, until the replica has had a task', async (t) => {
  const { shoal, sync, store } = await start(t);
  await sync(app);
  const save = async (phase: GroupPhase, slot = '2'): Promise<unknown> => {
    const value = { ...record(['web'], phase), formerNodes: { web: { [slot]: 'n2', 3: 'n3' } } };
    return shoal.saveGroup(value, (await shoal.read()).groups[0]?.version ?? 0);
  };
  const preferred = (): unknown[] =>
    [1, 2, 3].map((slot) => readFormerNodes(store.view)(Task.create({ serviceId: 'web', slot })));
  await assert.rejects(save('entering-shoal', 'x'), /a slot and the id of a node/);
  await save('entering-shoal');
  assert.deepEqual(preferred(), [undefined, 'n2', 'n3']);
  await store.update((tx) => {
    const add = (id: string, slot: number, desiredState: TaskState): unknown =>
      tx.create('task', Task.create({ id, serviceId: 'web', nodeId: 'n1', slot, desiredState }));
    add('failed', 2, TaskState.SHUTDOWN);
    add('earlier', 3, TaskState.REMOVE);
  });
  assert.deepEqual(preferred(), [undefined, undefined, 'n3']);
  await save('shoal');
  assert.deepEqual(preferred(), [undefined, undefined, undefined]);
});
