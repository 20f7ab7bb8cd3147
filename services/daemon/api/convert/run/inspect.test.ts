/**
 * Compares `docker inspect` of containers with the answers of Docker 20.10 to the same requests.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { plainRecord } from '#machine/containers/standalone/testing/records';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import type { ImageInfo } from '#machine/images/types';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { makeContainer, makeImage } from '../../testing/objects.ts';
import { containerJson } from '../container.ts';
import { createRequestOf } from './create.ts';

type Json = Readonly<Record<string, unknown>>;
interface Golden {
  readonly images: Readonly<
    Record<string, Partial<ImageInfo['config']> & Pick<ImageInfo, 'labels'>>
  >;
  readonly containers: Readonly<Record<string, { sent: Json; Config: Json; HostConfig: Json }>>;
  readonly fields: Readonly<Record<string, readonly string[]>>;
  readonly ports: Json;
}

const path = new URL('./testdata/docker-inspect.json', import.meta.url);
const golden: Golden = JSON.parse(readFileSync(path, 'utf8'));
const cgroupVersion = '2';

function contextOf(name: unknown) {
  const { labels = {}, ...config } = golden.images[String(name)] ?? {};
  const image = makeImage(String(name), 'a', {
    labels,
    config: { ...plainImageConfig, ...config },
  });
  return { image, cgroupVersion };
}

/** Inspects the container as if it were running on the node's own network. */
function inspect(request: StandaloneRequest) {
  const { shown, place, autoRemove, restart } = request;
  const standalone = plainRecord({
    place,
    autoRemove,
    restart,
    phase: 'up',
    ...(shown && { shown }),
  });
  const ports = place.ports.map((port) => ({ ...port }));
  const own = { kind: 'own', address: '172.17.0.3', gateway: '169.254.1.1' } as const;
  return containerJson(makeContainer('a', 'a'), {
    image: undefined,
    agentStatus: { health: undefined, network: { ...own, overlays: [], ports }, standalone },
    localIds: { bridge: 'b1' },
    cgroupVersion,
  });
}

describe('inspect, compared with Docker', () => {
  for (const [name, { sent, Config, HostConfig }] of Object.entries(golden.containers)) {
    test(`${name}: → the same configuration as Docker`, () => {
      const shown = inspect(createRequestOf(sent, name, contextOf(sent.Image)));
      const { MaskedPaths, ReadonlyPaths, CgroupnsMode, ...host } = shown.HostConfig;
      assert.deepEqual({ ...shown.Config, Hostname: Config.Hostname }, Config);
      assert.deepEqual(host, HostConfig);
      assert.ok(Array.isArray(MaskedPaths) && Array.isArray(ReadonlyPaths));
      assert.equal(CgroupnsMode, 'private');
    });

    test(`${name}: the shown configuration is sent back → the same container`, () => {
      const context = contextOf(sent.Image);
      const first = createRequestOf(sent, name, context);
      const { Config: config, HostConfig: host, NetworkSettings } = inspect(first);
      const NetworkingConfig = { EndpointsConfig: NetworkSettings.Networks };
      const body = { ...config, Hostname: '', HostConfig: host, NetworkingConfig };
      const again = createRequestOf(body, name, context);
      const comparable = ({ shown, place, ...rest }: StandaloneRequest) => ({ ...shown, ...rest });
      assert.deepEqual(comparable(again).hostConfig, comparable(first).hostConfig);
      assert.deepEqual(again.mounts, first.mounts);
      assert.deepEqual({ ...again.place, hostname: '' }, { ...first.place, hostname: '' });
    });
  }

  test('fields: every field of Docker → present', () => {
    const sent = golden.containers.full?.sent ?? {};
    const shown = inspect(createRequestOf(sent, 'full', contextOf('busybox')));
    const { State, NetworkSettings, HostConfig } = shown;
    const endpoint = NetworkSettings.Networks.bridge ?? {};
    const ours = { inspect: shown, State, NetworkSettings, HostConfig, endpoint };
    for (const [name, object] of Object.entries(ours)) {
      const missing = (golden.fields[name] ?? []).filter((field) => !Object.hasOwn(object, field));
      assert.deepEqual(missing, [], name);
    }
    const { IPAddress, Gateway, MacAddress } = NetworkSettings;
    const onBridge = ['172.17.0.3', '169.254.1.1', '02:67:ac:11:00:03'];
    assert.deepEqual([IPAddress, Gateway, MacAddress], onBridge);
    assert.deepEqual(NetworkSettings.Ports['90/tcp'], null, 'exposed and not published');
  });
});
