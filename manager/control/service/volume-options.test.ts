import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { optionsDigest } from '#model/volumes/report';
import {
  ContainerSpec,
  CreateServiceRequest,
  Mount,
  MountType,
  MountVolumeOptions,
  NodeDescription,
  NodeVolume,
  Placement,
  type ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import { copyCluster } from '../dry-run.ts';
import {
  addNode,
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';
import { volumeReportWaitMs } from './volume-options.ts';

const bound = (device: string): Record<string, string> => ({ type: 'none', o: 'bind', device });

function mounting(
  source: string,
  device: string,
  constraints: readonly string[] = [],
): ServiceSpec {
  const volumeOptions = MountVolumeOptions.create({
    driverConfig: { name: '', options: bound(device) },
  });
  const mounts = [Mount.create({ type: MountType.VOLUME, source, target: '/s', volumeOptions })];
  const container = ContainerSpec.create({ image: 'nginx', mounts });
  return serviceSpec('web', {
    task: TaskSpec.create({ container, placement: Placement.create({ constraints }) }),
  });
}

const create = ({ control }: Fixture, spec: ServiceSpec): Promise<unknown> =>
  control.createService(CreateServiceRequest.create({ spec }), context);

function update({ control, store }: Fixture, spec: ServiceSpec): Promise<unknown> {
  const { id, meta } = must(store.view.service.all()[0], 'the service exists');
  const request = { serviceId: id, serviceVersion: meta?.version, spec };
  return control.updateService(UpdateServiceRequest.create(request), context);
}

function report({ store }: Fixture, ...volumes: Partial<NodeVolume>[]): Promise<void> {
  return store.update((tx) => {
    const node = must(tx.node.get('w1'), 'the node exists');
    const description = NodeDescription.create({
      hostname: 'w1',
      volumes: volumes.map(NodeVolume.create),
    });
    tx.update('node', { ...node, description });
  });
}

const refusal = (name: string): ((error: unknown) => boolean) =>
  errorWith('already_exists', `volume ${name} exists on node w1 with other driver options`);

test('volume options: differ from those of a running task → refused; another name passes', async () => {
  const fixture = createFixture();
  await addNode(fixture, 'w1');
  await report(fixture);
  const spec = mounting('share-{{.Task.Slot}}', '/srv/a');
  await create(fixture, spec);
  const status = TaskStatus.create({ state: TaskState.RUNNING });
  const task = {
    id: 't',
    slot: 2,
    nodeId: 'w1',
    spec: spec.task,
    serviceAnnotations: spec.annotations,
    status,
  };
  await fixture.store.update((tx) => tx.create('task', Task.create(task)));
  await assert.rejects(
    update(fixture, mounting('share-{{.Task.Slot}}', '/srv/b')),
    refusal('share-2'),
  );
  await update(fixture, { ...spec, replicated: { replicas: 3 } });
  await update(fixture, mounting('other', '/srv/b'));
});

test('volume options: differ from a reported volume → refused, unless it is just being removed', async () => {
  const fixture = createFixture();
  await addNode(fixture, 'w1');
  const wanted = mounting('share', '/srv/b');
  const other = { name: 'share', hasOptions: true, optionsDigest: optionsDigest(bound('/srv/a')) };
  for (const volume of [other, { name: 'share' }]) {
    await report(fixture, volume);
    const refused = assert.rejects(create(fixture, wanted), refusal('share'));
    await fixture.clock.advanceAsync(volumeReportWaitMs);
    await refused;
  }
  await create(fixture, mounting('share', '/srv/c', ['node.hostname!=w1']));
  const updated = update(fixture, wanted);
  await report(fixture);
  await fixture.clock.advanceAsync(volumeReportWaitMs);
  await updated;
  await report(fixture, other);
  await update(fixture, mounting('share', '/srv/a'));
});

test('volume options: a dry run begins before the node reports the removal → accepted', async () => {
  const fixture = createFixture();
  await addNode(fixture, 'w1');
  await report(fixture, { name: 'share' });
  const { control } = copyCluster({ ...fixture.deps, store: fixture.store }, 'm1', () => {});
  const spec = mounting('share', '/srv/b');
  const created = control.createService(CreateServiceRequest.create({ spec }));
  await report(fixture);
  await fixture.clock.advanceAsync(volumeReportWaitMs);
  assert.ok((await created).service);
});
