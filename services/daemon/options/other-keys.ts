/**
 * The keys of dockerd's daemon.json that no option of shoald stands for. A value that cannot matter
 * here is ignored. All others are refused, above all those that protect the machine.
 */

import { blockAround, ipBlockCovers } from '#lib/ip/ip-block';
import { isObject } from '#lib/objects';
import { cdiDirectories } from '#machine/runtime/access';

export interface Verdict {
  readonly kind: 'ignored' | 'refused';
  /** Why the value does not matter, or what to do instead. */
  readonly reason: string;
}

type Rule = (value: unknown) => Verdict;
type Accepts = (value: unknown) => boolean;

const ignored =
  (reason: string): Rule =>
  () => ({ kind: 'ignored', reason });
const refused =
  (reason: string): Rule =>
  () => ({ kind: 'refused', reason });

/** Ignores the values for which Shoal behaves as dockerd would, and refuses the others. */
function only(accepts: Accepts, advice: string, reason = 'Shoal always works this way'): Rule {
  return (value) => (accepts(value) ? ignored(reason) : refused(advice))(value);
}

const is =
  (...values: readonly unknown[]): Accepts =>
  (value) =>
    values.includes(value);
const all =
  (accepts: Accepts): Accepts =>
  (value) =>
    Array.isArray(value) && value.every(accepts);
const matches =
  (pattern: RegExp): Accepts =>
  (value) =>
    typeof value === 'string' && pattern.test(value);

/** Accepts an object unless the field at this path has the value. */
const unless =
  (path: readonly string[], unwanted: unknown): Accepts =>
  (value) =>
    isObject(value) &&
    path.reduce<unknown>((at, name) => (isObject(at) ? at[name] : undefined), value) !== unwanted;

/** Unique local addresses, and those that Docker's manual uses in its examples. */
const unroutedBlocks = ['fc00::/7', '2001:db8::/32'].flatMap((text) => blockAround(text) ?? []);

function isUnrouted(value: unknown): boolean {
  const block = blockAround(String(value));
  return block !== undefined && unroutedBlocks.some((outer) => ipBlockCovers(outer, block));
}

const ownIpv6 = 'containers always have IPv6 if the node has it, with private addresses behind NAT';
const ipv6Subnet = only(
  isUnrouted,
  'containers on the network bridge cannot have routed IPv6 addresses: remove the key, and use ' +
    'published ports or a macvlan network',
  ownIpv6,
);
const ownRules = only(
  is(true),
  'Shoal always writes rules of its own for published ports and NAT, in the nftables table ' +
    '"shoal": remove the key, and publish private ports on one address (-p 127.0.0.1:80:80)',
  'Shoal writes its rules to nftables tables of its own',
);
const noProxy = ignored('the kernel serves published ports, also on localhost');
const ownTransfers = ignored('Shoal has fixed limits for transfers of images');
const ownTimers = ignored("Shoal's managers have timers of their own");
const jsonLog = ignored('shoald always logs JSON lines');
const ownInit = ignored('Shoal finds tini, docker-init or catatonit itself');
const ownNamespace = ignored('Shoal keeps its containers in the containerd namespace "shoal"');
const removed = ignored('Docker has removed this key, too');
const noStore = refused('Docker has removed external cluster stores: remove the key');
const noRouter = refused('the node is the router of the network bridge: use a macvlan network');
const noRealTime = only(
  is(0),
  'set the real-time budget on the cgroup of "cgroup-parent" yourself, and remove the key',
);

export const otherKeys: Readonly<Record<string, Rule>> = {
  'allow-direct-routing': only(
    is(false),
    'other machines reach containers only by published ports or on a macvlan network',
  ),
  'allow-nondistributable-artifacts': removed,
  'api-cors-header': removed,
  'authorization-plugins': refused(
    'Shoal has no such plugins, so nothing would check the requests: give users roles with ' +
      '"shoal user add", and remove the key',
  ),
  bip6: ipv6Subnet,
  bridge: only(
    is('docker0'),
    'the network bridge always exists and uses no bridge of the node: start containers with ' +
      '--network none, or put them on the LAN with a macvlan network',
    'the network bridge needs no interface of this name',
  ),
  'bridge-accept-fwmark': refused('marked packets do not reach containers: publish their ports'),
  builder: only(
    unless(['entitlements', 'network-host'], false),
    "Shoal cannot forbid builds to use the node's network: remove entitlements.network-host",
    'the build cache is removed when the disk is fuller than "prune-threshold"',
  ),
  'cdi-spec-dirs': only(
    all(is(...cdiDirectories, '/run/cdi')),
    `Shoal reads ${cdiDirectories.join(' and ')}: link the files there`,
  ),
  'cluster-advertise': noStore,
  'cluster-store': noStore,
  'cluster-store-opts': noStore,
  'containerd-namespace': ownNamespace,
  'containerd-plugin-namespace': ownNamespace,
  'containerd-plugins-namespace': ownNamespace,
  'cpu-rt-period': noRealTime,
  'cpu-rt-runtime': noRealTime,
  'cri-containerd': only(
    is(false),
    'run a containerd with CRI yourself and name it in "containerd"',
  ),
  'default-gateway': noRouter,
  'default-gateway-v6': noRouter,
  'default-init': ownInit,
  'deprecated-key-path': removed,
  'disable-legacy-registry': removed,
  'exec-opts': only(
    all(matches(/^\s*native\.cgroupdriver\s*=\s*(systemd|cgroupfs)\s*$/i)),
    'only native.cgroupdriver is known on Linux: remove the other options',
    'Shoal creates the cgroups of containers itself, below "cgroup-parent"',
  ),
  experimental: ignored('Shoal has no experimental features'),
  features: only(
    unless(['cdi'], false),
    'CDI devices cannot be turned off: remove "cdi", and the files of devices that must not be used',
    'Shoal always uses the image store of containerd, its own builder, and CDI',
  ),
  'firewall-backend': ignored('Shoal always uses nftables'),
  'fixed-cidr-v6': ipv6Subnet,
  graph: refused('this is an old name of "data-root": use that, with a directory for Shoal alone'),
  'init-path': ownInit,
  'ip-forward': only(is(true), 'containers need forwarding, so Shoal turns it on: remove the key'),
  'ip-masq': only(
    is(true),
    "containers always leave the node with the node's address: use a network with --internal to " +
      'keep them in, or a macvlan network for addresses of their own',
  ),
  ip6tables: ownRules,
  iptables: ownRules,
  ipv6: ignored(ownIpv6),
  'live-restore': ignored('containers always keep running while shoald is away'),
  'log-format': jsonLog,
  'max-concurrent-downloads': ownTransfers,
  'max-concurrent-uploads': ownTransfers,
  'max-download-attempts': ownTransfers,
  'min-api-version': ignored('shoald serves all versions of the API that it knows'),
  'network-control-plane-mtu': ignored('nodes exchange their network tables by TCP'),
  'network-diagnostic-port': ignored('"shoal network verify" checks the networks'),
  'nri-opts': only(
    unless(['enable'], true),
    'Shoal has no NRI plugins, so they would not see or change containers: remove the key',
  ),
  'oom-score-adjust': ignored('the unit shoald.service sets OOMScoreAdjust'),
  'raw-logs': jsonLog,
  'resolv-conf': only(
    is('/etc/resolv.conf'),
    'Shoal reads /etc/resolv.conf: set "dns", "dns-search" and "dns-opts" instead',
  ),
  rootless: only(is(false), 'shoald must run as root: remove the key'),
  'selinux-enabled': only(
    is(false),
    'containers get no SELinux labels, so they would be less confined: remove the key to accept that',
  ),
  'storage-driver': only(
    is('overlay2', 'overlayfs', 'overlay'),
    'Shoal always uses overlayfs: remove the key, and keep "data-root" on a file system that ' +
      'supports it, such as ext4 or XFS',
  ),
  'storage-opts': only(
    all(matches(/^overlay2\.override_kernel_check=/)),
    'the storage has no options, and containers have no disk quota: remove the key to accept that',
  ),
  'swarm-raft-election-tick': ownTimers,
  'swarm-raft-heartbeat-tick': ownTimers,
  'userland-proxy': noProxy,
  'userland-proxy-path': noProxy,
  'userns-remap': refused(
    'without user namespaces, root in a container would be root of the node: run ' +
      '"shoal swarm update --default-userns private", and remove the key',
  ),
};
