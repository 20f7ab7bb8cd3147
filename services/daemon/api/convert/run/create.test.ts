import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { MountType } from '#proto/gen/swarm';
import { makeImage } from '../../testing/objects.ts';
import { createRequestOf } from './create.ts';

/** The body that the docker client sends if only an image is given. */
const plain = {
  Hostname: '',
  Domainname: '',
  User: '',
  AttachStdin: false,
  AttachStdout: true,
  AttachStderr: true,
  Tty: false,
  OpenStdin: false,
  StdinOnce: false,
  Env: [],
  Cmd: null,
  Image: 'busybox',
  Volumes: {},
  WorkingDir: '',
  Entrypoint: null,
  OnBuild: null,
  Labels: {},
};
const plainHost = {
  Binds: null,
  ContainerIDFile: '',
  LogConfig: { Type: '', Config: {} },
  NetworkMode: 'default',
  PortBindings: {},
  RestartPolicy: { Name: 'no', MaximumRetryCount: 0 },
  AutoRemove: false,
  VolumeDriver: '',
  VolumesFrom: null,
  ConsoleSize: [24, 80],
  CapAdd: null,
  CgroupnsMode: '',
  Dns: [],
  IpcMode: '',
  Links: null,
  Privileged: false,
  PublishAllPorts: false,
  ShmSize: 0,
  Memory: 0,
  MemorySwappiness: -1,
  Devices: [],
  OomKillDisable: false,
  PidsLimit: 0,
  MaskedPaths: null,
  ReadonlyPaths: null,
};

const context = { image: undefined, cgroupVersion: '2' };

function requestOf(config: object, host: object = {}, endpoints: object = {}) {
  return createRequestOf(
    {
      ...plain,
      ...config,
      HostConfig: { ...plainHost, ...host },
      NetworkingConfig: { EndpointsConfig: endpoints },
    },
    'debug',
    context,
  );
}

function refusal(config: object, host: object = {}, endpoints: object = {}): string {
  try {
    requestOf(config, host, endpoints);
  } catch (error) {
    assert.ok(isShoalError(error), String(error));
    return `${error.code}: ${error.message}`;
  }
  return 'accepted';
}

describe('container create', () => {
  test('only an image → a container with the defaults', () => {
    const request = requestOf({});
    assert.equal(request.image, 'busybox');
    assert.equal(request.name, 'debug');
    assert.equal(request.stopGraceMs, 10_000);
    assert.deepEqual(request.restart, { name: 'no', retriesMax: 0 });
    assert.deepEqual([request.place.kind, request.place.networks], ['own', []]);
    assert.equal(createRequestOf({ image: 'a' }, '', context).image, 'a', 'keys in any case');
  });

  test('--userns or its label → the mode; another mode, or two different ones → refused', () => {
    const Labels = { 'shoal.userns': 'private' };
    assert.equal(requestOf({}, { UsernsMode: '' }).userns, undefined);
    assert.equal(requestOf({}, { UsernsMode: 'host' }).userns, 'host');
    assert.equal(requestOf({}, { UsernsMode: 'private' }).userns, 'private');
    assert.equal(requestOf({ Labels }).userns, 'private');
    assert.match(refusal({ Labels }, { UsernsMode: 'host' }), /contradicts the label/);
    assert.match(refusal({}, { UsernsMode: 'auto' }), /want private or host/);
    assert.match(refusal({ Labels: { 'shoal.userns': 'privat' } }), /^invalid_argument/);
  });

  test('--volume-driver → for -v and for the image, but not for --mount', () => {
    const Mounts = [{ Type: 'volume', Source: 'b', Target: '/b' }];
    const host = { VolumeDriver: 'nfs', Binds: ['a:/a', '/etc:/etc'], Mounts };
    const { mounts, volumeDriver } = requestOf({ Volumes: { '/c': {} } }, host);
    const drivers = mounts.map(({ volumeOptions }) => volumeOptions?.driverConfig?.name);
    assert.deepEqual([...drivers, volumeDriver], ['nfs', undefined, undefined, 'nfs', 'nfs']);
  });

  test('networks → that of --network first, with aliases and addresses', () => {
    const endpoints = {
      extra: { Aliases: ['b'] },
      net: { Aliases: ['a'], IPAMConfig: { IPv4Address: '10.0.0.9' }, Links: null, GwPriority: 0 },
    };
    const { place } = requestOf({ Hostname: 'h' }, { NetworkMode: 'net' }, endpoints);
    assert.deepEqual(place.networks, [
      { target: 'net', aliases: ['a'], addresses: ['10.0.0.9'] },
      { target: 'extra', aliases: ['b'], addresses: [] },
    ]);
    assert.equal(place.hostname, 'h');
    const onBridge = (mode: string, named: object): boolean | undefined =>
      requestOf({}, { NetworkMode: mode }, named).place.isOnBridge;
    // An internal network must keep the container inside, even if no mode is given.
    assert.equal(onBridge('', { net: {} }), false);
    assert.equal(onBridge('default', { net: {}, bridge: {} }), true);
    assert.equal(onBridge('', {}), true);
    const old = requestOf({}, { NetworkMode: 'net' });
    assert.deepEqual(old.place.networks, [{ target: 'net', aliases: [], addresses: [] }]);
    const none = requestOf({}, { NetworkMode: 'none' }, { none: { Aliases: null } });
    assert.deepEqual([none.place.kind, none.place.networks], ['none', []]);
  });

  test('ports → as published, with the address family that they name', () => {
    const PortBindings = {
      '80/tcp': [
        { HostIp: '0.0.0.0', HostPort: '8080' },
        { HostIp: '::', HostPort: '8080' },
      ],
      '53/udp': [{ HostIp: '127.0.0.1', HostPort: '' }],
      '54/udp': [{ HostIp: '2001:0DB8::1', HostPort: '54' }],
      '81/tcp': [{ HostIp: '0::0', HostPort: '8081' }],
    };
    const { place, shown } = requestOf({}, { PortBindings });
    assert.deepEqual(shown?.hostConfig.PortBindings, PortBindings);
    assert.deepEqual(place.ports, [
      { targetPort: 80, protocol: 'tcp', publishedPort: 8080, hostIp: '0.0.0.0' },
      { targetPort: 80, protocol: 'tcp', publishedPort: 8080, hostIp: '::' },
      { targetPort: 53, protocol: 'udp', publishedPort: 0, hostIp: '127.0.0.1' },
      { targetPort: 54, protocol: 'udp', publishedPort: 54, hostIp: '2001:db8::1' },
      { targetPort: 81, protocol: 'tcp', publishedPort: 8081, hostIp: '::' },
    ]);
  });

  test('mounts → collected from all fields in which clients send them', () => {
    const host = {
      Binds: ['/srv:/a:ro,rslave', 'data:/b'],
      Mounts: [{ Type: 'volume', Source: 'more', Target: '/c' }],
      Tmpfs: { '/d': 'size=64k,ro' },
    };
    const { mounts } = requestOf({ Volumes: { '/e': {} } }, host);
    assert.deepEqual(
      mounts.map(({ type, source, target, readonly }) => [type, source, target, readonly]),
      [
        [MountType.BIND, '/srv', '/a', true],
        [MountType.VOLUME, 'data', '/b', false],
        [MountType.VOLUME, 'more', '/c', false],
        [MountType.TMPFS, '', '/d', true],
        [MountType.VOLUME, '', '/e', false],
      ],
    );
    assert.equal(mounts[0]?.bindOptions?.createmountpoint, true, 'as -v does');
    assert.equal(mounts[3]?.tmpfsOptions?.options, 'size=64k');
  });

  test('unknown fields → ignored, as in Docker', () => {
    const request = requestOf({ name: 'x', Foo: { a: 1 } }, { Bar: 3 }, { bridge: { Baz: 1 } });
    assert.equal(request.name, 'debug', 'the name comes with the address');
  });

  test('the target of a mount is also listed as a volume → the mount wins', () => {
    const Volumes = { '/mnt': {}, '/data/': {}, '/more': {} };
    const host = { Binds: ['/tmp:/mnt/'], Tmpfs: { '/data': '' } };
    const { mounts } = requestOf({ Volumes }, host);
    assert.deepEqual(
      mounts.map(({ type, target }) => [type, target]),
      [
        [MountType.BIND, '/mnt/'],
        [MountType.TMPFS, '/data'],
        [MountType.VOLUME, '/more'],
      ],
    );
  });

  test('options that request the defaults → accepted', () => {
    const host = {
      Binds: ['/a:/b:z', '/c:/d:Z,ro'],
      UsernsMode: 'host',
      IpcMode: 'shareable',
      Runtime: 'runc',
      MaskedPaths: ['/proc/kcore'],
      ReadonlyPaths: ['/proc/sys'],
    };
    const { mounts } = requestOf({}, host, { bridge: { MacAddress: '02:42:ac:11:00:02' } });
    assert.deepEqual(
      mounts.map(({ readonly }) => readonly),
      [false, true],
    );
  });

  test('resources, /dev/shm, hostname, domain name → as requested', () => {
    const request = requestOf(
      { Domainname: 'example.org', Hostname: 'a' },
      {
        CpuQuota: 50_000,
        CpuShares: 512,
        CpusetCpus: '0-1,3',
        MemoryReservation: 1024,
        ShmSize: 1 << 20,
        Annotations: { 'org.example.a': 'b' },
        ExtraHosts: ['host.docker.internal:host-gateway'],
        LogConfig: { Type: 'json-file', Config: { 'max-size': '1m', 'max-file': '2' } },
      },
    );
    const { nanoCpus, cpuShares, cpusetCpus, memoryReservationBytes } = request.resources;
    assert.deepEqual([nanoCpus, cpuShares, cpusetCpus], [5e8, 512, '0-1,3']);
    assert.deepEqual([memoryReservationBytes, request.shmBytes], [1024, 1 << 20]);
    assert.deepEqual(request.annotations, { 'org.example.a': 'b' });
    assert.deepEqual(request.log, { driver: 'json-file', fileBytesMax: 2 ** 20, filesMax: 2 });
    assert.equal(request.place.domainname, 'example.org');
    assert.deepEqual(request.place.hosts, ['host-gateway host.docker.internal']);
  });

  test('log driver → the same as for services, and shown as requested', () => {
    for (const Type of ['json-file', 'local', 'none']) {
      const { shown } = requestOf({}, { LogConfig: { Type, Config: {} } });
      assert.deepEqual(shown?.hostConfig.LogConfig, { Type, Config: {} });
    }
  });

  test('-P → every exposed port that is not published gets a port of the node', () => {
    const config = { ...plainImageConfig, exposedPorts: ['53/udp', '80/tcp'] };
    const image = makeImage('busybox', 'a', { config });
    const PortBindings = { '80/tcp': [{ HostPort: '8080' }] };
    const HostConfig = { PublishAllPorts: true, PortBindings };
    const body = { Image: 'busybox', ExposedPorts: { '90/tcp': {} }, HostConfig };
    const { place } = createRequestOf(body, '', { ...context, image });
    assert.deepEqual(
      place.ports.map(({ targetPort, publishedPort }) => [targetPort, publishedPort]),
      [
        [80, 8080],
        [53, 0],
        [90, 0],
      ],
    );
  });

  test('an empty entrypoint → only the command runs', () => {
    const { command, args } = requestOf({ Entrypoint: [''], Cmd: ['sh', '-c', 'x'] });
    assert.deepEqual([command, args], [['sh', '-c', 'x'], []]);
    assert.match(refusal({ Entrypoint: [''] }), /no command specified/);
  });

  test('security, hosts, healthcheck, restart policy → converted', () => {
    const request = requestOf(
      { Healthcheck: { Test: ['CMD', 'true'], Interval: 1e9 }, StopTimeout: 3 },
      {
        SecurityOpt: ['no-new-privileges', 'seccomp={"a":"b=c\n"}'],
        ExtraHosts: ['db:10.0.0.1', 'six:[fd00::1]'],
        RestartPolicy: { Name: 'on-failure', MaximumRetryCount: 3 },
      },
    );
    assert.equal(request.noNewPrivileges, true);
    assert.equal(request.seccompProfile, '{"a":"b=c\n"}');
    assert.deepEqual(request.place.hosts, ['10.0.0.1 db', 'fd00::1 six']);
    assert.deepEqual(request.restart, { name: 'on-failure', retriesMax: 3 });
    assert.deepEqual(request.healthcheck?.test, ['CMD', 'true']);
    assert.equal(request.stopGraceMs, 3_000);
  });

  test('unsupported options → refused, never ignored', () => {
    const cases: readonly [object, object, RegExp][] = [
      [{ Image: '' }, {}, /Image: name the image/],
      [{}, { Runtime: 'io.containerd.kata.v2' }, /HostConfig\.Runtime is not available.*shim/],
      [{}, { PidMode: 'node' }, /HostConfig\.PidMode: invalid mode "node"/],
      [{}, { IpcMode: 'container:x' }, /HostConfig\.IpcMode: No such container: x/],
      [{}, { Devices: [{ PathOnHost: 'null' }] }, /Devices\[0\]\.PathOnHost.*absolute path/],
      [{}, { DeviceCgroupRules: ['c 1 r'] }, /invalid device cgroup rule "c 1 r"/],
      [{}, { DeviceRequests: [{ Capabilities: [['tpu']] }] }, /no device driver has/],
      [{}, { CgroupParent: '../x' }, /HostConfig\.CgroupParent/],
      [{}, { MemorySwappiness: 101 }, /want 0 to 100/],
      [{}, { BlkioWeight: 9 }, /HostConfig\.BlkioWeight/],
      [{ Hostname: 'a\nb' }, {}, /line break.*\(Hostname\)/],
      [{}, { ExtraHosts: ['a:1.2.3.4\n'] }, /line break.*ExtraHosts\[0\]/],
      [{}, { Links: ['a:b:c'] }, /HostConfig\.Links.*want CONTAINER/],
      [{}, { Links: ['a'], NetworkMode: 'host' }, /cannot have links/],
      [{ MacAddress: '01:00:5e:00:00:01' }, {}, /want a unicast MAC address/],
      [{}, { NetworkMode: 'container:x' }, /HostConfig\.NetworkMode/],
      [{}, { LogConfig: { Type: 'splunk' } }, /no log driver named 'splunk' is registered/],
      [{}, { LogConfig: { Type: '', Config: { a: 'b' } } }, /unknown log opt 'a' for json-file/],
      [{}, { SecurityOpt: ['armor=x'] }, /SecurityOpt.*armor=x/],
      [{}, { Binds: ['/a:/b:x'] }, /option "x"/],
      [{}, { Binds: ['/a:/b:constructor'] }, /option "constructor"/],
      [{}, { CpusetCpus: '1-' }, /HostConfig\.CpusetCpus: "1-": want processors/],
      [{}, { NanoCpus: 1e9, CpuQuota: 1 }, /give --cpus, or --cpu-quota/],
      [{}, { Binds: ['/a'] }, /want SOURCE:TARGET/],
      [{}, { Binds: ['/a:/b', '/c:/b'] }, /duplicate mount point: \/b/],
      [{}, { PortBindings: { 'x/tcp': [] } }, /"x\/tcp" is not a port/],
      [{}, { PortBindings: { '80/tcp': [{ HostPort: '9-1' }] } }, /want one port/],
      [{}, { PortBindings: { '80/tcp': [{ HostIp: '::1 }\nflush' }] } }, /is not an IP address/],
      [{}, { RestartPolicy: { Name: 'never' } }, /invalid restart policy "never"/],
      [
        {},
        { RestartPolicy: { Name: 'always', MaximumRetryCount: 1 } },
        /does not take a retry count/,
      ],
      [{}, { RestartPolicy: { Name: 'always' }, AutoRemove: true }, /can't create 'AutoRemove'/],
      [{}, { Memory: -1 }, /HostConfig\.Memory/],
    ];
    for (const [config, host, sentence] of cases) assert.match(refusal(config, host), sentence);
    assert.match(
      refusal({}, { NetworkMode: 'host' }, { net: {} }),
      /on network host cannot join other networks: net/,
    );
    assert.match(refusal({}, {}, { bridge: { Aliases: ['a'] } }), /EndpointsConfig\.bridge/);
  });
});

test('create: an unknown shoal.* label → refused, unless the image has it', () => {
  const create = (Labels: object, labels = {}) =>
    createRequestOf({ ...plain, Labels }, '', {
      image: makeImage('busybox', 'a', { labels }),
      cgroupVersion: '2',
    });
  assert.throws(() => create({ 'shoal.gpu': 'all' }), /mean shoal\.gpus\? \(Labels\./);
  for (const label of ['shoal.team', 'shoal.volumes.away']) {
    assert.equal(create({ [label]: 'move' }, { 'shoal.team': 'a' }).labels[label], 'move');
  }
});
