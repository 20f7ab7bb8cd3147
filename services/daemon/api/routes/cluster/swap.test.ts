import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import { NodeDescription } from '#proto/gen/swarm';
import { Harness, type Loose, type Reply } from '../../testing/harness.ts';
import { managerId, webSpec, workerId } from '../../testing/objects.ts';

describe('swap settings of services', () => {
  let harness: Harness;
  const describeNode = (id: string, cgroupVersion: number): Promise<unknown> =>
    harness.backend.store.update((tx) => {
      const node = must(tx.node.get(id), 'the harness has the node');
      const level = cgroupVersion === 0 ? 0 : ownLevel;
      const description = { ...node.description, level, cgroupVersion };
      tx.update('node', { ...node, description: NodeDescription.create(description) });
    });
  beforeEach(async () => {
    harness = await Harness.start();
    for (const id of [managerId, workerId]) await describeNode(id, 1);
  });
  afterEach(() => harness.stop());

  const Limits = { MemoryBytes: 2 ** 26 };
  const both = { Limits, SwapBytes: 0, MemorySwappiness: 0 };
  const specOf = (Resources: object): object =>
    webSpec({ TaskTemplate: { ContainerSpec: { Image: 'busybox' }, Resources } });
  const create = (prefix: string, resources: object): Promise<Reply> =>
    harness.call('POST', `${prefix}/services/create`, { body: specOf(resources) });
  const update = async (prefix: string, resources: object): Promise<Loose> => {
    const { Version } = await harness.get('/services/web');
    const path = `${prefix}/services/web/update?version=${Version.Index}`;
    const { status, text } = await harness.call('POST', path, { body: specOf(resources) });
    assert.equal(status, 200, text);
    return (await harness.get('/services/web')).Spec.TaskTemplate.Resources;
  };

  test('update without them → an older client keeps them, a current one removes them', async () => {
    assert.equal(((await create('/v1.52', both)).value as Loose).Warnings, null);
    assert.deepEqual(await update('/v1.50', { Limits }), both);
    assert.deepEqual(await update('/v1.50', { Limits: {} }), { Limits: {}, MemorySwappiness: 0 });
    for (const prefix of ['/v1.52', '']) {
      await update(prefix, both);
      assert.deepEqual(await update(prefix, { Limits }), { Limits });
    }
  });

  test('swap without a memory limit → refused from 1.52 on, unless the service had it', async () => {
    const refused = await create('/v1.52', { SwapBytes: 1 });
    assert.match(`${refused.status} ${refused.text}`, /^400 .*no memory-limit was set/);
    assert.match((await create('', { SwapBytes: 1 })).text, /the swap limit does nothing/);
    assert.deepEqual(await update('/v1.52', { SwapBytes: 1 }), { SwapBytes: 1 });
  });

  test('nodes that cannot set the swappiness → named in warnings', async () => {
    await describeNode(managerId, 2);
    await describeNode(workerId, 0);
    const { Warnings }: Loose = (await create('/v1.52', both)).value;
    assert.equal(Warnings.length, 2);
    assert.match(Warnings[0], /need a newer Docker on w1/);
    assert.match(Warnings[1], /swappiness is ignored on m1, because cgroup v2/);
  });
});
