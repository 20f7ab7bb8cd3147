import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import {
  Annotations,
  Config,
  ConfigReference,
  ConfigSpec,
  ContainerSpec,
  CreateServiceRequest,
  FileTarget,
  Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  type Service,
  type ServiceSpec,
  TaskSpec,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import {
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

const taskMemoryBytes = 10 * 2 ** 20;
const noRoom = errorWith('failed_precondition', "of the managers' memory, and there is room for");

function specOf(name: string, replicas: number, env: readonly string[] = []): ServiceSpec {
  const task = TaskSpec.create({ container: ContainerSpec.create({ image: 'web', env }) });
  return serviceSpec(name, { task, replicated: { replicas } });
}

async function create({ control }: Fixture, spec: ServiceSpec): Promise<Service> {
  const { service } = await control.createService(CreateServiceRequest.create({ spec }), context);
  return must(service, 'control returns the service');
}

function update({ control }: Fixture, { id, meta }: Service, spec: ServiceSpec): Promise<unknown> {
  const request = { serviceId: id, serviceVersion: meta?.version, spec };
  return control.updateService(UpdateServiceRequest.create(request), context);
}

describe('the capacity of a manager', () => {
  it('many tasks, large ones, or services that add up → refused', async () => {
    const fixture = createFixture({ taskMemoryBytes });
    await assert.rejects(create(fixture, specOf('many', 100_000)), noRoom);
    await assert.rejects(create(fixture, specOf('big', 100, [`A=${'x'.repeat(200_000)}`])), noRoom);
    const first = await create(fixture, specOf('first', 1_000));
    await assert.rejects(create(fixture, specOf('second', 1_000)), noRoom);
    await assert.rejects(update(fixture, first, specOf('first', 2_000)), noRoom);
  });

  it('a stored service over the capacity → can be changed and scaled down, but not up', async () => {
    const roomy = createFixture();
    const stored = await create(roomy, specOf('web', 5_000));
    const small = createFixture({ taskMemoryBytes, store: roomy.store });
    await assert.rejects(update(small, stored, specOf('web', 6_000)), noRoom);
    await update(small, stored, specOf('web', 4_000, ['A=1']));
  });

  it('more secrets and configs than a node should receive at once → refused', async () => {
    const fixture = createFixture();
    const annotations = Annotations.create({ name: 'big' });
    const spec = ConfigSpec.create({ annotations, data: new Uint8Array(1_000_000) });
    await fixture.store.update((tx) => tx.create('config', Config.create({ id: 'c', spec })));
    const configs = Array.from({ length: 9 }, (_, index) => {
      const file = FileTarget.create({ name: `/${index}`, uid: '0', gid: '0' });
      return ConfigReference.create({ configId: 'c', configName: 'big', file });
    });
    const task = TaskSpec.create({ container: ContainerSpec.create({ image: 'web', configs }) });
    const refusal = errorWith('failed_precondition', 'have 9000000 bytes, 8388608 are allowed');
    await assert.rejects(create(fixture, serviceSpec('web', { task })), refusal);
  });

  it('networks so large that no log entry holds a task → refused', async () => {
    const fixture = createFixture();
    const ids = Array.from({ length: 10 }, (_, index) => `n${index}`);
    await fixture.store.update((tx) => {
      for (const id of ids) {
        const annotations = Annotations.create({ name: id, labels: { a: 'x'.repeat(120_000) } });
        tx.create('network', Network.create({ id, spec: NetworkSpec.create({ annotations }) }));
      }
    });
    const networks = ids.map((target) => NetworkAttachmentConfig.create({ target }));
    const refusal = errorWith('failed_precondition', 'bytes of its spec and networks');
    await assert.rejects(create(fixture, { ...specOf('web', 1), networks }), refusal);
  });
});
