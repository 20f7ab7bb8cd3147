import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isEndpointComplete,
  isSandboxComplete,
  planAttach,
  planDetach,
  planRemoval,
  planSandbox,
  planTables,
} from './plan.ts';
import { bare, desired, empty, endpoint, render, settings, whole } from './testing/gateway.ts';
import type { DesiredGateway, GatewayMesh, NetworkStep, ObservedGateway } from './types.ts';

test('plan: new node → creates sandbox and uplink', () => {
  assert.equal(
    render(planSandbox(desired, bare, settings)),
    `[node] ip
netns add shoal-gw
[shoal-gw] sh
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter
echo 1 >/proc/sys/net/ipv4/conf/default/rp_filter
echo 0 >/proc/sys/net/ipv4/conf/all/send_redirects
echo 0 >/proc/sys/net/ipv4/conf/default/send_redirects
echo 0 >/proc/sys/net/ipv4/icmp_ratelimit
echo 0 >/proc/sys/net/ipv4/icmp_ratemask
[node] ip
link add up0 mtu 1500 type veth peer name upl mtu 1500 netns shoal-gw
[node] ip
link set up0 up
address replace 169.254.200.1/30 dev up0
route replace 10.240.4.0/23 via 169.254.200.2
[shoal-gw] ip
link set lo up
link set upl up
address replace 169.254.200.2/30 dev upl
address replace 169.254.1.1/32 dev lo
route replace default via 169.254.200.1 dev upl
route replace unreachable 10.240.4.0/23
[node] sh
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 1 >/proc/sys/net/ipv4/conf/up0/route_localnet
echo 0 >/proc/sys/net/ipv4/conf/up0/rp_filter`,
  );
});

test('plan: new container → namespace, link and routes in three steps', () => {
  const peer = 'peer name eth0 mtu 1500 address 02:67:0a:f0:04:07 netns shoal-c-0123456789ab';
  assert.equal(
    render(planAttach(endpoint, settings)),
    `[node] ip
netns add shoal-c-0123456789ab
[shoal-gw] ip
link add v-0123456789ab mtu 1500 type veth ${peer}
link set v-0123456789ab up
address replace 169.254.1.1/32 dev v-0123456789ab
route replace 10.240.4.7/32 dev v-0123456789ab
neighbour replace 10.240.4.7 dev v-0123456789ab lladdr 02:67:0a:f0:04:07 nud permanent
[shoal-c-0123456789ab] ip
link set lo up
link set eth0 up
address replace 10.240.4.7/32 dev eth0
route replace 169.254.1.1 dev eth0
route replace default via 169.254.1.1 dev eth0`,
  );
});

test('plan: existing link → only lines that can be repeated', () => {
  const text = render(planAttach(endpoint, settings, { hasNamespace: true, hasLink: true }));
  assert.ok(!text.includes('link add'), text);
  assert.ok(!text.includes('netns add'), text);
  assert.ok(text.includes('route replace 10.240.4.7/32'), text);
});

test('plan: namespace of a running container lost its name → gets it back', () => {
  const running = { ...endpoint, pid: 4711 };
  const steps = planAttach(running, settings, { hasNamespace: false, hasLink: true });
  assert.ok(render(steps).startsWith('[node] ip\nnetns attach shoal-c-0123456789ab 4711\n'));
});

test('plan: detach → deletes link, namespace, then conntrack entries', () => {
  const steps = planDetach('0123456789ab', { v4: '10.240.4.7' }, settings, {
    hasNamespace: true,
    hasLink: true,
  });
  assert.equal(
    render(steps),
    `[shoal-gw] ip
link delete v-0123456789ab
[node] ip
netns delete shoal-c-0123456789ab
[node] forget 10.240.4.7`,
  );
});

test('plan: rules → published ports on the node, isolated containers in the sandbox', () => {
  assert.equal(
    render(planTables(desired, settings)),
    `[node] nft
table ip shoal
delete table ip shoal
table ip shoal {
  map tcp_ports { type inet_service : ipv4_addr . inet_service; }
  map tcp_bound { type ipv4_addr . inet_service : ipv4_addr . inet_service; }
  map udp_ports { type inet_service : ipv4_addr . inet_service; }
  map udp_bound { type ipv4_addr . inet_service : ipv4_addr . inet_service; }
  map sctp_ports { type inet_service : ipv4_addr . inet_service; }
  map sctp_bound { type ipv4_addr . inet_service : ipv4_addr . inet_service; }
  set mesh_ports { type inet_proto . inet_service; }
  set mesh_bound { type ipv4_addr . inet_proto . inet_service; }
  set tunnel_peers { type ipv4_addr; }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
    fib daddr type local meta l4proto tcp dnat ip to tcp dport map @tcp_ports
    fib daddr type local meta l4proto tcp dnat ip to ip daddr . tcp dport map @tcp_bound
    fib daddr type local meta l4proto udp dnat ip to udp dport map @udp_ports
    fib daddr type local meta l4proto udp dnat ip to ip daddr . udp dport map @udp_bound
    fib daddr type local meta l4proto sctp dnat ip to sctp dport map @sctp_ports
    fib daddr type local meta l4proto sctp dnat ip to ip daddr . sctp dport map @sctp_bound
    fib daddr type local meta l4proto . th dport @mesh_ports dnat to 169.254.200.2
    fib daddr type local ip daddr . meta l4proto . th dport @mesh_bound dnat to 169.254.200.2
  }
  chain output {
    type nat hook output priority -100; policy accept;
    fib daddr type local meta l4proto tcp dnat ip to tcp dport map @tcp_ports
    fib daddr type local meta l4proto tcp dnat ip to ip daddr . tcp dport map @tcp_bound
    fib daddr type local meta l4proto udp dnat ip to udp dport map @udp_ports
    fib daddr type local meta l4proto udp dnat ip to ip daddr . udp dport map @udp_bound
    fib daddr type local meta l4proto sctp dnat ip to sctp dport map @sctp_ports
    fib daddr type local meta l4proto sctp dnat ip to ip daddr . sctp dport map @sctp_bound
    fib daddr type local meta l4proto . th dport @mesh_ports dnat to 169.254.200.2
    fib daddr type local ip daddr . meta l4proto . th dport @mesh_bound dnat to 169.254.200.2
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    oifname "up0" ip saddr 127.0.0.0/8 masquerade
    iifname "up0" oifname "up0" masquerade
    iifgroup 7563265 oifname "up0" masquerade
    iifname "up0" oifname != "up0" masquerade
  }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifgroup 7563265 ct status dnat accept
    iifgroup 7563265-7563266 reject
    oifgroup 7563265 ct status dnat accept
    oifgroup 7563265-7563266 reject
    oifname "up0" ct status dnat accept
    oifname "up0" ct state new reject
  }
  chain bridges {
    type filter hook prerouting priority mangle; policy accept;
    iifgroup != 7563265-7563266 accept
    ct status dnat accept
    fib saddr . iif oif missing drop
  }
}
add element ip shoal tcp_ports { 8080 : 10.240.4.7 . 80 }
add element ip shoal udp_ports { 5353 : 10.240.4.7 . 53 }
[shoal-gw] nft
table ip gateway
delete table ip gateway
table ip gateway {
  set closed { type ipv4_addr; }
  set bridged { type ipv4_addr; }
  chain resolver {
    type nat hook prerouting priority dstnat; policy accept;
    iifname "v-*" ip daddr 169.254.200.1 meta l4proto { tcp, udp } th dport 10053 dnat to 169.254.1.1
  }
  chain output {
    type filter hook output priority 0; policy accept;
    oifname "v-*" icmp type destination-unreachable icmp code port-unreachable @th,240,16 10053 drop
  }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifname "v-*" oifname "v-*" ip saddr @bridged ip daddr @bridged accept
    iifname "v-*" oifname "v-*" meta mark 0x02000000 accept
    iifname "v-*" oifname { "v-*", "vx*" } ct state new reject
    iifname "v-*" oifname "upl" ip saddr @closed ct state new reject
  }
}`,
  );
});

test('plan: everything exists → complete; any part missing → incomplete', () => {
  assert.ok(isSandboxComplete(desired, whole), 'whole');
  assert.ok(isEndpointComplete(endpoint, whole.sandbox ?? empty), 'whole endpoint');
  const sandbox = whole.sandbox ?? empty;
  const broken: readonly [string, ObservedGateway][] = [
    ['no link', { ...whole, host: { ...whole.host, links: new Map() } }],
    [
      'link down',
      { ...whole, host: { ...whole.host, links: new Map([['up0', { isUp: false }]]) } },
    ],
    ['no address', { ...whole, host: { ...whole.host, addresses: new Set() } }],
    ['no route', { ...whole, host: { ...whole.host, routes: [] } }],
    ['no sandbox', { ...whole, sandbox: undefined }],
    ['no uplink', { ...whole, sandbox: { ...sandbox, links: new Map() } }],
    ['no sandbox routes', { ...whole, sandbox: { ...sandbox, routes: [] } }],
  ];
  for (const [what, observed] of broken) assert.ok(!isSandboxComplete(desired, observed), what);
  assert.ok(!isEndpointComplete(endpoint, { ...sandbox, routes: [] }), 'endpoint without route');
  assert.ok(
    !isEndpointComplete(endpoint, { ...sandbox, links: new Map() }),
    'endpoint without link',
  );
});

test('plan: new address block → routes to addresses in use stay, the old block’s route goes', () => {
  const moved: DesiredGateway = { ...desired, block: '10.240.8.0/23' };
  assert.ok(!isSandboxComplete(moved, whole), 'the routes differ');
  const text = render(planSandbox(moved, whole, settings));
  assert.ok(text.includes('route replace 10.240.8.0/23 via 169.254.200.2'), text);
  assert.ok(text.includes('route replace 10.240.4.7 via 169.254.200.2'), text);
  assert.ok(text.includes('route delete 10.240.4.0/23'), text);
});

test('plan: block for standalone containers → routed with and without the managers’ block', () => {
  const localBlock = '172.17.0.0/16';
  const local = { ...endpoint, address: { v4: '172.17.3.4' } };
  for (const block of [undefined, desired.block]) {
    const text = render(
      planSandbox({ ...desired, block, localBlock, endpoints: [local] }, whole, settings),
    );
    assert.ok(text.includes('route replace 172.17.0.0/16 via 169.254.200.2'), text);
    assert.ok(text.includes('route replace unreachable 172.17.0.0/16'), text);
    assert.ok(!text.includes('172.17.3.4'), 'its address needs no route of its own on the node');
  }
});

test('plan: one end of the uplink missing → deletes the other before creating it', () => {
  const half = { ...whole, sandbox: { ...(whole.sandbox ?? empty), links: new Map() } };
  const text = render(planSandbox(desired, half, settings));
  assert.ok(text.includes('link delete up0\nlink add up0'), text);
});

test('plan: table of the mesh known → its ports, its peers, and the node’s address as source', () => {
  const mesh: GatewayMesh = {
    nodeAddress: '192.0.2.1',
    subnets: ['10.240.0.0/16'],
    ports: [
      { protocol: 'udp', port: 5000, hostIp: '' },
      { protocol: 'tcp', port: 443, hostIp: '192.0.2.9' },
    ],
    peers: ['192.0.2.1', '192.0.2.2'],
    tunnelPort: 4789,
    mtuBytes: 1450,
  };
  const closed = { ...endpoint, ports: [], isInternal: true };
  const joined = { ...desired, endpoints: [closed], mesh };
  const tables = render(planTables(joined, settings));
  for (const line of [
    'oifname "up0" ip saddr 127.0.0.0/8 snat to 192.0.2.1',
    'iifname "up0" oifname "up0" snat to 192.0.2.1',
    'udp dport 4789 ip saddr != @tunnel_peers drop',
    'iifname "up0" udp dport 4789 ip daddr @tunnel_peers drop',
    'add element ip shoal mesh_ports { udp . 5000 }',
    'add element ip shoal mesh_bound { 192.0.2.9 . tcp . 443 }',
    'add element ip shoal tunnel_peers { 192.0.2.1, 192.0.2.2 }',
    'add element ip gateway closed { 10.240.4.7 }',
  ]) {
    assert.ok(tables.includes(line), line);
  }
  const sandbox = render(planSandbox(joined, whole, settings));
  assert.ok(sandbox.includes('route replace 10.240.0.0/16 via 169.254.200.2'), sandbox);
  assert.ok(sandbox.includes('route replace unreachable 10.240.0.0/16'), sandbox);
  assert.ok(!isSandboxComplete(joined, whole), 'the routes are missing');
});

test('removal: sandbox and uplink exist → deleted; nothing exists → only rules deleted', () => {
  const host = {
    links: new Map([['up0', { isUp: true }]]),
    addresses: new Set<string>(),
    routes: [],
  };
  const settings = { namespacePrefix: 'shoal-', mtuBytes: 1500 };
  const rules = (...families: readonly string[]): NetworkStep => ({
    kind: 'nft',
    namespace: undefined,
    text: families.map((each) => `table ${each} shoal\ndelete table ${each} shoal\n`).join(''),
  });
  const namespaces = new Set(['shoal-gw']);
  assert.deepEqual(planRemoval({ hasIpv6: true }, settings, { namespaces, host }), [
    rules('ip', 'ip6'),
    { kind: 'ip', namespace: undefined, lines: ['link delete up0'] },
    { kind: 'ip', namespace: undefined, lines: ['netns delete shoal-gw'] },
  ]);
  const nothing = { namespaces: new Set<string>(), host: { ...host, links: new Map() } };
  assert.deepEqual(planRemoval({ hasIpv6: false }, settings, nothing), [rules('ip')]);
});
