import assert from 'node:assert/strict';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { probeBareNode } from '#machine/network/probe/testing/probed-node';
import { otherLack } from '#model/reasons/lacks';
import { describeLack } from './checks/machine.ts';
import { parseListeners } from './read/listeners.ts';
import { reach, reachPeers, reachRegistries } from './read/reach.ts';
import { findingsAtEntrance, findingsOf, renderReport } from './report.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import type { Facts, Machine, SwarmSettings } from './types.ts';

const healthy: Facts = {
  machine: healthyMachine,
  info: idleInfo,
  settings: undefined,
  registries: [],
  peers: [],
};

/** The findings as `LEVEL MESSAGE`. */
function check(machine: Partial<Machine>, others: Partial<Facts> = {}): readonly string[] {
  const facts = { ...healthy, ...others, machine: { ...healthyMachine, ...machine } };
  return findingsOf(facts).map(({ Kind, Text }) => `${Kind} ${Text}`);
}

const builder = (version: string | undefined): Partial<Machine> => ({
  builder: { version, hasNetavark: false },
});
const disk = (change: Partial<Machine['disk']>): Partial<Machine> => ({
  disk: { ...healthyMachine.disk, ...change },
});

/** One fault each, and the beginning of its finding. */
const faults: readonly (readonly [fault: Partial<Machine>, finding: string])[] = [
  [{ missingPrograms: ['ip', 'runc'] }, 'problem programs are missing: ip, runc'],
  [{ controllers: new Set(['cpu', 'pids']) }, 'advice the cgroup controller memory is missing'],
  [{ hasSeccomp: false }, 'advice the kernel has no seccomp'],
  [{ firewallProblems: ['unreadable'] }, 'advice unreadable'],
  [disk({ freeBytes: 5e8 }), 'problem only 476 MiB are free at /var/lib/shoal'],
  [disk({ freeBytes: 5e9 }), 'advice only 5% are free at /var/lib/shoal'],
  [disk({ freeFiles: 10 }), 'advice only 10 more files fit on the disk'],
  [disk({ type: 0x6969 }), 'problem /var/lib/shoal is on NFS'],
  [{ isTimeSynchronized: false }, 'advice the clock is not synchronized'],
  [{ resolvConf: '# nameserver 192.0.2.1\n' }, 'problem no name server'],
  [builder(undefined), 'advice this node cannot build images without buildah'],
  [builder('buildah version 1.23.1 ('), 'advice builds need buildah 1.28 or newer'],
  [builder('buildah version 1.39.3 ('), 'advice this version of buildah does not start'],
  [
    { builder: { ...healthyMachine.builder, sandboxFailure: 'mount: permission denied' } },
    'advice the sandbox for builds does not start: mount: permission denied',
  ],
  [{ isDockerRunning: true }, 'advice a Docker Engine runs'],
  [{ isDockerRunning: true, isInTakeover: true }, 'advice Shoal is taking over the swarm'],
  [{ shellProxy: 'http://proxy:3128' }, 'advice this shell uses the proxy http://proxy:3128'],
  [
    { listeners: [{ protocol: 'tcp', port: 2377, isOnAllAddresses: true }] },
    'problem port 2377/tcp is in use',
  ],
  [
    {
      listeners: [{ protocol: 'udp', port: 51821, isOnAllAddresses: true }],
      takenWireguardPort: 'port 51821/udp is taken by netclient (process 7)',
    },
    'problem port 51821/udp is taken by netclient (process 7)',
  ],
];

test('doctor: a healthy machine → no finding; with one fault → one finding', () => {
  assert.deepEqual(check({}), []);
  assert.deepEqual(check(disk({ totalFiles: 0, freeFiles: 0 })), []);
  for (const [fault, expected] of faults) {
    const [first = '', ...others] = check(fault);
    assert.deepEqual([first.slice(0, expected.length), others], [expected, []]);
  }
});

test('doctor: beside a Docker Engine → no command stops or prunes that engine', () => {
  for (const [fault] of faults) {
    const machine = { ...healthyMachine, ...fault, isDockerRunning: true };
    for (const { Remedy } of findingsOf({ ...healthy, machine })) {
      assert.doesNotMatch(Remedy, /docker/);
    }
  }
  assert.match(check({ isDockerRunning: true }).join(), /Stopping the engine stops its containers/);
});

test('doctor: features that the network probe misses → each with a command', async () => {
  const probe = await probeBareNode();
  assert.ok(probe.lacks.length > 8);
  for (const lack of probe.lacks) assert.ok(describeLack(lack, 'apt-get').Remedy, lack.code);
  const levels = probe.lacks.map((lack) => describeLack(lack, 'apt-get').Kind);
  assert.ok(levels.includes('problem') && levels.includes('advice'));
});

test('doctor: no daemon → says how to start it; its warnings → not repeated', () => {
  assert.deepEqual(check({}, { info: undefined }), ['advice shoald does not answer on its socket']);
  const info = {
    ...idleInfo,
    Warnings: ['WARNING: something', 'Without x, y', 'The firewall chain a drops'],
    ShoalWarnings: [
      { Code: 'firewall-drops', Subject: 'a', Message: 'The firewall chain a drops' },
    ],
    Swarm: { ...idleInfo.Swarm, Warnings: ['something'] },
  };
  assert.deepEqual(check({ networkLacks: [otherLack('Without x, y')] }, { info }), [
    'advice Without x, y',
    'advice something',
  ]);
});

const settings: SwarmSettings = {
  isLocked: true,
  certificateDays: 90,
  dataPathAddress: '198.51.100.1',
  plainOverlays: [],
  nodes: 3,
  managers: 3,
};
const member = {
  ...idleInfo,
  Swarm: {
    ...{ ...idleInfo.Swarm, NodeID: 'n1', NodeAddr: '192.0.2.1', ControlAvailable: true },
    RemoteManagers: [{ NodeID: 'n1', Addr: '192.0.2.1:2377' }],
  },
};

test('doctor: settings of the swarm → rules of the CIS benchmark that they break', () => {
  const links = [
    ...healthyMachine.links,
    { name: 'eth1', mtuBytes: 1_500, addresses: ['10.0.0.1'] },
  ];
  const listener = { protocol: 'tcp', port: 2377, isOnAllAddresses: false } as const;
  const numbers = (listeners: Machine['listeners'], change: Partial<SwarmSettings>) => {
    const changed = { ...settings, ...change };
    return check({ links, listeners }, { info: member, settings: changed }).map(
      (text) => /^advice (7\.\d+): /.exec(text)?.[1],
    );
  };
  assert.deepEqual(numbers([listener], {}), []);
  const worst = {
    ...{ isLocked: false, certificateDays: 365, dataPathAddress: '' },
    ...{ plainOverlays: ['web'], managers: 9 },
  };
  const expected = ['7.2', '7.3', '7.4', '7.6', '7.8', '7.10'];
  assert.deepEqual(numbers([{ ...listener, isOnAllAddresses: true }], worst), expected);
});

test('doctor: before joining → what would fail is a problem', () => {
  const Message = 'Without a, no container starts: b';
  const ShoalWarnings = [{ Code: 'no-namespaces', Subject: '', Message }];
  const info = { ...idleInfo, Warnings: [Message, 'Without c, d'], ShoalWarnings };
  const peers = [{ address: 'm1:2377', problem: 'refused' }];
  const machine = { ...healthyMachine, isDockerRunning: true };
  assert.deepEqual(
    findingsAtEntrance({ machine, info, peers })
      .filter(({ Kind }) => Kind === 'problem')
      .map(({ Text }) => Text),
    [
      'Without a, no container starts: b',
      'the manager m1:2377 cannot be reached: refused; add the address of this machine to its firewall. If it is there already, run "shoal doctor" on that manager',
    ],
  );
});

test('doctor: report → grouped by topic, with commands', () => {
  const facts = { ...healthy, machine: { ...healthyMachine, missingPrograms: ['nft'] as const } };
  const text = renderReport(findingsOf(facts), facts);
  assert.equal(
    text.split('\n').slice(0, 4).join('\n'),
    `Kernel
  PROBLEM  programs are missing: nft
           apt-get install nftables
Firewall: ok`,
  );
  assert.doesNotMatch(text, /CIS/);
});

test('doctor: /proc/net/tcp and udp → sockets that listen', () => {
  const head = '  sl  local_address rem_address   st tx_queue rx_queue\n';
  const tcp = `${head}   0: 00000000:0949 00000000:0000 0A 0:0
   1: 0100007F:1F90 00000000:0000 0A 0:0
   2: 0100007F:1F90 0100007F:8000 01 0:0\n`;
  assert.deepEqual(parseListeners(tcp, 'tcp'), [
    { protocol: 'tcp', port: 2377, isOnAllAddresses: true },
    { protocol: 'tcp', port: 8080, isOnAllAddresses: false },
  ]);
  const udp = `${head} 12: 00000000000000000000000000000000:12B5 00000000:0000 07 0:0\n`;
  assert.deepEqual(parseListeners(udp, 'udp'), [
    { protocol: 'udp', port: 4789, isOnAllAddresses: true },
  ]);
});

test('doctor: registries → only configured ones, through their proxy', async () => {
  const seen: string[] = [];
  const record = async (host: string, port: number): Promise<string | undefined> => {
    seen.push(`${host}:${port}`);
    return port === 80 || host === 'dead.example' ? 'refused' : undefined;
  };
  const IndexConfigs = {
    'docker.io': { Mirrors: ['https://mirror.example'] },
    'plain.example': { Mirrors: [] },
    'dead.example:5000': { Mirrors: [] },
  };
  const info = { ...idleInfo, HttpsProxy: 'http://proxy:3128', RegistryConfig: { IndexConfigs } };
  const found = await reachRegistries({ ...info, NoProxy: '.example' }, record);
  assert.deepEqual(found, [
    { address: 'plain.example', problem: undefined },
    { address: 'dead.example:5000', problem: 'refused' },
    { address: 'https://mirror.example', problem: undefined },
  ]);
  assert.ok(!seen.some((target) => target.includes('docker.io')));
  seen.length = 0;
  const mirrorOnly = { IndexConfigs: { 'docker.io': IndexConfigs['docker.io'] } };
  await reachRegistries({ ...info, RegistryConfig: mirrorOnly }, record);
  assert.deepEqual(seen, ['proxy:3128']);
});

test('doctor: a manager that listens → reached; after it stopped → the reason', async () => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.deepEqual(await reachPeers([address], reach), [{ address, problem: undefined }]);
  await new Promise((resolve) => server.close(resolve));
  const [after] = await reachPeers([address], reach);
  assert.match(after?.problem ?? '', /ECONNREFUSED/);
});

test('doctor: a small MTU → advice only with an IPv6 network, and never a command', () => {
  const machine = {
    ...healthyMachine,
    links: [{ name: 'eth0', mtuBytes: 1_400, addresses: ['192.0.2.1'] }],
  };
  const found = (...subnets: string[]) =>
    findingsOf({ ...healthy, machine, overlays: [{ name: 'web', subnets }] });
  assert.deepEqual(found('10.0.0.0/24'), []);
  const [finding, ...others] = found('10.0.0.0/24', 'fd00:1::/64');
  assert.match(finding?.Text ?? '', /^the MTU of eth0 is 1400 bytes.* create web without IPv6/);
  assert.deepEqual([finding?.Remedy, others], ['', []]);
});

test('doctor: the swarm hides networks of the machine → names the block and the overlay', () => {
  const overlays = [{ name: 'web', subnets: ['10.0.1.0/24'] }];
  const routed = ['169.254.200.2', '10.240.0.0/22', '10.240.2.0/23'];
  const found = (...own: string[]): string =>
    check({ addresses: { own, routed } }, { overlays }).join();
  assert.equal(found('10.240.64.0/24', '10.0.2.0/24'), '');
  assert.match(
    found('10.240.2.0/24'),
    /^problem this machine uses 10.240.2.0\/24, which overlaps 10.240.2.0\/23, the gateway block/,
  );
  assert.match(found('10.0.0.0/16'), /^advice this machine uses 10.0.0.0\/16, .* of network web/);
  assert.doesNotMatch(found('10.0.0.0/8'), /problem/);
});

test('doctor: Docker has taken the subnet of a bridge network → a problem, except in a takeover', () => {
  const addresses = { own: ['172.17.0.0/16', '172.19.0.0/16'], routed: ['172.19.0.0/16'] };
  assert.match(check({ addresses }).join(), /^problem 172.19.0.0\/16 is the subnet of both/);
  assert.doesNotMatch(check({ addresses, isInTakeover: true }).join(), /subnet of both/);
});
