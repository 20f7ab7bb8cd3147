/** What the leader lists after changes for which no user could be asked. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { adviceOf } from '#manager/health/problems/advice';
import { judgeUnasked } from '#manager/health/problems/unasked';
import { applyStep } from '#manager/tasks/orchestrator/apply';
import { listedMs } from '#manager/tasks/orchestrator/unasked-losses';
import { rolledBack } from '#manager/tasks/orchestrator/update/status';
import { ContainerStatus, Task, TaskStatus } from '#proto/gen/swarm';
import { ownUserAgent } from '#services/shared/client/api';
import { Harness } from '../../testing/harness.ts';

let harness: Harness;

function specOf(Source: string, allow = '192.0.2.0/24', more: object = {}): object {
  const Mounts = [{ Type: 'volume', Source, Target: '/data' }];
  return {
    Name: 'db',
    Labels: { 'shoal.route': 'a.test:80', ...(allow && { 'shoal.route.allow': allow }) },
    TaskTemplate: { ContainerSpec: { Image: 'a', Mounts } },
    ...more,
  };
}

async function update(body: object, headers = {}): Promise<void> {
  const { Version } = await harness.get('/services/db');
  const path = `/services/db/update?version=${Version.Index}`;
  assert.equal((await harness.call('POST', path, { body, headers })).status, 200);
}

function listed(afterMs = 0): string {
  const service = must(harness.backend.store.view.service.all()[0], 'it was created');
  const symptoms = judgeUnasked(service, harness.clock.now() + afterMs);
  return symptoms.map(({ problem }) => problem?.cause).join();
}

describe('changes without a question', () => {
  beforeEach(async () => {
    harness = await Harness.start();
    await harness.backend.store.update((tx) => {
      for (const node of tx.node.all()) tx.update('node', { ...node, description: undefined });
    });
    const { status, text } = await harness.call('POST', '/services/create', {
      body: specOf('one'),
    });
    assert.equal(status, 201, text);
  });
  afterEach(() => harness.stop());

  test('docker renames a volume → accepted, and listed until it is back, for at most a day', async () => {
    await update(specOf('two'));
    await update(specOf('two', '192.0.2.0/25'));
    assert.match(listed(), /^no longer has its data in volume one at \/data, after an update by/);
    assert.equal(listed(listedMs), '');
    await update(specOf('one', '192.0.2.0/25'), { 'user-agent': ownUserAgent });
    assert.equal(listed(), '');
  });

  test('docker removes a protection → listed until it is back', async () => {
    await update(specOf('one', ''));
    assert.match(listed(), /lost a protection of its routes \(shoal.route.allow is removed\)/);
    await update(specOf('one'));
    assert.equal(listed(), '');
  });

  test("Shoal's own client, which has asked → nothing is listed", async () => {
    await update(specOf('two', ''), { 'user-agent': ownUserAgent });
    assert.equal(listed(), '');
  });

  const rollbacks = {
    'of a service': () =>
      harness.backend.store.update((tx) => {
        const service = must(tx.service.all()[0], 'it was created');
        const patch = rolledBack(service, 'in a test', harness.clock.now());
        applyStep(tx, service.id, [{ kind: 'patch-service', patch }]);
      }),
    'of a stack': () =>
      harness.call('POST', '/shoal/v1/services/db/rollback?to=1&keepProtections=1'),
  };
  for (const [what, rollBack] of Object.entries(rollbacks)) {
    for (const containerId of ['', 'c1']) {
      const result = containerId
        ? 'a container had it → listed'
        : 'no container had it → not listed';
      test(`an automatic rollback ${what} takes a new volume away, and ${result}`, async () => {
        await update(specOf('two'), { 'user-agent': ownUserAgent });
        await harness.backend.store.update((tx) => {
          const { id, spec } = must(tx.service.all()[0], 'it was created');
          const status = TaskStatus.create({ container: ContainerStatus.create({ containerId }) });
          tx.create('task', Task.create({ id: 't1', serviceId: id, spec: spec?.task, status }));
        });
        await rollBack();
        const { Spec } = await harness.get('/services/db');
        assert.equal(Spec.TaskTemplate.ContainerSpec.Mounts[0].Source, 'one');
        const cause = 'no longer has its data in volume two at /data, after an automatic rollback';
        assert.equal(listed(), containerId && cause);
      });
    }
  }

  test('docker publishes the port of a protected route, with start-first → accepted, with advice', async () => {
    const kinds = (): string[] =>
      adviceOf(harness.backend.store.view, 0, []).flatMap(({ kind, serviceId }) =>
        serviceId === '' ? [] : kind,
      );
    assert.deepEqual(kinds(), []);
    const EndpointSpec = { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] };
    await update(
      specOf('one', undefined, { EndpointSpec, UpdateConfig: { Order: 'start-first' } }),
    );
    assert.deepEqual(kinds(), ['route-bypassed', 'data-overlap']);
  });
});
