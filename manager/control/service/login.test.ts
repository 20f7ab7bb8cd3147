import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { loginOf } from '#model/images/login';
import {
  ContainerSpec,
  CreateServiceRequest,
  type Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { context, createFixture, serviceSpec } from '../testing/fixture.ts';

function specOf(image: string, registryAuth: string): ServiceSpec {
  const container = ContainerSpec.create({ image, pullOptions: { registryAuth } });
  return serviceSpec('web', { task: TaskSpec.create({ container }) });
}

class World {
  readonly fixture = createFixture();

  get web(): Service {
    return must(this.fixture.store.view.service.all()[0], 'it was created');
  }

  /** Of the current and the previous spec. */
  get logins(): readonly string[] {
    return [this.web.spec, this.web.previousSpec].map((spec) => loginOf(spec?.task).registryAuth);
  }

  async create(spec: ServiceSpec): Promise<this> {
    await this.fixture.control.createService(CreateServiceRequest.create({ spec }), context);
    return this;
  }

  async update(request: Partial<UpdateServiceRequest>): Promise<void> {
    const target = { serviceId: this.web.id, serviceVersion: this.web.meta?.version };
    const query = UpdateServiceRequest.create({ ...target, ...request });
    await this.fixture.control.updateService(query, context);
  }

  async renew(registryAuth: string, image = 'r.test/web'): Promise<boolean> {
    const request = { serviceId: this.web.id, image, registryAuth };
    return (await this.fixture.control.renewServiceLogin(request, context)).isChanged;
  }
}

test('login: renewed during a paused update → in both specs, and nothing else changes', async () => {
  const world = await new World().create(specOf('r.test/web:1', 'old'));
  const { store } = world.fixture;
  await world.update({ spec: specOf('r.test/web:2', '') });
  const updateStatus = UpdateStatus.create({ state: UpdateStatusUpdateState.PAUSED });
  await store.update((tx) => tx.update('service', { ...world.web, updateStatus }));
  const rest = (): unknown => {
    const { spec: _spec, previousSpec: _previous, meta: _meta, ...others } = world.web;
    return [others, store.view.resource.all()];
  };
  const before = rest();
  assert.equal(await world.renew('new'), true);
  assert.deepEqual([world.logins, rest()], [['new', 'new'], before]);
  const { version } = store;
  assert.deepEqual([await world.renew('new'), store.version], [false, version]);
  await assert.rejects(world.renew('other', 'x.test/web'), /the login is for x\.test\/web/);
});

test('login: sent with an update → a rollback keeps it, but only for the same repository', async () => {
  const world = await new World().create(specOf('r.test/web:1', 'old'));
  await world.update({ spec: specOf('r.test/web:2', 'new') });
  await world.update({ rollback: UpdateServiceRequestRollback.PREVIOUS });
  assert.deepEqual(world.logins, ['new', 'new']);
  await world.update({ spec: specOf('x.test/web:1', 'other') });
  assert.deepEqual(world.logins, ['other', 'new']);
});

test('login: renewed → written to the tasks whose nodes are getting the image', async () => {
  const world = await new World().create(specOf('r.test/web:1', 'old'));
  const { store } = world.fixture;
  const states = [TaskState.ASSIGNED, TaskState.PREPARING, TaskState.RUNNING];
  const { id: serviceId, spec } = world.web;
  await store.update((tx) => {
    for (const state of states) {
      const status = TaskStatus.create({ state });
      tx.create('task', Task.create({ id: `t${state}`, serviceId, spec: spec?.task, status }));
    }
  });
  await world.renew('new');
  const logins = states.map((state) => loginOf(store.view.task.get(`t${state}`)?.spec));
  assert.deepEqual(
    logins.map(({ registryAuth }) => registryAuth),
    ['new', 'new', 'old'],
  );
});
