import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import type { NetworkTable } from '#proto/gen/shoal';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTableService,
  EndpointState,
} from '#proto/gen/shoal';
import { ModelNamespace } from '../kernel/testing/model-namespace.ts';
import { backendsOf } from '../rows/backends.ts';
import type { DesiredSandbox } from '../sandbox/desired.ts';
import { keepNoLink } from '../sandbox/difference.ts';
import { parseTable, renderTable } from '../sandbox/nft-table.ts';
import { emptyState } from '../sandbox/state.ts';
import { describeDifference, planChanges } from '../sandbox/testing/plans.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import type { OverlayEndpoint } from './desired.ts';
import { desiredOverlay } from './desired.ts';
import { planContainerSide } from './inside.ts';

const options = { nodeId: 'a', tunnelPort: 4789 };
const none: ReadonlySet<string> = new Set();
const nothing = { state: emptyState, tables: [] };

const node = (nodeId: string, number: number) =>
  createTableNode({ nodeId, number, address: `192.0.2.${number}` });
const endpoint = (taskId: string, nodeId: string, address: string, state: EndpointState) =>
  createTableEndpoint({ taskId, nodeId, serviceId: 'web', addresses: [address], state });
const { ENDPOINT_READY: ready, ENDPOINT_DRAINING: draining } = EndpointState;

const front: NetworkTable = createNetworkTable({
  networkId: 'front',
  vni: 4097,
  subnets: ['10.0.1.0/24'],
  mtu: 1450,
  nodes: [node('a', 1), node('b', 2)],
  endpoints: [
    endpoint('t1', 'a', '10.0.1.2', ready),
    endpoint('t2', 'b', '10.0.1.3', ready),
    endpoint('t3', 'b', '10.0.1.4', draining),
  ],
  services: [
    createTableService({ serviceId: 'web', virtualIps: ['10.0.1.200'] }),
    createTableService({ serviceId: 'idle', virtualIps: ['10.0.1.201'] }),
  ],
});
const container: OverlayEndpoint = {
  containerId: '0123456789abcdef'.repeat(4),
  namespace: 'c1',
  device: 'eth1',
  addresses: ['10.0.1.2'],
};

function desiredOf(table: NetworkTable, ports = [container], silent = none): DesiredSandbox {
  const desired = desiredOverlay(table, ports, silent, options);
  assert.ok(desired !== undefined, 'the own node is in the table');
  return desired;
}

test('overlay: a task → keeps its connections until it is given up and its node is silent', () => {
  const givenUp = {
    ...front,
    endpoints: front.endpoints.map((it) => ({ ...it, isGivenUp: true })),
  };
  const all = ['10.0.1.2', '10.0.1.3', '10.0.1.4'];
  assert.deepEqual([...backendsOf(front, new Set(['b']))], all);
  assert.deepEqual([...backendsOf(givenUp, none)], all);
  assert.deepEqual([...backendsOf(givenUp, new Set(['b']))], ['10.0.1.2']);
});

test('overlay: the machine lacks its address → a tunnel without a source, which is kept', () => {
  const tunnelWith = (...localAddresses: string[]) => {
    const desired = must(desiredOverlay(front, [], none, { ...options, localAddresses }), 'a row');
    return { state: desired.state, link: must(desired.state.links.get('vx4097'), 'a link') };
  };
  assert.equal(tunnelWith('10.0.0.5', '192.0.2.1').link.tunnel?.local, '192.0.2.1');
  const { state, link } = tunnelWith('10.0.0.5');
  assert.equal(link.tunnel?.local, '0.0.0.0');
  const asRead = { ...link, tunnel: { ...link.tunnel, local: '' } };
  const observed = { ...state, links: new Map([['vx4097', asRead]]) };
  const desired = { state, tables: [] };
  assert.deepEqual(describeDifference({ state: observed, tables: [] }, desired, keepNoLink), []);
});

test('overlay plan: new namespace → routes first, then virtual addresses', () => {
  assert.equal(
    renderSteps(planChanges(nothing, desiredOf(front), 'S', keepNoLink)),
    `[node]
link add vx4097 netns S address 02:76:00:00:00:01 mtu 1450 \
type vxlan id 4097 dstport 4789 local 192.0.2.1 nolearning
[S]
link add v-0123456789ab mtu 1450 type veth \
peer name eth1 mtu 1450 address 02:67:0a:00:01:02 netns c1
link set vx4097 up
link set v-0123456789ab up
address replace 169.254.2.1/32 dev vx4097
address replace 169.254.1.1/32 dev lo
address replace 169.254.1.1/32 dev v-0123456789ab
neighbour replace 169.254.2.2 dev vx4097 lladdr 02:76:00:00:00:02 nud permanent
neighbour replace 10.0.1.2 dev v-0123456789ab lladdr 02:67:0a:00:01:02 nud permanent
route replace unreachable 10.0.1.0/24
route replace 10.0.1.3 via 169.254.2.2 dev vx4097 onlink
route replace 10.0.1.4 via 169.254.2.2 dev vx4097 onlink
route replace 10.0.1.2 dev v-0123456789ab
fdb replace 02:76:00:00:00:02 dev vx4097 dst 192.0.2.2 self permanent
sysctl net.ipv4.conf.vx4097.rp_filter=0
table inet balancer
delete table inet balancer
table inet balancer {
  map vips4 { type ipv4_addr : verdict; }
  map vips6 { type ipv6_addr : verdict; }
  set empty4 { type ipv4_addr; }
  set empty6 { type ipv6_addr; }
  set hairpin4 { type ipv4_addr . ipv4_addr; }
  set hairpin6 { type ipv6_addr . ipv6_addr; }
  chain svc_web_10_0_1_200 {
    dnat ip to numgen inc mod 2 map { 0 : 10.0.1.2, 1 : 10.0.1.3 }
  }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
    ip daddr vmap @vips4
    ip6 daddr vmap @vips6
  }
  chain refusing {
    type filter hook prerouting priority dstnat - 1; policy accept;
    ct mark 0x08000000 tcp flags rst accept
    ct mark 0x08000000 tcp dport != 0 reject with tcp reset
    ct status dnat accept
    ct state invalid accept
    ip daddr @empty4 meta l4proto tcp reject with tcp reset
    ip daddr @empty4 reject with icmp port-unreachable
    ip6 daddr @empty6 meta l4proto tcp reject with tcp reset
    ip6 daddr @empty6 reject with icmpv6 port-unreachable
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    ct status dnat ip saddr . ip daddr @hairpin4 snat ip to 10.0.1.1
  }
}
add element inet balancer vips4 { 10.0.1.200 : goto svc_web_10_0_1_200 }
add element inet balancer empty4 { 10.0.1.201 }
add element inet balancer hairpin4 { 10.0.1.2 . 10.0.1.2 }`,
  );
});

test('overlay plan: network with IPv6 → source addresses checked on containers’ links', () => {
  const both = { ...front, subnets: [...front.subnets, 'fd00::/64'] };
  const checked = renderSteps(planChanges(desiredOf(front), desiredOf(both), 'S', keepNoLink));
  assert.ok(
    checked.includes(`table ip6 sources
delete table ip6 sources
table ip6 sources {
  chain sources {
    type filter hook prerouting priority raw; policy accept;
    iifname "v-*" ip6 saddr != fe80::/10 fib saddr . iif oif missing drop
  }
}`),
    checked,
  );
  const missing = { ...desiredOf(both), tables: desiredOf(both).tables.slice(0, 1) };
  assert.deepEqual(describeDifference(missing, desiredOf(both), keepNoLink), [
    'missing nft table ip6 sources',
  ]);
  assert.ok(!renderTable(desiredOf(both).tables[0] ?? assert.fail('a table')).includes('fib'));
});

test('overlay plan: one backend replaced → new route, then the chain, then the old route goes', () => {
  const after = {
    ...front,
    endpoints: [...front.endpoints.slice(0, 1), endpoint('t4', 'b', '10.0.1.5', ready)],
  };
  assert.equal(
    renderSteps(planChanges(desiredOf(front), desiredOf(after), 'S', keepNoLink)),
    `[S]
route replace 10.0.1.5 via 169.254.2.2 dev vx4097 onlink
add chain inet balancer svc_web_10_0_1_200
flush chain inet balancer svc_web_10_0_1_200
add rule inet balancer svc_web_10_0_1_200 dnat ip to \
numgen inc mod 2 map { 0 : 10.0.1.2, 1 : 10.0.1.5 }
[S]
route delete 10.0.1.3 via 169.254.2.2 dev vx4097 onlink
route delete 10.0.1.4 via 169.254.2.2 dev vx4097 onlink`,
  );
});

test('overlay plan: no backend left, or its node silent → connections are refused', () => {
  const alone = { ...front, endpoints: front.endpoints.slice(1, 2) };
  const idle = { ...front, endpoints: [] };
  for (const desired of [desiredOf(idle, []), desiredOf(alone, [], new Set(['b']))]) {
    const text = renderSteps(planChanges(desiredOf(alone, []), desired, 'S', keepNoLink));
    assert.ok(text.includes('delete element inet balancer vips4 { 10.0.1.200 }'), text);
    assert.ok(text.includes('add element inet balancer empty4 { 10.0.1.200 }'), text);
    assert.ok(text.includes('delete chain inet balancer svc_web_10_0_1_200'), text);
  }
});

test('overlay plan: session affinity → chosen by the client’s address, equally on all nodes', () => {
  const services = [
    createTableService({ serviceId: 'web', virtualIps: ['10.0.1.200'], affinity: true }),
  ];
  const sticky = { ...front, services };
  const text = renderTable(desiredOf(sticky).tables[0] ?? assert.fail('a table'));
  const other = desiredOverlay(sticky, [], none, { ...options, nodeId: 'b' });
  assert.match(text, /jhash ip saddr mod 2 seed 0x[0-9a-f]+ map \{ 0 : 10\.0\.1\.2, /);
  assert.deepEqual(other?.tables[0]?.targets, desiredOf(sticky).tables[0]?.targets);
});

test('overlay plan: container reaches itself over IPv6 → source is the subnet’s first address', () => {
  for (const [subnet, first] of [
    ['fd00::/64', 'fd00::1'],
    ['fd00::1:0:0/96', 'fd00::1:0:1'],
    ['fd00:1:2:3:4:5:6:0/112', 'fd00:1:2:3:4:5:6:1'],
  ] as const) {
    const [table = assert.fail('a table')] = desiredOf({ ...front, subnets: [subnet] }).tables;
    assert.match(renderTable(table), new RegExp(`@hairpin6 snat ip6 to ${first}\n`), subnet);
  }
});

test('overlay plan: two nodes swap addresses → tunnel entries follow', () => {
  const at = (b: string, c: string): DesiredSandbox => {
    const nodes = [node('a', 1), { ...node('b', 2), address: b }, { ...node('c', 3), address: c }];
    return desiredOf({ ...front, nodes });
  };
  const before = at('192.0.2.2', '192.0.2.3');
  const after = at('192.0.2.3', '192.0.2.2');
  const kernel = new ModelNamespace();
  kernel.run(planChanges(kernel.observed(before.tables), before, 'S', keepNoLink));
  kernel.run(planChanges(kernel.observed(after.tables), after, 'S', keepNoLink));
  assert.deepEqual([...kernel.state.tunnels].sort(), [...after.state.tunnels].sort());
});

test('overlay plan: links of containers that may attach again → kept', () => {
  const observed = { ...desiredOf(front), tables: desiredOf(front).tables };
  const text = renderSteps(planChanges(observed, desiredOf(front, []), 'S', () => true));
  assert.ok(!text.includes('link delete'), text);
  assert.ok(
    renderSteps(planChanges(observed, desiredOf(front, []), 'S', keepNoLink)).includes(
      'link delete v-',
    ),
  );
});

test('overlay: own node missing in the table → no desired state', () => {
  assert.equal(desiredOverlay({ ...front, nodes: [node('b', 2)] }, [], none, options), undefined);
});

test('overlay container: IPv4 and IPv6 → an address and a route for each', () => {
  const both = { ...container, addresses: ['10.0.1.2', 'fd00::2'] };
  assert.equal(
    renderSteps(planContainerSide(both, ['10.0.1.0/24', 'fd00::/64'])),
    `[c1]
link set eth1 up
address replace 10.0.1.2/24 dev eth1 brd + noprefixroute
address replace fd00::2/64 dev eth1 nodad noprefixroute
route replace 10.0.1.0/24 via 169.254.1.1 dev eth1 onlink src 10.0.1.2
route replace fd00::/64 via fe80::1 dev eth1 onlink src fd00::2`,
  );
});

const anyEndpoint = fc.record({
  id: fc.nat(6),
  nodeId: fc.constantFrom('a', 'b', 'c', 'x'),
  last: fc.integer({ min: 2, max: 12 }),
  has6: fc.boolean(),
  state: fc.constantFrom<EndpointState>(0, 1, 2),
  serviceId: fc.constantFrom('web', 'api', ''),
});
const anyTable = fc
  .record({
    endpoints: fc.array(anyEndpoint, { maxLength: 8 }),
    peers: fc.uniqueArray(fc.constantFrom('b', 'c'), { maxLength: 2 }),
    mtu: fc.constantFrom(1450, 1370),
    local: fc.constantFrom('192.0.2.1', '192.0.2.9'),
    affinity: fc.boolean(),
  })
  .map(({ endpoints, peers, mtu, local, affinity }) =>
    createNetworkTable({
      ...front,
      mtu,
      subnets: ['10.0.1.0/24', 'fd00::/64'],
      nodes: [
        createTableNode({ nodeId: 'a', number: 1, address: local }),
        ...peers.map((id) => node(id, id === 'b' ? 2 : 3)),
      ],
      endpoints: endpoints.map(({ id, nodeId, last, has6, state, serviceId }) =>
        createTableEndpoint({
          taskId: `t${id}`,
          nodeId,
          serviceId,
          addresses: [`10.0.1.${last}`, ...(has6 ? [`fd00::${last}`] : [])],
          state,
        }),
      ),
      services: ['web', 'api'].map((serviceId, index) =>
        createTableService({
          serviceId,
          affinity,
          virtualIps: [`10.0.1.20${index}`, `fd00::20${index}`],
        }),
      ),
    }),
  );
const anyPorts = fc.uniqueArray(fc.integer({ min: 20, max: 24 }), { maxLength: 3 }).map((lasts) =>
  lasts.map((last) => ({
    ...container,
    containerId: `${last}`.padEnd(64, 'a'),
    addresses: [`10.0.1.${last}`],
  })),
);
const anySilent = fc.subarray(['b', 'c']).map((ids) => new Set(ids));

test('overlay plan: any sequence of tables → kernel reaches each desired state, and nothing is left to do', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(anyTable, anyPorts, anySilent), { maxLength: 6 }), (steps) => {
      const kernel = new ModelNamespace();
      for (const [table, ports, silent] of steps) {
        const desired = desiredOf(table, ports, silent);
        kernel.run(planChanges(kernel.observed(desired.tables), desired, 'S', keepNoLink));
        const observed = kernel.observed(desired.tables);
        assert.deepEqual(describeDifference(observed, desired, keepNoLink), []);
        assert.deepEqual(planChanges(observed, desired, 'S', keepNoLink), []);
        assert.deepEqual([...observed.state.routes].sort(), [...desired.state.routes].sort());
        assert.deepEqual(
          [...observed.state.links.keys()].sort(),
          [...desired.state.links.keys()].sort(),
        );
      }
    }),
  );
});

test('nft table: output of nft → elements and rules', () => {
  const text = `table inet balancer {
\tmap vips4 {
\t\ttype ipv4_addr : verdict
\t\telements = { 10.0.1.200 : goto svc_web_10_0_1_200,
\t\t\t     10.0.1.202 : goto svc_api }
\t}

\tset hairpin6 {
\t\ttype ipv6_addr . ipv6_addr
\t\telements = { fd00::2 . fd00::2 }
\t}

\tchain svc_api {
\t\tdnat ip to numgen inc mod 1 map { 0 : 10.0.1.9 }
\t}

\tchain prerouting {
\t\ttype nat hook prerouting priority dstnat; policy accept;
\t\tip daddr vmap @vips4
\t}
}
`;
  const table = parseTable(text);
  assert.deepEqual(
    [...(table?.maps.get('vips4')?.elements ?? [])],
    [
      ['10.0.1.200', 'goto svc_web_10_0_1_200'],
      ['10.0.1.202', 'goto svc_api'],
    ],
  );
  assert.deepEqual(
    [...(table?.maps.get('hairpin6')?.elements.keys() ?? [])],
    ['fd00::2 . fd00::2'],
  );
  assert.deepEqual(table?.targets.get('svc_api')?.rules, [
    'dnat ip to numgen inc mod 1 map { 0 : 10.0.1.9 }',
  ]);
  assert.equal(table?.hooks.get('prerouting')?.length, 2);
  assert.equal(parseTable(''), undefined);
});
