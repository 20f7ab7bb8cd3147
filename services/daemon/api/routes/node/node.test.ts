import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { Harness, type Loose } from '../../testing/harness.ts';
import { busybox, fillRuntime, makeImage } from '../../testing/objects.ts';
import { filters } from '../../testing/reading.ts';

let harness: Harness;
before(async () => {
  harness = await Harness.start(new FakeClock(), 'worker');
});
after(() => harness.stop());

describe('volumes, networks and disk usage', () => {
  beforeEach(() => {
    fillRuntime(harness.backend.runtime);
  });

  test('volumes: list and inspect → the node’s volumes; unknown → 404', async () => {
    harness.backend.volumeFacts = [
      {
        name: 'data',
        driver: 'local',
        mountpoint: '/v/data',
        createdAt: '2026-01-01T00:00:00Z',
        labels: {},
        options: {},
      },
    ];
    const { Volumes } = await harness.get('/volumes');
    assert.equal(Volumes[0].Name, 'data');
    assert.equal((await harness.get('/volumes/data')).Mountpoint, '/v/data');
    const missing = await harness.call('GET', '/volumes/nope');
    assert.equal(missing.status, 404);
    assert.match(missing.text, /no such volume/);
  });

  test('networks: predefined → listed and found; others → 404', async () => {
    const list = await harness.get('/networks');
    assert.deepEqual(
      list.map((network: Loose) => [network.Name, network.Driver, network.Scope]),
      [
        ['bridge', 'bridge', 'local'],
        ['host', 'host', 'local'],
        ['none', 'null', 'local'],
      ],
    );
    assert.match(list[0].Id, /^[0-9a-f]{64}$/);
    assert.equal((await harness.get(`/networks/${list[1].Id}`)).Name, 'host');
    assert.equal((await harness.call('GET', '/networks/host?scope=swarm')).status, 404);
    assert.deepEqual(await harness.get(`/networks?${filters({ scope: ['swarm'] })}`), []);
  });

  test('disk usage: → images and how many containers use them', async () => {
    const usage = await harness.get('/system/df');
    assert.equal(usage.LayersSize, 8_600_000);
    assert.deepEqual(
      usage.Images.map((image: Loose) => image.Containers),
      [3, 0],
    );
  });

  test('disk usage: shared layers → counted once; containers and volumes → sizes and users', async () => {
    const { backend } = harness;
    const { runtime } = backend;
    const image = (name: string, hex: string, diffIds: string[], layerBytes: number[]) => {
      const sizeBytes = layerBytes.reduce((sum, bytes) => sum + bytes, 0);
      const config = { ...plainImageConfig, diffIds };
      return makeImage(name, hex, { config, layerBytes, sizeBytes, configDigest: hex });
    };
    runtime.imageFacts = [
      image(busybox, 'a', ['sha256:1', 'sha256:2'], [100, 20]),
      image('docker.io/library/other:1', 'b', ['sha256:1', 'sha256:3'], [100, 3]),
    ];
    const [first, ...others] = runtime.containerFacts;
    const web = must(first, 'the runtime has containers');
    const place = { source: '/v', target: '/data', options: [], volume: 'data' };
    const request = { ...web.request, mounts: [{ type: 'bind' as const, ...place }] };
    runtime.containerFacts = [{ ...web, request }, ...others];
    runtime.container(web.id).writtenBytes = 7;
    backend.volumeFacts = ['data', 'other'].map((name) => {
      return { name, driver: 'local', mountpoint: '/', createdAt: '', labels: {}, options: {} };
    });
    const usage = await harness.get('/system/df');
    assert.equal(usage.LayersSize, 123);
    const shared = usage.Images.map(({ Size, SharedSize }: Loose) => [Size, SharedSize]);
    assert.deepEqual(shared, [
      [120, 100],
      [103, 100],
    ]);
    const sizes = usage.Containers.map(({ SizeRw, SizeRootFs }: Loose) => [SizeRw, SizeRootFs]);
    assert.deepEqual(sizes[0], [7, 127]);
    assert.deepEqual(sizes[1], [0, 120]);
    const users = usage.Volumes.map(({ UsageData }: Loose) => UsageData.RefCount);
    assert.deepEqual(users, [1, 0]);
  });
});
