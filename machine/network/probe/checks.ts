/** Lists the features of the kernel that networks need, and how each is tested. */

import type { KernelCode } from '#model/reasons/kernel-features';
import type { LinkType, Operation } from '../kernel/operations.ts';

/** The kernel has the feature if it accepts the operations in an empty namespace. */
export interface Check {
  readonly code: KernelCode;
  readonly operations: readonly Operation[];
}

const natChain = 'chain c { type nat hook prerouting priority -100;';
const twoBackends = 'map { 0 : 127.0.0.2, 1 : 127.0.0.3 }';

function link(name: string, type: LinkType): Operation {
  return { kind: 'add-link', name, type };
}

/** All checks share one namespace, so each table needs a name of its own. */
function table(name: string, content: string, family = 'ip'): Operation[] {
  return [{ kind: 'write-tables', text: `table ${family} ${name} {\n${content}\n}\n` }];
}

const flows: Check = {
  operations: [{ kind: 'check-flows' }],
  code: 'no-conntrack',
};

const macvlan: Check = {
  // The namespace has no link that could be the parent, so create one.
  operations: [
    link('m0', { kind: 'veth', peer: { name: 'm1' } }),
    link('m2', { kind: 'macvlan', parent: 'm0', mode: 'bridge' }),
  ],
  code: 'no-macvlan',
};

/** What the IPv6 tables need beyond the IPv4 ones. */
const ipv6Rules: Check = {
  operations: table(
    'six',
    `map m { type inet_service : ipv6_addr . inet_service; }
     ${natChain} fib daddr type local dnat ip6 to tcp dport map @m; }
     chain f { type filter hook prerouting priority -300; fib saddr . iif oif missing drop; }
     chain r { type filter hook forward priority 0; ct state new reject; }`,
    'ip6',
  ),
  code: 'no-ipv6-rules',
};

export const checks: readonly Check[] = [
  {
    operations: [link('v0', { kind: 'veth', peer: { name: 'v1' } })],
    code: 'no-veth',
  },
  {
    operations: [link('x0', { kind: 'vxlan', vni: 1, port: 4789, local: '127.0.0.1' })],
    code: 'no-vxlan',
  },
  {
    operations: table(
      'ports',
      `map m { type inet_service : ipv4_addr . inet_service; }
       ${natChain} fib daddr type local dnat ip to tcp dport map @m; }`,
    ),
    code: 'no-nat',
  },
  {
    operations: table('outside', 'chain c { type nat hook postrouting priority 100; masquerade; }'),
    code: 'no-masquerade',
  },
  {
    operations: table(
      'isolation',
      'chain c { type filter hook forward priority 0; ct state new reject; }',
    ),
    code: 'no-isolation',
  },
  {
    operations: table('turns', `${natChain} dnat to numgen inc mod 2 ${twoBackends}; }`),
    code: 'no-numgen',
  },
  {
    operations: table(
      'affinity',
      `${natChain} dnat to jhash ip saddr mod 2 seed 0x1 ${twoBackends}; }`,
    ),
    code: 'no-hash',
  },
  flows,
  macvlan,
  ipv6Rules,
];

/** No warning if this fails: the mesh works without it. */
export const egressHook: readonly Operation[] = table(
  'leaving',
  'chain c { type filter hook egress device "lo" priority 0; }',
  'netdev',
);
