import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { msOfTimestamp } from '#model/base/time';
import { withRun } from '#model/schedule/status';
import {
  Annotations,
  CreateServiceRequest,
  GetServiceRequest,
  type Service,
  type ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import {
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

const replicatedJob = { maxConcurrent: 1, totalCompletions: 2 };

async function create({ control }: Fixture, init: Partial<ServiceSpec>): Promise<Service> {
  const spec = serviceSpec('job', init);
  const { service } = await control.createService(CreateServiceRequest.create({ spec }), context);
  return must(service, 'control returns the service');
}

async function update(
  { control }: Fixture,
  { id, meta, spec }: Service,
  rollback: UpdateServiceRequestRollback = UpdateServiceRequestRollback.NONE,
): Promise<Service> {
  const next = { ...must(spec, 'it has a spec'), task: TaskSpec.create({ ...spec?.task }) };
  const request = { serviceId: id, serviceVersion: meta?.version, spec: next, rollback };
  const { service } = await control.updateService(UpdateServiceRequest.create(request), context);
  return must(service, 'control returns the service');
}

test('jobs: created, updated, rolled back → each starts another iteration', async () => {
  for (const mode of [{ replicatedJob }, { globalJob: {} }]) {
    const fixture = createFixture();
    const first = await create(fixture, mode);
    assert.equal(first.jobStatus?.jobIteration?.index, 0);
    assert.equal(msOfTimestamp(first.jobStatus?.lastExecution), fixture.clock.now());
    fixture.clock.advance(1_000);
    const second = await update(fixture, first);
    assert.equal(second.jobStatus?.jobIteration?.index, 1);
    assert.equal(msOfTimestamp(second.jobStatus?.lastExecution), fixture.clock.now());
    const third = await update(fixture, second, UpdateServiceRequestRollback.PREVIOUS);
    assert.equal(third.jobStatus?.jobIteration?.index, 2);
    assert.equal(third.updateStatus, undefined);
  }
});

test('jobs: a schedule → the job has not run yet; on other services it is refused', async () => {
  const fixture = createFixture();
  const labels = { 'shoal.schedule': '@daily' };
  const annotations = Annotations.create({ name: 'job', labels });
  const job = await create(fixture, { replicatedJob, annotations });
  assert.equal(job.jobStatus?.lastExecution, undefined);
  assert.equal((await update(fixture, job)).jobStatus?.lastExecution, undefined);
  await assert.rejects(
    create(fixture, { annotations: { ...annotations, name: 'web' } }),
    errorWith('invalid_argument', 'only jobs have a schedule'),
  );
});

test('jobs: other services → no job status', async () => {
  const fixture = createFixture();
  const service = await create(fixture, {});
  assert.equal(service.jobStatus, undefined);
  assert.equal((await update(fixture, service)).jobStatus, undefined);
});

test('jobs: an update config → refused, and not filled in with the defaults', async () => {
  const fixture = createFixture();
  await assert.rejects(
    create(fixture, { replicatedJob, update: UpdateConfig.create() }),
    errorWith('invalid_argument', 'Jobs may not have an update config'),
  );
  const { id } = await create(fixture, { replicatedJob });
  const request = GetServiceRequest.create({ serviceId: id, insertDefaults: true });
  const { service } = await fixture.control.getService(request, context);
  assert.equal(service?.spec?.update, undefined);
  assert.equal(service?.spec?.task?.restart?.delay?.seconds, 5);
});

test('jobs: updated by a client that read the service before a scheduled run → accepted', async () => {
  const fixture = createFixture();
  const annotations = Annotations.create({ name: 'job', labels: { 'shoal.schedule': '@daily' } });
  const seen = await create(fixture, { replicatedJob, annotations });
  await fixture.store.update((tx) => {
    const service = must(tx.service.get(seen.id), 'it exists');
    tx.update('service', withRun(service, fixture.clock.now()));
  });
  const updated = await update(fixture, seen);
  assert.equal(msOfTimestamp(updated.jobStatus?.lastExecution), fixture.clock.now());
});
