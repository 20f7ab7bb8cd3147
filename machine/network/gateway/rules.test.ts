import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderTable } from '../sandbox/nft-table.ts';
import type { DesiredGateway, GatewayMesh } from '../types.ts';
import { hostTables, sandboxTables } from './rules.ts';
import { both, desired, desired6, endpoint, twin } from './testing/gateway.ts';

function render(gateway: DesiredGateway): string {
  const [node, sandbox] = [hostTables, sandboxTables].map((tablesOf) =>
    tablesOf(gateway).map(renderTable).join(''),
  );
  return `[node] nft\n${node}[shoal-gw] nft\n${sandbox}`.trimEnd();
}

const ownPorts6 = [
  '    ip6 daddr fe80::/10 accept',
  '    fib daddr type != local accept',
  ...['tcp', 'udp', 'sctp'].flatMap((each) => [
    `    meta l4proto ${each} dnat ip6 to ${each} dport map @${each}_ports`,
    `    meta l4proto ${each} dnat ip6 to ip6 daddr . ${each} dport map @${each}_bound`,
  ]),
  '    meta l4proto . th dport @mesh_ports dnat to fd73:686f:616c::a9fe:c802',
  '    ip6 daddr . meta l4proto . th dport @mesh_bound dnat to fd73:686f:616c::a9fe:c802',
].join('\n');

test('gateway rules: one container → published ports on the node, isolated containers in the sandbox', () => {
  assert.equal(
    render(desired),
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
  set encrypted_peers { type ipv4_addr; }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
    fib daddr type != local accept
    meta l4proto tcp dnat ip to tcp dport map @tcp_ports
    meta l4proto tcp dnat ip to ip daddr . tcp dport map @tcp_bound
    meta l4proto udp dnat ip to udp dport map @udp_ports
    meta l4proto udp dnat ip to ip daddr . udp dport map @udp_bound
    meta l4proto sctp dnat ip to sctp dport map @sctp_ports
    meta l4proto sctp dnat ip to ip daddr . sctp dport map @sctp_bound
    meta l4proto . th dport @mesh_ports dnat to 169.254.200.2
    ip daddr . meta l4proto . th dport @mesh_bound dnat to 169.254.200.2
  }
  chain output {
    type nat hook output priority -100; policy accept;
    ip daddr 127.0.0.83 accept
    fib daddr type != local accept
    meta l4proto tcp dnat ip to tcp dport map @tcp_ports
    meta l4proto tcp dnat ip to ip daddr . tcp dport map @tcp_bound
    meta l4proto udp dnat ip to udp dport map @udp_ports
    meta l4proto udp dnat ip to ip daddr . udp dport map @udp_bound
    meta l4proto sctp dnat ip to sctp dport map @sctp_ports
    meta l4proto sctp dnat ip to ip daddr . sctp dport map @sctp_bound
    meta l4proto . th dport @mesh_ports dnat to 169.254.200.2
    ip daddr . meta l4proto . th dport @mesh_bound dnat to 169.254.200.2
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
    oifname "v-*" tcp sport 10053 tcp sequence 0 tcp flags rst drop
  }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifname "v-*" oifname "v-*" ip saddr @bridged ip daddr @bridged accept
    iifname "v-*" oifname "v-*" meta mark 0x02000000 accept
    meta mark 0x04000000 ip saddr != @closed accept
    iifname "v-*" oifname { "v-*", "vx*" } ct state new reject
    iifname "v-*" oifname "upl" ip saddr @closed ct state new reject
    iifname "vx*" oifname "upl" ct state new meta l4proto tcp reject with tcp reset
  }
}`,
  );
});

test('gateway rules: table of the mesh known → its ports, its peers, and the node’s address as source', () => {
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
  const tables = render(joined);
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
  // Beside a Docker Engine, strangers may send to its tunnels.
  const shared = render({ ...joined, mesh: { ...mesh, ownVnis: [9000, 9001] } });
  assert.ok(shared.includes('ip saddr != @tunnel_peers @th,96,24 { 9000, 9001 } drop'));
  const cut = render({ ...joined, mesh: { ...mesh, silentBlocks: ['10.240.2.0/23'] } });
  assert.match(cut, /daddr != { 10.240.2.0.23 } accept\n.*0x47455420.* reject with tcp reset/);
  assert.doesNotMatch(tables, /lost_requests/);
});

test('gateway rules: public addresses → plain tunnel packets that could be forged there are dropped', () => {
  const [own, other] = ['10.0.0.1', '203.0.113.2'];
  const dropsOf = (more: Partial<GatewayMesh>): string[] => {
    const base = { nodeAddress: own, subnets: [], ports: [], tunnelPort: 4789, mtuBytes: 1370 };
    const lines = render({ ...desired6, mesh: { ...base, peers: [own, other], ...more } }).split(
      '\n',
    );
    return lines
      .map((line) => line.trim())
      .filter((line) => /^udp dport (?!.*tunnel_peers)/.test(line));
  };
  assert.deepEqual(dropsOf({}), []);
  assert.deepEqual(dropsOf({ isPrivate: true }), [
    'udp dport 4789 ip daddr != { 10.0.0.0/8, 100.64.0.0/10, 127.0.0.0/8, 169.254.0.0/16, 172.16.0.0/12, 192.168.0.0/16 } drop',
    'udp dport 4789 ip6 daddr != { ::1/128, fc00::/7, fe80::/10 } drop',
  ]);
  assert.deepEqual(
    dropsOf({ encryptedPeers: [other], wireguardLink: 'shoal-wg' }),
    ['ip', 'ip6'].flatMap((family) => [
      `udp dport 4789 ${family} saddr @encrypted_peers drop`,
      'udp dport 4790 iifname != "shoal-wg" drop',
    ]),
  );
});

test('gateway rules: node with IPv6 → second tables with the same chains', () => {
  const [, node = '', sandbox = ''] = render(desired6).split(/^\[.*\] nft$/m);
  assert.equal(
    node.slice(node.indexOf('table ip6')).trim(),
    `table ip6 shoal
delete table ip6 shoal
table ip6 shoal {
  map tcp_ports { type inet_service : ipv6_addr . inet_service; }
  map tcp_bound { type ipv6_addr . inet_service : ipv6_addr . inet_service; }
  map udp_ports { type inet_service : ipv6_addr . inet_service; }
  map udp_bound { type ipv6_addr . inet_service : ipv6_addr . inet_service; }
  map sctp_ports { type inet_service : ipv6_addr . inet_service; }
  map sctp_bound { type ipv6_addr . inet_service : ipv6_addr . inet_service; }
  set mesh_ports { type inet_proto . inet_service; }
  set mesh_bound { type ipv6_addr . inet_proto . inet_service; }
  set tunnel_peers { type ipv6_addr; }
  set encrypted_peers { type ipv6_addr; }
  chain prerouting {
    type nat hook prerouting priority dstnat; policy accept;
${ownPorts6}
  }
  chain output {
    type nat hook output priority -100; policy accept;
${ownPorts6}
  }
  chain postrouting {
    type nat hook postrouting priority srcnat; policy accept;
    oifname "up0" ip6 saddr ::1 masquerade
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
    icmpv6 type { nd-router-advert, nd-redirect } drop
    ip6 saddr fe80::/10 accept
    fib saddr . iif oif missing drop
  }
}
add element ip6 shoal tcp_ports { 8080 : ${twin} . 80 }
add element ip6 shoal udp_ports { 5353 : ${twin} . 53 }`,
  );
  assert.equal(
    sandbox.slice(sandbox.indexOf('table ip6')).trim(),
    `table ip6 gateway
delete table ip6 gateway
table ip6 gateway {
  set closed { type ipv6_addr; }
  set bridged { type ipv6_addr; }
  chain sources {
    type filter hook prerouting priority raw; policy accept;
    iifname "v-*" ip6 saddr != fe80::/10 fib saddr . iif oif missing drop
  }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifname "v-*" oifname "v-*" ip6 saddr @bridged ip6 daddr @bridged accept
    iifname "v-*" oifname "v-*" meta mark 0x02000000 accept
    iifname "v-*" oifname { "v-*", "vx*" } ct state new reject
    iifname "v-*" oifname "upl" ip6 saddr @closed ct state new reject
    iifname "vx*" oifname "upl" ct state new meta l4proto tcp reject with tcp reset
  }
}`,
  );
});

test('gateway rules: IPv4 and IPv6 addresses → each in the table of its family', () => {
  const mesh: GatewayMesh = {
    nodeAddress: '192.0.2.1',
    subnets: ['10.240.0.0/16'],
    ports: [
      { protocol: 'sctp', port: 3868, hostIp: '' },
      { protocol: 'tcp', port: 443, hostIp: '192.0.2.9' },
      { protocol: 'tcp', port: 444, hostIp: '2001:db8::9' },
    ],
    peers: ['192.0.2.1', '2001:db8::2'],
    tunnelPort: 5789,
    mtuBytes: 1430,
  };
  const text = (nodeAddress: string): string =>
    render({ ...desired6, mesh: { ...mesh, nodeAddress } });
  const byIpv4 = text('192.0.2.1');
  for (const line of [
    'oifname "up0" ip saddr 127.0.0.0/8 snat to 192.0.2.1',
    'oifname "up0" ip6 saddr ::1 snat to fd73:686f:616c::c000:201',
    'udp dport 5789 ip saddr != @tunnel_peers drop',
    'udp dport 5789 ip6 saddr != @tunnel_peers drop',
    'iifname "up0" udp dport 5789 ip6 daddr @tunnel_peers drop',
    'add element ip shoal mesh_ports { sctp . 3868 }',
    'add element ip6 shoal mesh_ports { sctp . 3868 }',
    'add element ip shoal mesh_bound { 192.0.2.9 . tcp . 443 }',
    'add element ip6 shoal mesh_bound { 2001:db8::9 . tcp . 444 }',
    'add element ip shoal tunnel_peers { 192.0.2.1 }',
    'add element ip6 shoal tunnel_peers { 2001:db8::2 }',
  ]) {
    assert.ok(byIpv4.includes(line), line);
  }
  const byIpv6 = text('2001:db8::1');
  assert.ok(byIpv6.includes('oifname "up0" ip saddr 127.0.0.0/8 masquerade'), byIpv6);
  assert.ok(byIpv6.includes('oifname "up0" ip6 saddr ::1 snat to 2001:db8::1'), byIpv6);
});

test('gateway rules: published port on one address → only in the map of its family', () => {
  const port = { protocol: 'tcp', targetPort: 80 } as const;
  const ports = [
    { ...port, publishedPort: 81, hostIp: '192.0.2.9' },
    { ...port, publishedPort: 82, hostIp: '2001:DB8:0::9' },
  ];
  const text = render({ ...desired6, endpoints: [{ ...both, ports }] });
  assert.deepEqual(
    text.split('\n').filter((line) => line.startsWith('add element')),
    [
      'add element ip shoal tcp_bound { 192.0.2.9 . 81 : 10.240.4.7 . 80 }',
      `add element ip6 shoal tcp_bound { 2001:db8::9 . 82 : ${twin} . 80 }`,
    ],
  );
});
