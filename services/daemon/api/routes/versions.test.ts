import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { isObject } from '#lib/objects';
import { parsePlatform } from '#machine/images/registry-client/platform';
import { requestOf } from '#machine/network/bridge/testing/fake-bridges';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { Harness, type Loose } from '../testing/harness.ts';
import { busybox, fillRuntime, makeImage } from '../testing/objects.ts';
import { filters } from '../testing/reading.ts';
import { statusJson } from './network/status.ts';

let harness: Harness;

function useHarness(): void {
  beforeEach(async () => {
    harness = await Harness.start();
    const { runtime } = harness.backend;
    fillRuntime(runtime);
    const stored = {
      blobs: [{ digest: 'sha256:1', size: 700 }],
      manifest: { digest: 'sha256:2', size: 30 },
    };
    runtime.imageFacts = runtime.imageFacts.with(0, makeImage(busybox, 'a', stored));
    await harness.call('POST', '/networks/create', { body: { Name: 'lan' } });
  });
  afterEach(() => harness.stop());
}

/** The paths of all fields; those of the items of a list count as the list's. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => fieldsOf(item, path));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, part]) => [
    `${path}${key}`,
    ...fieldsOf(part, `${path}${key}.`),
  ]);
}

/** The outermost fields that `a` has and `b` lacks. */
function only(a: unknown, b: unknown): string {
  const others = new Set(fieldsOf(b));
  const own = [...new Set(fieldsOf(a))].filter((path) => !others.has(path));
  return own.filter((path) => !own.some((outer) => path.startsWith(`${outer}.`))).join(' ');
}

describe('fields by API version', () => {
  useHarness();
  const summaries = 'ImageUsage ContainerUsage VolumeUsage BuildCacheUsage';
  const cases: readonly [path: string, added: string][] = [
    ['/info', 'FirewallBackend DiscoveredDevices'],
    ['/containers/json', 'Health'],
    ['/containers/web.1.t1/json', 'Storage'],
    ['/containers/web.2.t2/stats?stream=0', 'os_type'],
    ['/images/busybox/json', ''],
    ['/networks/lan', 'Status'],
    ['/networks/bridge', 'Status'],
    ['/system/df', summaries],
  ];
  // Programs such as docker-compose 1 take the server's version and still read the old fields.
  for (const [path, added] of cases) {
    test(`${path} → 1.52 and a path without a version add fields and lose none`, async () => {
      const old = await harness.get(`/v1.49${path}`);
      for (const current of [await harness.get(`/v1.52${path}`), await harness.get(path)]) {
        assert.equal(only(current, old), added);
        assert.equal(only(old, current), '');
      }
    });
  }

  test('/system/df?verbose=1 of 1.52 → the items are in the summaries only', async () => {
    const [old, current] = [
      await harness.get('/v1.49/system/df'),
      await harness.get('/v1.52/system/df?verbose=1'),
    ];
    assert.equal(only(current, old), summaries);
    assert.equal(only(old, current), 'LayersSize Images Containers Volumes BuildCache');
  });
});

describe('images of API 1.52', () => {
  useHarness();
  const platform = (architecture: string): string =>
    encodeURIComponent(JSON.stringify({ os: 'linux', architecture }));

  test('list → containers are counted from 1.51 on, and manifests have the sizes', async () => {
    const first = async (path: string): Promise<Loose> => (await harness.get(path))[0];
    assert.equal((await first('/v1.50/images/json')).Containers, -1);
    assert.equal((await first('/v1.51/images/json')).Containers, 3);
    const { Size, Manifests } = await first('/v1.52/images/json?manifests=1');
    assert.equal(Size, 4_300_730);
    assert.deepEqual(Manifests[0].Size, { Content: 730, Total: Size });
    assert.equal(Manifests[0].ImageData.Containers.length, 3);
  });

  test('another platform → inspect, history, save and rm find no image', async () => {
    const [arm, amd] = [platform('arm64'), platform('amd64')];
    const { runtime } = harness.backend;
    const config = { ...plainImageConfig, platform: parsePlatform('amd64') };
    runtime.addImage('localhost:5000/team/app:1.2', { config });
    const app = '/v1.52/images/localhost:5000/team/app:1.2';
    for (const [method, start] of [
      ['GET', `${app}/json?platform`],
      ['GET', `${app}/history?platform`],
      ['GET', `${app}/get?platform`],
      ['DELETE', `${app}?platforms`],
    ] as const) {
      const refused = await harness.call(method, `${start}=${arm}`);
      assert.match(`${refused.status} ${refused.text}`, /^404 .*not for linux\/arm64/, start);
      const both = `${start}=${arm}&${start.split('?')[1]}=${amd}`;
      assert.equal((await harness.call(method, both)).status, 200, start);
    }
  });

  test('filter reference → classes, escapes and full names, as in Docker', async () => {
    const counts = {
      '[a-c]usybox': 1,
      '[^b]usybox': 0,
      'busy\\box': 1,
      '[\\d]usybox': 0,
      'busybo.': 0,
      '[busybox': 0,
      'docker.io/library/busy*': 1,
    };
    for (const [pattern, count] of Object.entries(counts)) {
      const found = await harness.get(`/images/json?${filters({ reference: [pattern] })}`);
      assert.equal(found.length, count, pattern);
    }
  });

  test('df → unused objects are reclaimable, and only the wanted types are summed', async () => {
    const { runtime } = harness.backend;
    for (const { id } of runtime.containerFacts) runtime.container(id).writtenBytes = 10;
    const usage = await harness.get('/v1.52/system/df?type=image&type=container');
    assert.deepEqual(
      [usage.ImageUsage, usage.ContainerUsage, usage.VolumeUsage],
      [
        { ActiveCount: 1, TotalCount: 2, Reclaimable: 4_300_000, TotalSize: 8_600_700 },
        { ActiveCount: 2, TotalCount: 3, Reclaimable: 10, TotalSize: 30 },
        undefined,
      ],
    );
    runtime.containerFacts = [];
    runtime.imageFacts = runtime.imageFacts.map((image) => ({
      ...image,
      blobs: [{ digest: 'sha256:shared', size: 700 }],
    }));
    const { ImageUsage } = await harness.get('/v1.52/system/df?type=image');
    assert.deepEqual([ImageUsage.Reclaimable, ImageUsage.TotalSize], [8_600_700, 8_600_700]);
  });
});

describe('networks of API 1.52', () => {
  useHarness();

  test('status → counts the gateway, the ends of the subnet and each container', async () => {
    await harness.backend.bridges.join('lan', requestOf('web'));
    const { Status } = await harness.get('/v1.52/networks/lan');
    assert.deepEqual(Object.values(Status.IPAM.Subnets), [
      { IPsInUse: 4, DynamicIPsAvailable: 65_532 },
    ]);
  });

  test('status: a range, and IPv6 → only the range is available, in a number that Go reads', () => {
    const pools = [
      { subnet: '10.0.0.0/24', range: '10.0.0.128/25', gateway: '10.0.0.1' },
      { subnet: 'fd00::/64' },
    ];
    assert.deepEqual(statusJson(pools, ['10.0.0.130/24', '10.0.0.9', 'fd00::5/64']).IPAM.Subnets, {
      '10.0.0.0/24': { IPsInUse: 5, DynamicIPsAvailable: 126 },
      'fd00::/64': { IPsInUse: 2, DynamicIPsAvailable: Number.MAX_SAFE_INTEGER },
    });
  });

  test('filter id → a pattern, or a long list of whole ids', async () => {
    const { Id } = await harness.get('/networks/lan');
    const others = Array.from({ length: 500 }, (_, n) => String(n).padStart(25, '0'));
    for (const id of [[Id.slice(0, 12)], [`^${Id}$`], [Id.slice(20, 40)], [...others, Id]]) {
      const found = await harness.get(`/networks?${filters({ id })}`);
      assert.deepEqual(
        found.map(({ Name }: Loose) => Name),
        ['lan'],
      );
    }
  });
});
