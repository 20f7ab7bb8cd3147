import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import { chosenUserns } from '#model/userns/mode';
import type { HostContainer } from '#proto/gen/shoal';
import {
  Annotations,
  ContainerSpec,
  CreateServiceRequest,
  NodeDescription,
  NodeRole,
  NodeRuntime,
  NodeStatusState,
  type Service,
  type ServiceSpec,
  TaskSpec,
  UpdateClusterRequest,
  UpdateServiceRequest,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import {
  addCluster,
  addNode,
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from './testing/fixture.ts';
import { keepingHostUserns } from './userns.ts';

const refused = (message: string): ((error: unknown) => boolean) =>
  errorWith('failed_precondition', message);
const runc = NodeRuntime.create({ name: 'runc', isDefault: true });
const oldCrun = NodeRuntime.create({ name: 'crun', usernsProblem: 'crun is older than 1.28' });
const unfit = { capabilityAdd: ['SYS_NICE'] };

function specOf(name: string, init: Partial<ContainerSpec> = {}): ServiceSpec {
  const container = ContainerSpec.create({ image: 'nginx', ...init });
  return serviceSpec(name, { task: TaskSpec.create({ container }) });
}

/** A manager `m1` and a worker `w1`. */
class Swarm {
  readonly containers: HostContainer[] = [];
  readonly fixture: Fixture = createFixture({
    agentOf: () => ({
      ...{ findImage: () => assert.fail(), findPrograms: () => assert.fail() },
      ...{ measureRoom: () => assert.fail(), tryEncryption: () => assert.fail() },
      checkTaskPorts: () => assert.fail(),
      listHostContainers: async () => ({ containers: this.containers }),
    }),
  });

  static async start(): Promise<Swarm> {
    const swarm = new Swarm();
    await addCluster(swarm.fixture.store);
    await addNode(swarm.fixture, 'm1', NodeRole.MANAGER);
    await addNode(swarm.fixture, 'w1');
    for (const id of ['m1', 'w1']) await swarm.describe(id, {});
    return swarm;
  }

  async describe(id: string, init: Partial<NodeDescription>): Promise<void> {
    const usual = { hostname: id, level: ownLevel, runtimes: [runc, oldCrun] };
    const description = NodeDescription.create({ ...usual, ...init });
    await this.fixture.store.update((tx) =>
      tx.update('node', { ...must(tx.node.get(id), 'the test added it'), description }),
    );
  }

  service(name: string): Service {
    return must(this.fixture.store.view.service.where('name', name)[0], 'the test created it');
  }

  async create(name: string, init?: Partial<ContainerSpec>): Promise<void> {
    const request = CreateServiceRequest.create({ spec: specOf(name, init) });
    await this.fixture.control.createService(request, context);
  }

  async update(name: string, init?: Partial<ContainerSpec>): Promise<void> {
    const { id, meta } = this.service(name);
    const request = { serviceId: id, serviceVersion: meta?.version, spec: specOf(name, init) };
    await this.fixture.control.updateService(UpdateServiceRequest.create(request), context);
  }

  /** Returns the names of the services that keep the node's namespace. */
  async setDefault(mode: string): Promise<readonly (string | undefined)[]> {
    const { store, control } = this.fixture;
    const { id, meta, spec } = await addCluster(store);
    const labels = { 'shoal.default-userns': mode };
    const annotations = Annotations.create({ ...spec?.annotations, labels });
    const request = { clusterVersion: meta?.version, spec: spec && { ...spec, annotations } };
    await control.updateCluster(
      UpdateClusterRequest.create({ clusterId: id, ...request }),
      context,
    );
    const { hostUsernsServiceIds } = await addCluster(store);
    return hostUsernsServiceIds
      .map((one) => store.view.service.get(one)?.spec?.annotations?.name)
      .sort();
  }
}

test('userns: the label with a setting that cannot work → refused', async () => {
  const swarm = await Swarm.start();
  const labels = { 'shoal.userns': 'private' };
  await assert.rejects(swarm.create('a', { labels, ...unfit }), refused('SYS_NICE'));
  await swarm.create('a', { labels });
  await assert.rejects(swarm.update('a', { labels, ...unfit }), refused('shoal.userns=host'));
});

test('userns: the default → each service that would break is named and kept, and only those', async () => {
  const swarm = await Swarm.start();
  for (const name of ['fit', 'files']) await swarm.create(name);
  for (const name of ['spec', 'updating', 'repaired']) await swarm.create(name, unfit);
  await swarm.create('crun', { labels: { 'shoal.runtime': 'crun' } });
  await swarm.create('runc', { labels: { 'shoal.runtime': 'runc' } });
  await swarm.create('sandbox', { labels: { 'shoal.runtime': 'runsc' } });
  for (const name of ['updating', 'repaired']) await swarm.update(name);
  const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.UPDATING });
  const updating = { ...swarm.service('updating'), updateStatus };
  await swarm.fixture.store.update((tx) => tx.update('service', updating));
  swarm.containers.push({ serviceId: swarm.service('files').id, runsAsRoot: true, obstacle: 'x' });
  const { services } = await swarm.fixture.control.getUserns({}, context);
  const named = services.filter(({ obstacle }) => obstacle !== '').map(({ name }) => name);
  assert.deepEqual(named.sort(), ['crun', 'files', 'sandbox', 'spec', 'updating']);
  assert.deepEqual(await swarm.setDefault('private'), named);
  swarm.containers.length = 0;
  assert.deepEqual(await swarm.setDefault('private'), named, 'another update keeps the list');
  assert.deepEqual(await swarm.setDefault('host'), []);
});

test('userns: under the default → an unfit spec needs the label host, unless its service was kept', async () => {
  const swarm = await Swarm.start();
  await swarm.create('kept', unfit);
  await swarm.setDefault('private');
  await assert.rejects(swarm.create('new', unfit), refused('shoal.userns=host'));
  await swarm.create('new', { ...unfit, labels: { 'shoal.userns': 'host' } });
  await swarm.update('kept', { ...unfit, image: 'nginx:2' });
  const ofCopy = (name: string, labels: ContainerSpec['labels']): string => {
    const { view } = swarm.fixture.store;
    return chosenUserns(keepingHostUserns(view, specOf('c', { labels }), swarm.service(name)).task);
  };
  assert.equal(ofCopy('kept', {}), 'host');
  assert.equal(ofCopy('kept', { 'shoal.userns': '' }), 'host');
  assert.equal(ofCopy('kept', { 'shoal.userns': 'private' }), 'private');
  assert.equal(ofCopy('new', {}), '');
});

test('userns: a node is a Docker Engine, unable or down → it is named, and the default stays', async () => {
  const swarm = await Swarm.start();
  await swarm.describe('w1', { level: 0 });
  await assert.rejects(swarm.setDefault('private'), refused('node w1: install shoald'));
  await swarm.describe('w1', { runtimes: [{ ...runc, usernsProblem: 'old kernel' }] });
  await assert.rejects(swarm.setDefault('private'), refused('node w1: old kernel'));
  await swarm.describe('w1', {});
  await addNode(swarm.fixture, 'w2', NodeRole.WORKER, NodeStatusState.DOWN);
  await assert.rejects(swarm.setDefault('private'), refused('node host-w2: it is down'));
  await swarm.create('a', unfit);
});
