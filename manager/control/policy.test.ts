import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { must } from '#lib/assert';
import { allowedIn } from '#model/host-access/policy';
import type { Labels } from '#model/settings/table';
import {
  Annotations,
  ClusterSpec,
  ContainerSpec,
  CreateServiceRequest,
  type ServiceSpec,
  TaskSpec,
  UpdateClusterRequest,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import {
  addCluster,
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from './testing/fixture.ts';

const privileged = { 'shoal.privileged': 'true' };
const denied = errorWith('permission_denied', 'does not allow privileged');

function web(labels: Labels, image = 'nginx'): ServiceSpec {
  const container = ContainerSpec.create({ image, labels });
  return serviceSpec('web', { task: TaskSpec.create({ container }) });
}

async function setLabels({ store, control }: Fixture, labels: Labels): Promise<void> {
  const { id, meta, spec: before } = await addCluster(store);
  const annotations = Annotations.create({ name: 'default', labels });
  const spec = ClusterSpec.create({ ...before, annotations });
  const request = { clusterId: id, clusterVersion: meta?.version, spec };
  await control.updateCluster(UpdateClusterRequest.create(request), context);
}

function allow(fixture: Fixture, list: string): Promise<void> {
  return setLabels(fixture, { 'shoal.allow': list });
}

async function create({ control }: Fixture, spec: ServiceSpec): Promise<void> {
  await control.createService(CreateServiceRequest.create({ spec }), context);
}

async function update(fixture: Fixture, change: Partial<UpdateServiceRequest>): Promise<void> {
  const { id, meta } = must(fixture.store.view.service.all()[0], 'the service exists');
  const request = { serviceId: id, serviceVersion: meta?.version, ...change };
  await fixture.control.updateService(UpdateServiceRequest.create(request), context);
}

describe('control: policy', () => {
  test('not allowed → refused, with a command that keeps the other permissions', async () => {
    const fixture = createFixture();
    await assert.rejects(create(fixture, web(privileged)), denied);
    await allow(fixture, 'devices');
    await create(fixture, web({ 'shoal.gpus': 'all' }));
    await assert.rejects(update(fixture, { spec: web(privileged) }), /--allow privileged,devices`/);
  });

  test('withdrawn → scaling and giving it up work; new containers and rollback do not', async () => {
    const fixture = createFixture();
    await allow(fixture, 'privileged');
    await create(fixture, web(privileged));
    await allow(fixture, '');
    await update(fixture, {
      spec: { ...web(privileged, 'nginx:latest'), replicated: { replicas: 0 } },
    });
    await assert.rejects(update(fixture, { spec: web(privileged, 'other') }), denied);
    await update(fixture, { spec: web({}) });
    const rollback = UpdateServiceRequestRollback.PREVIOUS;
    await assert.rejects(update(fixture, { rollback }), denied);
    await allow(fixture, 'privileged');
    await update(fixture, { rollback });
  });

  test('update of the swarm without the label, or with a wrong one → the policy stays', async () => {
    const fixture = createFixture();
    await allow(fixture, 'devices');
    await setLabels(fixture, {});
    await assert.rejects(allow(fixture, 'root'), errorWith('invalid_argument', '"root"'));
    assert.deepEqual(allowedIn(fixture.store.view), ['devices']);
  });
});
