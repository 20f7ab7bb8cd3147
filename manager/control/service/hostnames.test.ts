import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { obstacleFor } from '#model/checks/levels/obstacles';
import { oldestLevel } from '#model/levels/table';
import {
  ContainerSpec,
  CreateServiceRequest,
  Mount,
  MountType,
  Node,
  NodeDescription,
  NodeRole,
  type Service,
  TaskSpec,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import { context, createFixture, type Fixture, serviceSpec } from '../testing/fixture.ts';

function specOf(image: string) {
  const mounts = [Mount.create({ type: MountType.VOLUME, source: 'queue', target: '/data' })];
  const container = ContainerSpec.create({ image, mounts });
  return serviceSpec('queue', { task: TaskSpec.create({ container }) });
}

async function create({ control }: Fixture): Promise<Service> {
  const request = CreateServiceRequest.create({ spec: specOf('queue:1') });
  return must((await control.createService(request, context)).service, 'it is returned');
}

async function update({ control }: Fixture, { id, meta }: Service): Promise<Service | undefined> {
  const fields = { serviceId: id, serviceVersion: meta?.version, spec: specOf('queue:2') };
  return (await control.updateService(UpdateServiceRequest.create(fields), context)).service;
}

test('hostnames: a new service → keeps them through updates, and keeps older managers out', async () => {
  const fixture = await createFixture();
  assert.equal((await update(fixture, await create(fixture)))?.hostnameSeed, 'queue');
  const why = obstacleFor(fixture.store.view, (feature) => feature === 'keptHostnames');
  assert.match(why ?? '', /keep their hostnames/);
});

test('hostnames: created beside an older manager → as before, also after its upgrade and an update', async () => {
  const fixture = await createFixture();
  const description = NodeDescription.create({ level: oldestLevel });
  const older = Node.create({ id: 'older', role: NodeRole.MANAGER, description });
  await fixture.store.update((tx) => tx.create('node', older));
  const service = await create(fixture);
  await fixture.store.update((tx) => tx.remove('node', older.id));
  assert.equal((await update(fixture, service))?.hostnameSeed, '');
});
