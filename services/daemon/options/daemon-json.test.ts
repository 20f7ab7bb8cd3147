import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { builtInDefaults } from '#machine/containers/defaults';
import { knownKeys, parseConfigFile } from './daemon-json.ts';
import { flagsFrom } from './testing/flags.ts';

const fromJson = (json: object, otherFile = '') =>
  flagsFrom({ text: JSON.stringify(json), otherFile });

test('daemon.json: the keys for containers and networks → the same defaults as their flags', () => {
  const { defaults } = fromJson({
    'log-driver': 'local',
    'log-opts': { 'max-size': '10m', 'max-file': 3 },
    dns: ['192.0.2.53'],
    'dns-search': ['a.test'],
    'dns-opts': ['ndots:2'],
    'host-gateway-ip': '192.0.2.1',
    'default-address-pools': [
      { base: '10.9.0.1/16', size: 24 },
      { Base: 'FD09::/64', Size: 48 },
    ],
    'default-network-opts': { bridge: { 'com.docker.network.driver.mtu': '1300' } },
    bip: '192.168.9.5/24',
    'fixed-cidr': '192.168.9.128/25',
    mtu: 1400,
    ip: '127.0.0.1',
    icc: false,
    'ip-forward-no-drop': true,
    'default-ulimits': { memlock: { Name: 'memlock', Soft: -1, Hard: -1 }, core: { hard: 4 } },
    'default-shm-size': '1M',
    'no-new-privileges': true,
  });
  assert.deepEqual(defaults, {
    ...builtInDefaults,
    log: { name: 'local', options: { 'max-size': '10m', 'max-file': '3' } },
    dns: { nameservers: ['192.0.2.53'], search: ['a.test'], options: ['ndots:2'] },
    hostGatewayIps: ['192.0.2.1'],
    addressing: {
      pools: [
        { base: '10.9.0.0/16', size: 24 },
        { base: 'fd09::/64', size: 64 },
      ],
      reserved: ['10.240.0.0/12'],
      bridge: { subnet: '192.168.9.0/24', gateway: '192.168.9.5', range: '192.168.9.128/25' },
    },
    networkOptions: { bridge: { 'com.docker.network.driver.mtu': '1300' } },
    mtuBytes: 1400,
    hostIp: '127.0.0.1',
    isBridgeIsolating: true,
    routesOtherNetworks: true,
    ulimits: [
      { name: 'memlock', soft: -1, hard: -1 },
      { name: 'core', soft: 0, hard: 4 },
    ],
    shmBytes: 1_048_576,
    noNewPrivileges: true,
  });
  const args = `--log-driver local --log-opt max-size=10m --log-opt max-file=3 --dns 192.0.2.53
    --dns-search a.test --dns-opt ndots:2 --host-gateway-ip 192.0.2.1 --bip 192.168.9.5/24
    --default-address-pool base=10.9.0.0/16,size=24 --default-address-pool base=fd09::/64,size=64
    --default-network-opt bridge=com.docker.network.driver.mtu=1300 --fixed-cidr 192.168.9.128/25
    --mtu 1400 --ip 127.0.0.1 --icc=false --default-ulimit memlock=-1 --default-ulimit core=0:4
    --default-shm-size 1m --no-new-privileges --ip-forward-no-drop`.split(/\s+/);
  assert.deepEqual(flagsFrom({ args }).defaults, defaults);
});

test('daemon.json: an empty file, or empty values → as without them', () => {
  const empty = { bip: '', mtu: 0, dns: [], 'log-opts': {}, 'userns-remap': '', 'data-root': null };
  assert.deepEqual(fromJson(empty), flagsFrom({ text: ' \r\n' }));
});

test('daemon.json: only an MTU for bridge networks → also for the way out, which they share', () => {
  const json = { 'default-network-opts': { bridge: { 'com.docker.network.driver.mtu': '1300' } } };
  assert.equal(fromJson(json).defaults.mtuBytes, 1300);
});

test('daemon.json: sockets beside those of the systemd unit, a slice, a level of dockerd → taken', () => {
  const text =
    '{"hosts": ["fd://", "unix://"], "cgroup-parent": "a-b.slice", "log-level": "fatal"}';
  const { hosts, cgroupParent, logLevel } = flagsFrom({ text, args: ['-H', 'fd://'] });
  assert.deepEqual(
    [hosts, cgroupParent, logLevel],
    [['fd://', 'unix:///run/docker.sock'], '/a.slice/a-b.slice', 'error'],
  );
});

test('daemon.json: a seccomp profile and generic resources → read', () => {
  const profile = '{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": []}';
  const json = { 'seccomp-profile': '/p', 'node-generic-resources': ['gpu=a', 'gpu=b', 'disk=2'] };
  const { seccomp, genericResources } = fromJson(json, profile).defaults;
  assert.deepEqual(seccomp, { name: '/p', profile });
  assert.deepEqual(
    genericResources.map((each) => (each.namedResourceSpec ?? each.discreteResourceSpec)?.value),
    ['a', 'b', 2],
  );
});

test('daemon.json: values that cannot matter → ignored, each with a reason', () => {
  const json = {
    'live-restore': false,
    iptables: true,
    features: { buildkit: true },
    builder: { gc: { enabled: true } },
    'storage-driver': 'overlay2',
    'exec-opts': ['native.cgroupdriver=systemd'],
    'fixed-cidr-v6': 'fd00::/80',
    'selinux-enabled': false,
  };
  const { ignored, problems, values } = parseConfigFile(JSON.stringify(json), 'f');
  assert.deepEqual([Object.keys(ignored), problems, values], [Object.keys(json), [], {}]);
});

const refused: readonly [key: string, value: unknown, reason: RegExp][] = [
  ['userns-remap', 'default', /root of the node/],
  ['authorization-plugins', ['opa'], /shoal user add/],
  ['selinux-enabled', true, /less confined/],
  ['iptables', false, /publish private ports/],
  ['iptables', 'true', /publish private ports/],
  ['ip-masq', false, /--internal/],
  ['bridge', 'none', /--network none/],
  ['default-runtime', 'runsc', /give it a valid entry in "runtimes"/],
  ['storage-opts', ['overlay2.size=1G'], /no disk quota/],
  ['features', { cdi: false }, /cannot be turned off/],
  ['builder', { entitlements: { 'network-host': false } }, /cannot forbid/],
  ['fixed-cidr-v6', '2a01:4f8::/80', /routed IPv6/],
  ['seccomp-profile', '/p', /not JSON/],
  ['log-driver', 'loki', /available are .*syslog/],
  ['log-opts', { 'max-sise': '1m' }, /unknown log opt 'max-sise'/],
  ['dns', ['8.8.8.8,1.1.1.1'], /not an IP address/],
  ['dns', '8.8.8.8', /list of strings/],
  ['dns-search', ['a\nnameserver 192.0.2.1'], /not a domain/],
  ['bip', '172.26.0.0/16', /such as 172.26.0.1\/16/],
  ['bip', '172.26.0.1', /must be like/],
  ['bip', '10.250.0.1/24', /the swarm gives its tasks/],
  ['bip', '127.0.0.1/8', /reserved addresses/],
  ['mtu', 900, /from 1280/],
  ['default-address-pools', [{ base: '10.9.0.0/16', size: 256 }], /at most 30/],
  ['default-address-pools', [{ base: '10.9.0.0/16' }], /a base and a size/],
  ['default-ulimits', { files: { Soft: 1, Hard: 1 } }, /no limit files/],
  ['default-ulimits', { nofile: { Soft: 9, Hard: 1 } }, /above its hard limit/],
  ['default-ulimits', { nofile: 1024 }, /must be like/],
  [
    'default-network-opts',
    { bridge: { 'com.docker.network.host_ipv4': '192.0.2.1' } },
    /not available/,
  ],
  ['node-generic-resources', ['gpu=1', 'gpu=a'], /one count, or different names/],
  ['log_driver', 'local', /did you mean "log-driver"/],
  ['insecure-registrys', [], /did you mean "insecure-registries"/],
  ['constructor', 1, /unknown option: remove it/],
];
for (const [key, value, reason] of refused) {
  test(`daemon.json: "${key}": ${JSON.stringify(value)} → refused with advice`, () => {
    const message = new RegExp(`a problem:\n  - "${key}": .*${reason.source}`);
    assert.throws(() => fromJson({ [key]: value }), { code: 'invalid_argument', message });
  });
}

test('daemon.json: problems of several kinds → all reported at once', () => {
  const text = '{"dsn": [], "icc": "no", "userns-remap": "default", "mtu": 1, "debug": true}';
  assert.throws(
    () => flagsFrom({ text, args: ['--debug', '--dns', 'x'] }),
    /6 problems:\n.*"dsn".*\n.*"icc".*\n.*"userns-remap".*\n.*"debug".*\n.*--dns.*\n.*"mtu"/,
  );
});

test('daemon.json: a comma after the last key → refused with its line', () => {
  assert.throws(() => flagsFrom({ text: '{\n"debug": true,\n}' }), /on line 3 .*no comma after/);
});

test('daemon.json: every key → named in the manual', async () => {
  const page = await readFile(
    join(import.meta.dirname, '../../../docs/reference/shoald.md'),
    'utf8',
  );
  const missing = knownKeys.filter(
    (key) => !key.startsWith('nats-') && !page.includes(`\`${key}\``),
  );
  assert.deepEqual(missing, []);
});

test('daemon.json: credential helpers → rules; a path, a URL or no stacks → refused', () => {
  const rule = { registry: 'r.test:5000', helper: 'ecr-login', stacks: ['shop', 'blog'] };
  const read = (value: unknown): unknown =>
    fromJson({ 'registry-credential-helpers': value }).registries.credentialHelpers;
  assert.deepEqual(read([rule]), [rule]);
  assert.throws(() => read([{ ...rule, helper: '../bin/x' }]), /not the name of a credential/);
  assert.throws(() => read([{ ...rule, registry: 'https://r.test' }]), /must be HOST\[:PORT\]/);
  assert.throws(() => read([{ ...rule, stacks: [] }]), /and stacks or "\*"/);
  for (const value of [rule, [{ ...rule, stacks: 'shop' }], [{ ...rule, stack: 'shop' }]]) {
    assert.throws(() => read(value), /must be like/);
  }
});

test('daemon.json: ip is 0.0.0.0 or :: → both families, or only IPv6, as in Docker', () => {
  const addresses = ['0.0.0.0', '::'].map((ip) => fromJson({ ip }).defaults.hostIp);
  assert.deepEqual(addresses, ['', '::']);
});
