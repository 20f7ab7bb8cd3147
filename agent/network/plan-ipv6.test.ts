import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  isEndpointComplete,
  isSandboxComplete,
  planAttach,
  planDetach,
  planPorts,
  planSandbox,
  planTables,
  withoutDisabledIpv6,
} from './plan.ts';
import {
  bare,
  desired,
  empty,
  endpoint,
  ownPorts6,
  render,
  settings,
  twin,
  via,
  whole,
} from './testing/gateway.ts';
import type {
  DesiredGateway,
  Endpoint,
  GatewayMesh,
  ObservedGateway,
  ObservedNamespace,
} from './types.ts';

const both: Endpoint = { ...endpoint, address: { v4: '10.240.4.7', v6: twin } };
const desired6: DesiredGateway = { ...desired, endpoints: [both], hasIpv6: true };

test('plan: new node with IPv6 → also IPv6 addresses, routes and settings', () => {
  assert.equal(
    render(planSandbox(desired6, bare, settings)),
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
echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
echo 0 >/proc/sys/net/ipv6/icmp/ratelimit
[node] ip
link add up0 mtu 1500 type veth peer name upl mtu 1500 netns shoal-gw
[node] ip
link set up0 up
address replace 169.254.200.1/30 dev up0
address replace fd73:686f:616c::a9fe:c801/126 dev up0 nodad
route replace local ::1 dev up0 table local
route replace 10.240.4.0/23 via 169.254.200.2
route replace fd73:686f:616c::af0:400/119 via fd73:686f:616c::a9fe:c802
[shoal-gw] ip
link set lo up
link set upl up
address replace 169.254.200.2/30 dev upl
address replace 169.254.1.1/32 dev lo
route replace default via 169.254.200.1 dev upl
address replace fd73:686f:616c::a9fe:c802/126 dev upl nodad
route replace ::/0 via fd73:686f:616c::a9fe:c801 dev upl
route replace unreachable 10.240.4.0/23
route replace unreachable fd73:686f:616c::af0:400/119
[node] sh
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 1 >/proc/sys/net/ipv4/conf/up0/route_localnet
echo 0 >/proc/sys/net/ipv4/conf/up0/rp_filter
[node] forward IPv6`,
  );
});

test('plan: container with IPv6 → second address on the same link', () => {
  const text = render(planAttach(both, settings));
  for (const lines of [
    `address replace fe80::1/64 dev v-0123456789ab nodad
route replace ${twin}/128 dev v-0123456789ab
neighbour replace ${twin} dev v-0123456789ab lladdr 02:67:0a:f0:04:07 nud permanent
[shoal-c-0123456789ab] ip`,
    `address replace ${twin}/128 dev eth0 nodad
route replace ::/0 via fe80::1 dev eth0 onlink`,
  ]) {
    assert.ok(text.includes(lines), text);
  }
  const detached = planDetach('0123456789ab', both.address, settings, {
    hasNamespace: false,
    hasLink: false,
  });
  assert.equal(render(detached), `[node] forget 10.240.4.7 ${twin}`);
});

test('plan: rules of a node with IPv6 → second tables with the same chains', () => {
  const [, node = '', sandbox = ''] = render(planTables(desired6, settings)).split(/^\[.*\] nft$/m);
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
  }
}`,
  );
});

test('plan: IPv4 and IPv6 addresses → each in the table of its family', () => {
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
    render(planTables({ ...desired6, mesh: { ...mesh, nodeAddress } }, settings));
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

test('plan: everything exists with IPv6 → complete; any part missing → incomplete', () => {
  const sandbox = whole.sandbox ?? empty;
  const link = 'v-0123456789ab';
  const whole6: ObservedGateway = {
    ...whole,
    host: {
      ...whole.host,
      addresses: new Set([...whole.host.addresses, 'up0 fd73:686f:616c::a9fe:c801/126']),
      routes: [
        ...whole.host.routes,
        via('fd73:686f:616c::af0:400/119', 'fd73:686f:616c::a9fe:c802'),
        { destination: '::1', device: 'up0', via: undefined, isUnreachable: false },
      ],
    },
    sandbox: {
      ...sandbox,
      addresses: new Set([
        ...sandbox.addresses,
        'upl fd73:686f:616c::a9fe:c802/126',
        `${link} fe80::1/64`,
      ]),
      routes: [
        ...sandbox.routes,
        via('default', 'fd73:686f:616c::a9fe:c801'),
        {
          destination: 'fd73:686f:616c::af0:400/119',
          device: 'lo',
          via: undefined,
          isUnreachable: true,
        },
        { destination: twin, device: link, via: undefined, isUnreachable: false },
      ],
    },
  };
  const sandbox6 = whole6.sandbox ?? empty;
  assert.ok(isSandboxComplete(desired6, whole6), 'whole');
  assert.ok(isEndpointComplete(both, sandbox6), 'whole endpoint');
  assert.ok(!isSandboxComplete(desired6, whole), 'nothing of IPv6');
  for (const [index] of whole6.host.routes.entries()) {
    const routes = whole6.host.routes.toSpliced(index, 1);
    assert.ok(
      !isSandboxComplete(desired6, { ...whole6, host: { ...whole6.host, routes } }),
      `${index}`,
    );
  }
  for (const address of ['upl fd73:686f:616c::a9fe:c802/126']) {
    const addresses = new Set([...sandbox6.addresses].filter((each) => each !== address));
    assert.ok(
      !isSandboxComplete(desired6, { ...whole6, sandbox: { ...sandbox6, addresses } }),
      address,
    );
  }
  assert.ok(!isEndpointComplete(both, sandbox), 'endpoint without its second address');
});

test('plan: container disabled IPv6 → its IPv6 addresses are not expected', () => {
  const off: ObservedNamespace = { ...empty, addresses: new Set(['lo 127.0.0.1/8']) };
  const on: ObservedNamespace = { ...empty, addresses: new Set(['lo ::1/128']) };
  assert.deepEqual(withoutDisabledIpv6(both, off).address, { v4: '10.240.4.7' });
  assert.deepEqual(withoutDisabledIpv6(both, on), both);
});

test('plan: published port on one address → only in the map of its family', () => {
  const port = { protocol: 'tcp', targetPort: 80 } as const;
  const ports = [
    { ...port, publishedPort: 81, hostIp: '192.0.2.9' },
    { ...port, publishedPort: 82, hostIp: '2001:db8::9' },
  ];
  const text = render(planPorts({ ...desired6, endpoints: [{ ...both, ports }] }, settings));
  assert.deepEqual(
    text.split('\n').filter((line) => line.startsWith('add element')),
    [
      'add element ip shoal tcp_bound { 192.0.2.9 . 81 : 10.240.4.7 . 80 }',
      `add element ip6 shoal tcp_bound { 2001:db8::9 . 82 : ${twin} . 80 }`,
    ],
  );
});
