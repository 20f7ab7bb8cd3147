import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { messagesOf } from '#model/reasons/lacks';
import type { NetworkTable } from '#proto/gen/shoal';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTablePort,
  createTableService,
  EndpointState,
} from '#proto/gen/shoal';
import { keepNoLink } from '../sandbox/difference.ts';
import { nodeMark, nodeNumberMax, tunnelAddress, tunnelHardware } from '../sandbox/numbers.ts';
import { emptyState } from '../sandbox/state.ts';
import { planChanges } from '../sandbox/testing/plans.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import { desiredMesh, meshPorts } from './desired.ts';
import {
  describeSilentNodes,
  missesMax,
  ProbeTargets,
  probePeriodMs,
  TunnelProber,
} from './prober.ts';

const own = createTableNode({
  nodeId: 'a',
  number: 1,
  address: '192.0.2.1',
  gatewaySubnet: '10.255.1.0/24',
});
const peer = createTableNode({
  nodeId: 'b',
  number: 2,
  address: '192.0.2.2',
  gatewaySubnet: '10.255.2.0/24',
});
const table: NetworkTable = createNetworkTable({
  networkId: 'gw',
  vni: 4096,
  gateway: true,
  mtu: 1450,
  subnets: ['10.255.0.0/16'],
  nodes: [own, peer],
  endpoints: [
    createTableEndpoint({
      taskId: 't1',
      nodeId: 'b',
      serviceId: 'web',
      addresses: ['10.255.2.7'],
      state: EndpointState.ENDPOINT_READY,
    }),
  ],
  services: [
    createTableService({
      serviceId: 'web',
      ports: [createTablePort({ protocol: 6, published: 8080, target: 80 })],
    }),
    createTableService({
      serviceId: 'idle',
      ports: [createTablePort({ protocol: 17, published: 53, target: 53, hostIp: '192.0.2.9' })],
    }),
  ],
});
const probeTargets = (tables: readonly NetworkTable[], nodeId: string) =>
  new ProbeTargets(nodeId).next(tables);
const nothing = { state: emptyState, tables: [] };
const settings = { tunnelPort: 4789, hasEgressHook: true, hasIpv6: false };
const plan = (hasEgressHook: boolean): string =>
  renderSteps(
    planChanges(
      nothing,
      desiredMesh(table, own, new Set(), { ...settings, hasEgressHook }),
      'S',
      keepNoLink,
    ),
  );

test('mesh plan: new sandbox → tunnel, a route per node, published ports and the return route', () => {
  assert.equal(
    plan(true),
    `[node]
link add vx4096 netns S address 02:76:00:00:00:01 mtu 1450 \
type vxlan id 4096 dstport 4789 local 192.0.2.1 nolearning
[S]
link set vx4096 up
address replace 169.254.2.1/32 dev vx4096
address replace 10.255.1.1/32 dev vx4096
neighbour replace 169.254.2.2 dev vx4096 lladdr 02:76:00:00:00:02 nud permanent
neighbour replace 169.254.255.254 dev vx4096 lladdr 02:76:78:ff:ff:fe nud permanent
route replace 10.255.2.0/24 via 169.254.2.2 dev vx4096 onlink
route replace default via 169.254.255.254 dev vx4096 onlink table 1000
rule add fwmark 0x1000000/0xff000000 lookup 1000
fdb replace 02:76:00:00:00:02 dev vx4096 dst 192.0.2.2 self permanent
sysctl net.ipv4.conf.vx4096.rp_filter=0
table ip mesh
delete table ip mesh
table ip mesh {
  map published { type inet_proto . inet_service : verdict; }
  map marks { type ether_addr : mark; }
  map task_redirects { type ipv4_addr . inet_service : ipv4_addr . inet_service; }
  set task_ports { type ipv4_addr . inet_service; }
  chain svc_tcp_8080 {
    meta l4proto tcp dnat ip to numgen inc mod 1 map { 0 : 10.255.2.7 . 80 }
  }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
    iifname "upl" ip daddr 169.254.200.2 meta l4proto . th dport vmap @published
    iifname "v-*" dnat ip to ip daddr . tcp dport map @task_redirects
    ip saddr 169.254.200.1 dnat ip to ip daddr . tcp dport map @task_redirects
  }
  chain refusing {
    type filter hook input priority filter; policy accept;
    iifname "upl" ip daddr 169.254.200.2 meta l4proto { udp, sctp } reject
  }
  chain marking {
    type filter hook prerouting priority mangle; policy accept;
    ct mark 0x08000000 tcp flags rst accept
    ct mark 0x08000000 tcp dport != 0 reject with tcp reset
    iifname "vx*" ct direction original ct state new ct mark set ether saddr map @marks
    iifname "vx*" meta l4proto udp ct direction original ct mark set ether saddr map @marks
    iifname "v-*" ct direction reply ct mark != 0x00000000 meta mark set ct mark
  }
  chain errors {
    type route hook output priority mangle; policy accept;
    oifname "upl" meta l4proto != tcp ct direction reply ct mark != 0x00000000 meta mark set ct mark ip saddr set 169.254.2.1
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    oifname "vx*" ip saddr 169.254.200.1 snat to 10.255.1.1
  }
  chain opening {
    type filter hook prerouting priority filter; policy accept;
    iifname "v-*" ct state new ip daddr . tcp dport @task_ports meta mark set 0x04000000
  }
}
add element ip mesh published { tcp . 8080 : goto svc_tcp_8080 }
add element ip mesh marks { 02:76:00:00:00:02 : 0x01000002 }
table netdev mesh
delete table netdev mesh
table netdev mesh {
  map nodes { type mark : ether_addr; }
  chain returning {
    type filter hook egress device "vx4096" priority filter; policy accept;
    ether daddr 02:76:78:ff:ff:fe ether daddr set meta mark map @nodes
  }
}
add element netdev mesh nodes { 0x01000002 : 02:76:00:00:00:02 }`,
  );
});

const six = createTableEndpoint({
  taskId: 't1',
  nodeId: 'b',
  serviceId: 'web',
  addresses: ['10.255.2.7', 'fd73:686f:616c::aff:207'],
  state: EndpointState.ENDPOINT_READY,
});

test('mesh plan: node with IPv6 → the same routes and ports for IPv6', () => {
  const desired = desiredMesh({ ...table, endpoints: [six] }, own, new Set(), {
    ...settings,
    hasIpv6: true,
  });
  const text = renderSteps(planChanges(nothing, desired, 'S', keepNoLink));
  for (const lines of [
    'address replace fe80:76::1/64 dev vx4096 nodad',
    'neighbour replace fe80:76::2 dev vx4096 lladdr 02:76:00:00:00:02 nud permanent',
    'neighbour replace fe80:76::ffff dev vx4096 lladdr 02:76:78:ff:ff:fe nud permanent',
    'route replace fd73:686f:616c::aff:200/120 via fe80:76::2 dev vx4096 onlink',
    'route replace ::/0 via fe80:76::ffff dev vx4096 onlink table 1000',
    '-6 rule add fwmark 0x1000000/0xff000000 lookup 1000',
    `table ip6 mesh {
  map published { type inet_proto . inet_service : verdict; }
  map marks { type ether_addr : mark; }
  chain svc_tcp_8080 {
    meta l4proto tcp dnat ip6 to numgen inc mod 1 map { 0 : fd73:686f:616c::aff:207 . 80 }
  }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
    iifname "upl" ip6 daddr fd73:686f:616c::a9fe:c802 meta l4proto . th dport vmap @published
  }
  chain refusing {
    type filter hook input priority filter; policy accept;
    iifname "upl" ip6 daddr fd73:686f:616c::a9fe:c802 meta l4proto { udp, sctp } reject
  }
  chain marking {
    type filter hook prerouting priority mangle; policy accept;
    ct mark 0x08000000 tcp flags rst accept
    ct mark 0x08000000 tcp dport != 0 reject with tcp reset
    iifname "vx*" ct direction original ct state new ct mark set ether saddr map @marks
    iifname "vx*" meta l4proto udp ct direction original ct mark set ether saddr map @marks
    iifname "v-*" ct direction reply ct mark != 0x00000000 meta mark set ct mark
  }
  chain errors {
    type route hook output priority mangle; policy accept;
    oifname "upl" meta l4proto != tcp ct direction reply ct mark != 0x00000000 meta mark set ct mark
  }
}
add element ip6 mesh published { tcp . 8080 : goto svc_tcp_8080 }`,
    'meta l4proto tcp dnat ip to numgen inc mod 1 map { 0 : 10.255.2.7 . 80 }',
  ]) {
    assert.ok(text.includes(lines), `${lines}\n--- in\n${text}`);
  }
});

test('mesh plan: target port changes → each task gets connections on its own port', () => {
  const port = (published: number, target: number) =>
    createTablePort({ protocol: 6, published, target });
  const task = (taskId: string, address: string, ...ports: readonly [number, number][]) =>
    createTableEndpoint({
      taskId,
      nodeId: 'b',
      serviceId: 'web',
      addresses: [address],
      state: EndpointState.ENDPOINT_READY,
      ports: ports.map((each) => port(...each)),
    });
  const endpoints = [
    task('old', '10.255.2.7', [8080, 80]),
    task('new', '10.255.2.8', [8080, 8000], [8443, 443]),
  ];
  const services = [
    createTableService({ serviceId: 'web', ports: [port(8080, 8000), port(8443, 443)] }),
  ];
  const [rules = assert.fail('a table')] = desiredMesh(
    { ...table, endpoints, services },
    own,
    new Set(),
    settings,
  ).tables;
  assert.deepEqual(rules.targets.get('svc_tcp_8080')?.rules, [
    'meta l4proto tcp dnat ip to numgen inc mod 2 map ' +
      '{ 0 : 10.255.2.7 . 80, 1 : 10.255.2.8 . 8000 }',
  ]);
  assert.deepEqual(rules.targets.get('svc_tcp_8443')?.rules, [
    'meta l4proto tcp dnat ip to numgen inc mod 1 map { 0 : 10.255.2.8 . 443 }',
  ]);
});

test('mesh plan: SCTP port with session affinity → chosen by the client’s address', () => {
  const services = [
    createTableService({
      serviceId: 'web',
      affinity: true,
      ports: [createTablePort({ protocol: 132, published: 3868, target: 3868 })],
    }),
  ];
  const desired = desiredMesh({ ...table, endpoints: [six], services }, own, new Set(), {
    ...settings,
    hasIpv6: true,
  });
  const text = renderSteps(planChanges(nothing, desired, 'S', keepNoLink));
  for (const [family, address] of [
    ['ip', '10.255.2.7'],
    ['ip6', 'fd73:686f:616c::aff:207'],
  ]) {
    const rule = new RegExp(
      `meta l4proto sctp dnat ${family} to jhash ${family} saddr mod 1 seed 0x\\w+ ` +
        `map \\{ 0 : ${address} \\. 3868 \\}`,
    );
    assert.match(text, rule);
  }
  assert.ok(text.includes('published { sctp . 3868 : goto svc_sctp_3868 }'), text);
});

test('mesh plan: no IPv6 backends → port refused for IPv6', () => {
  const desired = desiredMesh(table, own, new Set(), { ...settings, hasIpv6: true });
  const [, six] = desired.tables.filter(
    ({ name, family }) => name === 'mesh' && family !== 'netdev',
  );
  assert.equal(six?.family, 'ip6');
  assert.equal(six?.maps.get('published')?.elements.size, 0);
});

test('mesh plan: IPv6 without the egress hook → a rule per node and family', () => {
  const options = { tunnelPort: 4789, hasEgressHook: false, hasIpv6: true };
  const text = renderSteps(
    planChanges(nothing, desiredMesh(table, own, new Set(), options), 'S', keepNoLink),
  );
  assert.ok(
    text.includes('route replace ::/0 via fe80:76::2 dev vx4096 onlink table 100002'),
    text,
  );
  assert.ok(text.includes('-6 rule add fwmark 0x1000002 lookup 100002'), text);
});

test('mesh plan: node with another address family → no tunnel entry; other tunnel port → used', () => {
  const far = { ...peer, address: '2001:db8::2' };
  const desired = desiredMesh(
    { ...table, nodes: [own, far], tunnelPort: 5789 },
    own,
    new Set(),
    settings,
  );
  assert.equal(desired.state.tunnels.size, 0);
  assert.equal(desired.state.links.get('vx4096')?.tunnel?.port, 5789);
});

test('mesh plan: no egress hook → a rule and a routing table per node', () => {
  const text = plan(false);
  assert.ok(text.includes('route replace default via 169.254.2.2 dev vx4096 onlink table 100002'));
  assert.ok(text.includes('rule add fwmark 0x1000002 lookup 100002'), text);
  assert.ok(!text.includes('netdev'), text);
});

test('mesh: ports of all services → with their host addresses', () => {
  assert.deepEqual(meshPorts(table), [
    { protocol: 'tcp', port: 8080, hostIp: '' },
    { protocol: 'udp', port: 53, hostIp: '192.0.2.9' },
  ]);
});

test('node numbers: all → distinct tunnel addresses, none reserved', () => {
  const seen = new Set<string>();
  for (let number = 0; number <= nodeNumberMax; number++) seen.add(tunnelAddress(number));
  assert.equal(seen.size, nodeNumberMax + 1);
  for (const taken of ['169.254.1.1', '169.254.200.1', '169.254.200.2', '169.254.255.254']) {
    assert.ok(!seen.has(taken), taken);
  }
  assert.equal(tunnelHardware(0x012345), '02:76:00:01:23:45');
  assert.equal(nodeMark(258), '0x01000102');
});

function prober({ firstSocketWorks = true } = {}) {
  const clock = new FakeClock();
  const asked: string[] = [];
  const answers = new Map<string, () => void>();
  const changes: string[] = [];
  const dead = new Set<string>();
  const closed: string[] = [];
  const opened: string[] = [];
  const probes = new TunnelProber({
    clock,
    open: (address, onAnswer) => {
      answers.set(address, onAnswer);
      opened.push(address);
      const works = firstSocketWorks || opened.length > 1;
      return {
        ask: () => {
          asked.push(address);
          if (works && !dead.has(address)) onAnswer();
        },
        close: () => closed.push(address),
      };
    },
    onChange: () => changes.push([...probes.silent].join()),
  });
  return { clock, asked, changes, dead, opened, closed, probes };
}

test('tunnel prober: three unanswered probes → silent; one answer → reachable at once', () => {
  const { clock, changes, dead, probes } = prober();
  probes.setTargets(new Map([['b', '10.255.2.1']]));
  probes.start();
  clock.advance(probePeriodMs * 3);
  assert.deepEqual(changes, []);
  dead.add('10.255.2.1');
  // The first probe follows the last answer; after it come the unanswered ones.
  clock.advance(probePeriodMs * missesMax);
  assert.deepEqual(changes, []);
  clock.advance(probePeriodMs);
  assert.deepEqual(changes, ['b']);
  dead.clear();
  clock.advance(probePeriodMs);
  assert.deepEqual(changes, ['b', '']);
  probes.stop();
  assert.equal(clock.pendingCount, 0);
});

test('tunnel prober: no node to probe → no timer, until there is one again', () => {
  const { clock, asked, probes } = prober();
  probes.start();
  assert.equal(clock.pendingCount, 0);
  for (const count of [1, 2]) {
    probes.setTargets(new Map([['b', '10.255.2.1']]));
    clock.advance(probePeriodMs);
    assert.equal(asked.length, count);
    probes.setTargets(new Map());
    clock.advance(probePeriodMs);
    assert.equal(clock.pendingCount, 0);
  }
});

test('tunnel prober: silent node leaves or gets another address → forgotten, socket closed', () => {
  const { clock, dead, opened, closed, probes } = prober();
  dead.add('10.255.2.1');
  probes.setTargets(new Map([['b', '10.255.2.1']]));
  probes.start();
  clock.advance(probePeriodMs * 5);
  assert.deepEqual([...probes.silent], ['b']);
  probes.setTargets(new Map([['b', '10.255.9.1']]));
  assert.deepEqual([...probes.silent], []);
  assert.equal(closed.at(-1), '10.255.2.1');
  assert.equal(opened.length - closed.length, 1);
  probes.stop();
});

test('tunnel prober: socket connected before the tunnel existed → replaced, the node answers', () => {
  const { clock, opened, probes } = prober({ firstSocketWorks: false });
  probes.setTargets(new Map([['b', '10.255.2.1']]));
  probes.start();
  clock.advance(probePeriodMs * (missesMax + 2));
  assert.deepEqual(opened, ['10.255.2.1', '10.255.2.1']);
  assert.deepEqual([...probes.silent], []);
  probes.stop();
});

test('tunnel prober: silent node → warning with the port that a firewall must allow', () => {
  const [warning = '', ...more] = messagesOf(
    describeSilentNodes(new Set(['b', 'gone']), table, 'a'),
  );
  assert.equal(more.length, 0);
  const node = table.nodes.find(({ nodeId }) => nodeId === 'b');
  assert.ok(
    warning.includes(`node ${node?.hostname}: nothing answers from ${node?.address} `),
    warning,
  );
  assert.match(warning, /each other's UDP port 4789; "shoal doctor"/);
  assert.equal(describeSilentNodes(new Set(['b']), table, 'a')[0]?.peerId, 'b');
  assert.deepEqual(describeSilentNodes(new Set(), table, 'a'), []);
  const nodes = table.nodes.map((row) => ({ ...row, isEncrypted: row.nodeId === 'a' }));
  const [encrypted] = describeSilentNodes(new Set(['b']), { ...table, nodes }, 'a');
  assert.match(encrypted?.message ?? '', /UDP port 51821/);
});

test('tunnel prober: targets → nodes with tasks on a shared network', () => {
  assert.deepEqual(probeTargets([table], 'a'), new Map([['b', '10.255.2.1']]));
  assert.deepEqual(probeTargets([table], 'b'), new Map());
  const idle = { ...table, endpoints: [] };
  assert.deepEqual(probeTargets([idle], 'a'), new Map());
  const lan = { ...table, networkId: 'lan', gateway: false, lan: true };
  assert.deepEqual(probeTargets([idle, lan], 'a'), new Map());
});

test('mesh plan: published ports → matched only on the sandbox’s own address', () => {
  const desired = desiredMesh(table, own, new Set(), { ...settings, hasIpv6: true });
  const rules = desired.tables.flatMap(({ hooks }) => hooks.get('prerouting') ?? []);
  const translating = rules.filter((rule) => rule.includes('@published'));
  assert.equal(translating.length, 2);
  for (const rule of translating)
    assert.match(rule, / ip6? daddr (169\.254\.200\.2|fd73:\S+c802) /);
});

test('mesh plan: datagram to a port without backends → refused before connection tracking', () => {
  const desired = desiredMesh({ ...table, endpoints: [] }, own, new Set(), {
    ...settings,
    hasIpv6: true,
  });
  const refusing = desired.tables.flatMap(({ hooks }) => hooks.get('refusing') ?? []);
  assert.equal(refusing.filter((line) => line.endsWith('{ udp, sctp } reject')).length, 2);
  assert.equal(refusing.filter((line) => line.includes('hook input')).length, 2);
});
