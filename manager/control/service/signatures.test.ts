import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { adviceOf } from '#manager/health/problems/advice';
import { admittedImages } from '#model/images/signatures';
import {
  ContainerSpec,
  CreateServiceRequest,
  type Service,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  UpdateClusterRequest,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { addCluster, addNode, context, createFixture, serviceSpec } from '../testing/fixture.ts';
import { unusedAdmittedMax } from './signatures.ts';

const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const key = pair.publicKey.export({ format: 'der', type: 'spki' }).toString('base64');
const digestOf = (tag: string): string => `sha256:${tag.padStart(64, '0')}`;

function specOf(image: string, init: Partial<ServiceSpec> = {}): ServiceSpec {
  const task = TaskSpec.create({ container: ContainerSpec.create({ image }) });
  return serviceSpec('web', { task, ...init });
}

/** All tags but `bad` are signed. */
class World {
  isAway = false;
  readonly fixture = createFixture({
    verifier: {
      verify: async ({ repository, tag = '', digest = digestOf(tag) }) => {
        if (this.isAway) throw new ShoalError('failed_precondition', 'away');
        if (tag === 'bad') throw new ShoalError('permission_denied', 'unsigned');
        return { repository, tag, digest, key, imageIds: [] };
      },
    },
  });

  get web(): Service {
    return must(this.fixture.store.view.service.all()[0], 'it was created');
  }

  get image(): string | undefined {
    return this.web.spec?.task?.container?.image;
  }

  async require(text = `r.test=${key}`): Promise<void> {
    const { id, meta, spec } = await addCluster(this.fixture.store);
    const labels = { 'shoal.require-signature': text };
    const next = spec?.annotations && { ...spec, annotations: { ...spec.annotations, labels } };
    const request = { clusterId: id, clusterVersion: meta?.version, spec: next };
    await this.fixture.control.updateCluster(UpdateClusterRequest.create(request), context);
  }

  async create(image: string): Promise<void> {
    const request = CreateServiceRequest.create({ spec: specOf(image) });
    await this.fixture.control.createService(request, context);
  }

  async update(request: Partial<UpdateServiceRequest>): Promise<void> {
    const target = { serviceId: this.web.id, serviceVersion: this.web.meta?.version };
    const query = UpdateServiceRequest.create({ ...target, ...request });
    await this.fixture.control.updateService(query, context);
  }
}

test('signatures: a service from before the rule → named; scales, but gets no new tasks', async () => {
  const world = new World();
  await world.create('r.test/web:bad');
  await world.require();
  const checked = await world.fixture.control.checkSignatures({ serviceId: world.web.id }, context);
  assert.match(checked.warnings.join(), /web keeps its running tasks.*unsigned/);
  await world.update({ spec: specOf('r.test/web:bad', { replicated: { replicas: 0 } }) });
  const { spec } = world.web;
  const task = spec?.task && { ...spec.task, forceUpdate: 1 };
  await assert.rejects(world.update({ spec: serviceSpec('web', { task }) }), /unsigned/);
  await world.update({ spec: specOf('r.test/web:1') });
  await assert.rejects(
    world.update({ rollback: UpdateServiceRequestRollback.PREVIOUS }),
    /unsigned/,
  );
  await assert.rejects(world.update({ spec: specOf(digestOf('1')) }), /use its name/);
  assert.equal(world.image, `r.test/web:1@${digestOf('1')}`);
});

test('signatures: an unverified image → advice, while there is a rule', async () => {
  const world = new World();
  const { store } = world.fixture;
  const advised = (): string[] =>
    adviceOf(store.view, 0, []).flatMap(({ kind }) => (/sign/.test(kind) ? kind : []));
  await world.create('r.test/web:bad');
  assert.deepEqual(advised(), []);
  await world.require();
  assert.deepEqual(advised(), ['not-signed']);
  await world.update({ spec: specOf('r.test/web:1') });
  assert.deepEqual(advised(), []);
});

test('signatures: registry away → the bare tag and a rollback keep admitted digests', async () => {
  const world = new World();
  await world.require();
  await world.create('r.test/web:1');
  await world.update({ spec: specOf('r.test/web:2') });
  world.isAway = true;
  await world.update({ rollback: UpdateServiceRequestRollback.PREVIOUS });
  await world.update({ spec: specOf('r.test/web:1') });
  await assert.rejects(world.update({ spec: specOf('r.test/web:3') }), /away/);
  assert.equal(world.image, `r.test/web:1@${digestOf('1')}`);
});

test('signatures: a task runs on a Docker Engine → its service is not updated', async () => {
  const world = new World();
  const { store } = world.fixture;
  await addNode(world.fixture, 'w1');
  await world.require();
  await world.create('r.test/web:1');
  const task = { id: 't', serviceId: world.web.id, nodeId: 'w1', desiredState: TaskState.RUNNING };
  await store.update((tx) => tx.create('task', Task.create(task)));
  await assert.rejects(
    world.update({ spec: specOf('r.test/web:2') }),
    /host-w1 is a Docker Engine/,
  );
});

test('signatures: a private key in the label → refused, and not quoted', async () => {
  const secret = pair.privateKey.export({ format: 'der', type: 'pkcs8' }).toString('base64');
  for (const text of [secret, `r.test=${secret}`]) {
    const isQuiet = ({ message }: Error): boolean =>
      /an entry/.test(message) && !message.toLowerCase().includes(secret.slice(0, 8).toLowerCase());
    await assert.rejects(new World().require(text), isQuiet);
  }
});

test('signatures: many digests → the oldest unused ones are forgotten', async () => {
  const world = new World();
  const { store } = world.fixture;
  await world.require();
  await world.create('r.test/web:1');
  for (let count = 0; count <= unusedAdmittedMax; count++) {
    const one = { repository: 'r', digest: `${count}`, key, tag: '', imageIds: [] };
    await store.update((tx) => admittedImages.put(tx, one.digest, one));
  }
  await world.update({ spec: specOf('r.test/web:2') });
  const digests = admittedImages.all(store.view).map(({ digest }) => digest);
  assert.deepEqual(
    [digestOf('1'), '0', '1'].filter((one) => digests.includes(one)),
    [digestOf('1'), '1'],
  );
});
