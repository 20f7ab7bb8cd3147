import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { must } from '#lib/assert';
import {
  Annotations,
  ClusterSpec,
  ContainerSpec,
  CreateServiceRequest,
  NodeRole,
  NodeSpec,
  type ServiceSpec,
  TaskSpec,
  UpdateClusterRequest,
  UpdateNodeRequest,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { allowedIn } from '#proto/model/host-access/policy';
import type { Labels } from '#proto/model/settings/table';
import {
  addCluster,
  addNode,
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

  test('an older manager → nothing more is allowed, but permissions can be withdrawn', async () => {
    const fixture = createFixture();
    await allow(fixture, 'devices');
    await addNode(fixture, 'old', NodeRole.MANAGER);
    await assert.rejects(allow(fixture, 'privileged'), /upgrade or demote host-old$/);
    await allow(fixture, '');
  });

  test('an older worker → not promoted while host access is allowed or used', async () => {
    const fixture = createFixture();
    const node = await addNode(fixture, 'old');
    const spec = NodeSpec.create({ ...node.spec, desiredRole: NodeRole.MANAGER });
    const request = UpdateNodeRequest.create({
      nodeId: 'old',
      nodeVersion: node.meta?.version,
      spec,
    });
    const promote = async (): Promise<unknown> => fixture.control.updateNode(request, context);
    await allow(fixture, 'privileged');
    await assert.rejects(promote, /upgrade it first/);
    await create(fixture, web(privileged));
    await allow(fixture, '');
    await assert.rejects(promote, /upgrade it first/);
    await update(fixture, { spec: web({}) });
    await promote();
  });
});
