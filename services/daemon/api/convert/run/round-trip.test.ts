/** Tools such as Ansible compare `inspect` with their request; others create containers from it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { containerRequestOf, recordOf } from '#machine/containers/standalone/creation';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import { renderSpec } from '#machine/oci/spec';
import { plainHost } from '#machine/oci/testing/inputs';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { runs } from '#test/support/runs';
import { makeImage } from '../../testing/objects.ts';
import { createRequestOf } from './create.ts';
import type { Peer } from './peers.ts';

const config = { ...plainImageConfig, entrypoint: ['init'], cmd: ['sh'], env: ['A=image', 'B=2'] };
const image = makeImage('busybox', 'a', { config });
const volume = {
  type: 'bind',
  source: '/v',
  target: '/data',
  options: ['rw'],
  volume: 'v',
} as const;
const secret = { ...volume, target: '/run/secrets/a', isInternal: true } as const;
const peer: Peer = { id: 'p1', hostname: 'peer', mounts: [volume, secret] };
const peers = new Map([
  ['p1', peer],
  ['db', peer],
]);

function requestOf(body: object): StandaloneRequest {
  return createRequestOf({ ...body, Image: 'busybox' }, 'a', { image, cgroupVersion: '1', peers });
}

/** Any subset of the fields, each with one of its values. */
function someOf(fields: Readonly<Record<string, readonly unknown[]>>): fc.Arbitrary<object> {
  const choices = Object.entries(fields).map(([name, values]) => [
    name,
    fc.constantFrom(...values),
  ]);
  return fc.record(Object.fromEntries(choices), { requiredKeys: [] });
}

const configs = someOf({
  Cmd: [['top']],
  Entrypoint: [[], ['env']],
  Env: [
    ['A=1', 'B'],
    ['B=', 'A'],
  ],
  Healthcheck: [{ Test: ['CMD', 'true'], Retries: 2 }, { Test: ['NONE'] }],
  NetworkDisabled: [true],
  StopTimeout: [0, 3, -1],
  StopSignal: ['SIGINT'],
  Tty: [true, false],
  User: ['5:5'],
  Volumes: [{ '/data': {} }],
});
const hostConfigs = someOf({
  Binds: [['/a:/b:z,ro'], ['v:/data:rw']],
  BlkioWeight: [0, 300],
  BlkioDeviceReadBps: [[{ Path: '/dev/sda', Rate: 9 }]],
  CapAdd: [['net_admin'], ['ALL']],
  CgroupnsMode: ['host', 'private'],
  CgroupParent: ['a-b.slice', '/batch'],
  CpuQuota: [50_000],
  CpusetMems: ['0'],
  Devices: [[{ PathOnHost: '/dev/a', PathInContainer: '/dev/b', CgroupPermissions: 'r' }]],
  DeviceCgroupRules: [['b 7:* rmw']],
  DeviceRequests: [
    [{ Count: -1, Capabilities: [['gpu']] }],
    [{ Driver: 'cdi', DeviceIDs: ['a.b/c=0'] }],
  ],
  Init: [true, false],
  IpcMode: ['host', 'shareable', 'none', 'container:p1'],
  Memory: [2 ** 26],
  MemorySwappiness: [0, 60],
  NetworkMode: ['bridge', 'host', 'none', 'container:p1'],
  OomKillDisable: [true, false],
  PidMode: ['host', 'container:p1'],
  PidsLimit: [-1, 9],
  Privileged: [true, false],
  SecurityOpt: [
    ['systempaths=unconfined', 'label=disable'],
    ['apparmor=own', 'writable-cgroups'],
  ],
  ShmSize: [2 ** 20],
  Tmpfs: [{ '/run': 'size=1m' }],
  UsernsMode: ['host'],
  UTSMode: ['host'],
  VolumesFrom: [['db'], ['db:ro']],
});
const settings = { seed: 1, numRuns: runs(500) };

/** What the node makes of a request. Defaults and their explicit values give the same. */
function outcomeOf(request: StandaloneRequest): unknown {
  const options = {
    dataRoot: '/',
    netnsDirectory: '/',
    namespacePrefix: '',
    nodeHostname: () => 'n',
  };
  const record = recordOf('c1', 'a', request, options);
  const wanted = containerRequestOf(record, request, image, request.borrowedMounts ?? [], options);
  const spec = renderSpec({
    request: { shmBytes: 2 ** 26, ...wanted },
    image: config,
    users: { passwd: '', group: '' },
    info: { ...plainHost, cgroupVersion: 1, initPath: '/tini', hasIoWeight: true },
    cgroupParent: '/',
  });
  const { devices, deviceRules, cdiDevices, gpus, healthcheck, resources } = wanted;
  return [
    record,
    spec,
    request.mounts,
    devices,
    deviceRules,
    cdiDevices,
    gpus,
    healthcheck,
    resources.disks,
  ];
}

test('inspect: any options → each is shown as it was sent', async () => {
  const echoes = fc.property(configs, hostConfigs, (sent, HostConfig) => {
    const { shown } = requestOf({ ...sent, HostConfig });
    assert.deepEqual(shown, {
      config: { ...shown?.config, ...sent },
      hostConfig: { ...shown?.hostConfig, ...HostConfig },
    });
  });
  await fc.assert(echoes, settings);
});

test('inspect: any answer is sent to create → the same container', async () => {
  const repeats = fc.property(configs, hostConfigs, (sent, HostConfig) => {
    const first = requestOf({ ...sent, HostConfig });
    const again = requestOf({ ...first.shown?.config, HostConfig: first.shown?.hostConfig });
    assert.deepEqual(outcomeOf(again), outcomeOf(first));
  });
  await fc.assert(repeats, settings);
});

test('other containers: named → shown by id; their volumes are lent, their secrets are not', () => {
  const HostConfig = { PidMode: 'container:db', VolumesFrom: ['db:ro'] };
  const { shown, mounts, borrowedMounts } = requestOf({ Volumes: { '/data': {} }, HostConfig });
  assert.equal(shown?.hostConfig.PidMode, 'container:p1');
  assert.deepEqual([mounts, borrowedMounts], [[], [{ ...volume, options: ['ro'] }]]);
  const conflicting = { NetworkMode: 'container:db', Dns: ['192.0.2.1'] };
  assert.throws(() => requestOf({ HostConfig: conflicting }), /Dns: conflicting options/);
});
