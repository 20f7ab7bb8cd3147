/** Lists the features of the kernel that networks need, and how each is tested. */
import type { LinkType, Operation } from '../kernel/operations.ts';

export interface Feature {
  /** Both complete the sentence "Without FEATURE, CONSEQUENCE". */
  readonly feature: string;
  readonly consequence: string;
}

/** The kernel has the feature if it accepts the operations in an empty namespace. */
export interface Check extends Feature {
  readonly operations: readonly Operation[];
}

const natChain = 'chain c { type nat hook prerouting priority -100;';
const twoBackends = 'map { 0 : 127.0.0.2, 1 : 127.0.0.3 }';
const ipv4Only = 'containers and published ports have IPv4 only on this node';

function link(name: string, type: LinkType): Operation {
  return { kind: 'add-link', name, type };
}

/** All checks share one namespace, so each table needs a name of its own. */
function table(name: string, content: string, family = 'ip'): Operation[] {
  return [{ kind: 'write-tables', text: `table ${family} ${name} {\n${content}\n}\n` }];
}

export const flows: Check = {
  operations: [{ kind: 'check-flows' }],
  feature: 'the deletion of tracked connections (module nf_conntrack_netlink)',
  consequence: 'UDP clients may keep sending to removed containers',
};

export const macvlan: Check = {
  // The namespace has no link that could be the parent, so create one.
  operations: [
    link('m0', { kind: 'veth', peer: { name: 'm1' } }),
    link('m2', { kind: 'macvlan', parent: 'm0', mode: 'bridge' }),
  ],
  feature: 'macvlan links (module macvlan)',
  consequence: 'tasks of macvlan networks do not come to this node',
};

/** What the IPv6 tables need beyond the IPv4 ones. */
export const ipv6Rules: Check = {
  operations: table(
    'six',
    `map m { type inet_service : ipv6_addr . inet_service; }
     ${natChain} fib daddr type local dnat ip6 to tcp dport map @m; }
     chain f { type filter hook prerouting priority -300; fib saddr . iif oif missing drop; }
     chain r { type filter hook forward priority 0; ct state new reject; }`,
    'ip6',
  ),
  feature: 'nftables for IPv6 (modules nft_fib_ipv6, nft_reject_ipv6)',
  consequence: `${ipv4Only}, and no container joins an overlay that has IPv6`,
};

export const checks: readonly Check[] = [
  {
    operations: [link('v0', { kind: 'veth', peer: { name: 'v1' } })],
    feature: 'veth links (module veth)',
    consequence: 'no container starts',
  },
  {
    operations: [link('x0', { kind: 'vxlan', vni: 1, port: 4789, local: '127.0.0.1' })],
    feature: 'VXLAN devices (module vxlan)',
    consequence: 'overlay networks do not work on this node',
  },
  {
    operations: table(
      'ports',
      `map m { type inet_service : ipv4_addr . inet_service; }
       ${natChain} fib daddr type local dnat ip to tcp dport map @m; }`,
    ),
    feature: 'nftables address translation (modules nft_chain_nat, nft_fib_ipv4)',
    consequence: 'published ports do not work on this node',
  },
  {
    operations: table('outside', 'chain c { type nat hook postrouting priority 100; masquerade; }'),
    feature: 'nftables masquerading (module nft_masq)',
    consequence: 'containers do not reach addresses outside the cluster',
  },
  {
    operations: table(
      'isolation',
      'chain c { type filter hook forward priority 0; ct state new reject; }',
    ),
    feature: 'nftables connection states and rejections (modules nft_ct, nft_reject_ipv4)',
    consequence: 'containers cannot be isolated, so none starts',
  },
  {
    operations: table('turns', `${natChain} dnat to numgen inc mod 2 ${twoBackends}; }`),
    feature: 'nftables number generators (module nft_numgen)',
    consequence: 'services have no virtual addresses on this node',
  },
  {
    operations: table(
      'affinity',
      `${natChain} dnat to jhash ip saddr mod 2 seed 0x1 ${twoBackends}; }`,
    ),
    feature: 'nftables hashing (module nft_hash)',
    consequence: 'session affinity does not work on this node',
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

export const sctp: Feature = {
  feature: 'SCTP (module sctp)',
  consequence:
    'containers on this node cannot serve SCTP ports, but the node forwards them to others',
};

export const ipv6Switch: Feature = { feature: 'IPv6', consequence: ipv4Only };
