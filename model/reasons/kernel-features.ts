/** The features of the kernel that networks need, by the code with which a node reports their lack. */
import type { Feature } from '../network/features.ts';

export interface KernelFeature {
  /** These three complete the sentence "Without NAME (MODULES), CONSEQUENCE". */
  readonly name: string;
  readonly modules: readonly string[];
  readonly consequence: string;
  /** For tables. It is part of the problem's id, so it cannot change. */
  readonly summary: string;
  /** The lack matters only while a service uses this. */
  readonly neededFor?: Feature;
}

const ipv4Only = 'containers and published ports have IPv4 only on this node';

const features = {
  'no-veth': {
    name: 'veth links',
    modules: ['veth'],
    consequence: 'no container starts',
    summary: 'cannot start containers',
  },
  'no-isolation': {
    name: 'nftables connection states and rejections',
    modules: ['nft_ct', 'nft_reject_ipv4'],
    consequence: 'containers cannot be isolated, so none starts',
    summary: 'cannot start containers',
  },
  'no-vxlan': {
    name: 'VXLAN devices',
    modules: ['vxlan'],
    consequence: 'overlay networks do not work on this node',
    summary: 'no overlay networks',
    neededFor: 'overlay',
  },
  'no-numgen': {
    name: 'nftables number generators',
    modules: ['nft_numgen'],
    consequence: 'services have no virtual addresses on this node',
    summary: 'no virtual addresses',
    neededFor: 'overlay',
  },
  'no-nat': {
    name: 'nftables address translation',
    modules: ['nft_chain_nat', 'nft_fib_ipv4'],
    consequence: 'published ports do not work on this node',
    summary: 'no published ports',
    neededFor: 'ports',
  },
  'no-masquerade': {
    name: 'nftables masquerading',
    modules: ['nft_masq'],
    consequence: 'containers do not reach addresses outside the cluster',
    summary: 'containers reach no outside address',
  },
  'no-hash': {
    name: 'nftables hashing',
    modules: ['nft_hash'],
    consequence: 'session affinity does not work on this node',
    summary: 'no session affinity',
    neededFor: 'affinity',
  },
  'no-conntrack': {
    name: 'the deletion of tracked connections',
    modules: ['nf_conntrack_netlink'],
    consequence: 'UDP clients may keep sending to removed containers',
    summary: 'no conntrack',
    neededFor: 'udp',
  },
  'no-macvlan': {
    name: 'macvlan links',
    modules: ['macvlan'],
    consequence: 'tasks of macvlan networks do not come to this node',
    summary: 'no macvlan networks',
    neededFor: 'macvlan',
  },
  'no-ipv6-rules': {
    name: 'nftables for IPv6',
    modules: ['nft_fib_ipv6', 'nft_reject_ipv6'],
    consequence: `${ipv4Only}, and no container joins an overlay that has IPv6`,
    summary: 'no IPv6',
    neededFor: 'ipv6',
  },
  'no-ipv6': {
    name: 'IPv6',
    modules: [],
    consequence: ipv4Only,
    summary: 'no IPv6',
    neededFor: 'ipv6',
  },
  'no-sctp': {
    name: 'SCTP',
    modules: ['sctp'],
    consequence:
      'containers on this node cannot serve SCTP ports, but the node forwards them to others',
    summary: 'no SCTP',
    neededFor: 'sctp',
  },
  'no-wireguard': {
    name: 'WireGuard',
    modules: [],
    consequence: 'this node cannot join encrypted networks',
    summary: 'no encrypted networks',
    neededFor: 'encryption',
  },
} as const satisfies Record<string, KernelFeature>;

export type KernelCode = keyof typeof features;

export const kernelFeatures: Readonly<Record<KernelCode, KernelFeature>> = features;

export function isKernelCode(code: string): code is KernelCode {
  return Object.hasOwn(features, code);
}
