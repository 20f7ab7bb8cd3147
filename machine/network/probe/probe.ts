/**
 * Tests each feature of the kernel and each program that networks need, in a scratch namespace, so
 * that the node's status shows what is missing before a task needs it.
 */
import { release } from 'node:os';
import { isShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { type CommandResult, killedCode, type RunCommand } from '../command.ts';
import { findFirewalls } from '../firewall/firewall.ts';
import type { WireguardMode } from '../wireguard/probe.ts';
import { probeWireguard } from '../wireguard/probe.ts';
import type { ProbeCache } from './boot-cache.ts';

export interface ProbeReport {
  /** For `docker info`: what is missing or unknown, and firewalls that drop packets of containers. */
  readonly warnings: readonly string[];
  /** Only what is missing. */
  readonly lacks: readonly string[];
  /**
   * The features whose probes timed out. They count as present if a wrong guess only causes a clear
   * error later; IPv6, WireGuard and the egress hook count as absent.
   */
  readonly unanswered: readonly string[];
  readonly hasConntrack: boolean;
  /** Whether nftables can change packets as they leave a device (Linux 5.16). */
  readonly hasEgressHook: boolean;
  /** Whether the gateway network has IPv6 beside IPv4. */
  readonly hasIpv6: boolean;
  /** Whether containers can join the node's LANs. */
  readonly hasMacvlan: boolean;
  readonly wireguard: WireguardMode;
}

export interface ProbeOptions {
  readonly namespacePrefix: string;
  readonly netnsDirectory: string;
}

interface Probe {
  readonly program: 'ip' | 'nft' | 'conntrack' | 'grep';
  readonly args: readonly string[];
  readonly input: string;
  /** Completes the sentence "Without …, CONSEQUENCE". */
  readonly feature: string;
  readonly consequence: string;
  /** Why the feature is missing if the program fails without a message. */
  readonly reason?: string;
}

/** More programs at once would slow each other down on a busy machine, until they time out. */
const programsMax = 4;

const natChain = 'chain c { type nat hook prerouting priority -100;';
/** No warning if this fails: the mesh works without it. */
const egressTable =
  'table netdev probe { chain c { type filter hook egress device "lo" priority 0; } }\n';
const filterChain = 'chain c { type filter hook forward priority 0;';

const probes: readonly Probe[] = [
  ipProbe('link add v0 type veth peer name v1', 'veth links (module veth)', 'no container starts'),
  ipProbe(
    'link add x0 type vxlan id 1 dstport 4789 local 127.0.0.1 nolearning',
    'VXLAN devices (module vxlan)',
    'overlay networks do not work on this node',
  ),
  nftProbe(
    `map m { type inet_service : ipv4_addr . inet_service; }
     ${natChain} fib daddr type local dnat ip to tcp dport map @m; }`,
    'nftables address translation (modules nft_chain_nat, nft_fib_ipv4)',
    'published ports do not work on this node',
  ),
  nftProbe(
    'chain c { type nat hook postrouting priority 100; masquerade; }',
    'nftables masquerading (module nft_masq)',
    'containers do not reach addresses outside the cluster',
  ),
  nftProbe(
    `${filterChain} ct state new reject; }`,
    'nftables connection states and rejections (modules nft_ct, nft_reject_ipv4)',
    'containers cannot be isolated, so none starts',
  ),
  nftProbe(
    `${natChain} dnat to numgen inc mod 2 map { 0 : 127.0.0.2, 1 : 127.0.0.3 }; }`,
    'nftables number generators (module nft_numgen)',
    'services have no virtual addresses on this node',
  ),
  nftProbe(
    `${natChain} dnat to jhash ip saddr mod 2 seed 0x1 map { 0 : 127.0.0.2, 1 : 127.0.0.3 }; }`,
    'nftables hashing (module nft_hash)',
    'session affinity does not work on this node',
  ),
  {
    program: 'conntrack',
    args: ['-C'],
    input: '',
    feature: 'the program conntrack',
    consequence: 'UDP clients may keep sending to removed containers',
  },
];

/** The scratch namespace has no link that could be the parent, so create one. */
const macvlan = ipProbe(
  'link add m0 type veth peer name m1\nlink add link m0 name m2 type macvlan mode bridge',
  'macvlan links (module macvlan)',
  'tasks of macvlan networks do not come to this node',
);

const ipv4Only = 'containers and published ports have IPv4 only on this node';

/** What the IPv6 tables need beyond the IPv4 ones. */
const ipv6Rules = nftProbe(
  `map m { type inet_service : ipv6_addr . inet_service; }
   ${natChain} fib daddr type local dnat ip6 to tcp dport map @m; }
   chain f { type filter hook prerouting priority -300; fib saddr . iif oif missing drop; }
   chain r { type filter hook forward priority 0; ct state new reject; }`,
  'nftables for IPv6 (modules nft_fib_ipv6, nft_reject_ipv6)',
  `${ipv4Only}, and no container joins an overlay that has IPv6`,
  'ip6',
);

/** Fails when IPv6 is disabled by the machine's settings or missing in its kernel. */
const ipv6Switch: Probe = {
  program: 'grep',
  args: ['-qx', '0', '/proc/sys/net/ipv6/conf/default/disable_ipv6'],
  input: '',
  reason: 'net.ipv6.conf.default.disable_ipv6 is 1',
  feature: 'IPv6',
  consequence: ipv4Only,
};

/** The kernel loads the module with the first SCTP socket, so an installed module is enough. */
const sctp: Probe = {
  program: 'grep',
  args: [
    ...['-qs', '-e', '^SCTP ', '-e', '/sctp.ko', '/proc/net/protocols'],
    ...['dep', 'builtin'].map((list) => `/lib/modules/${release()}/modules.${list}`),
  ],
  input: '',
  reason: 'no such module',
  feature: 'SCTP (module sctp)',
  consequence:
    'containers on this node cannot serve SCTP ports, but the node forwards them to others',
};

/** Repeats every probe. */
const noCache: ProbeCache = { hasPassed: () => false, passed: () => undefined };

/** Runs some twenty programs of a few milliseconds, without cached ones. Leaves nothing behind. */
export async function probeNetwork(
  options: ProbeOptions,
  run: RunCommand,
  cache: ProbeCache = noCache,
): Promise<ProbeReport> {
  const limiter = new Limiter(programsMax);
  const onNode: RunCommand = (...call) => limiter.run(() => tryRun(run, ...call));
  const scratch = new ScratchNamespace(options, onNode);
  const inScratch: RunCommand = async (program, args, input) => {
    const probe = [program, ...args, input].join(' ');
    if (cache.hasPassed(probe)) return { code: 0, stdout: '', stderr: '' };
    const result = await scratch.run(program, args, input);
    if (result.code === 0) cache.passed(probe);
    return result;
  };
  const [results, egress, wireguard, firewalls] = await Promise.all([
    Promise.all(
      [...probes, macvlan, ipv6Rules, sctp, ipv6Switch].map(async (probe) => {
        // The switch is tested in the node's own namespace, and each time: it can change at any time.
        const ask = probe === ipv6Switch ? onNode : inScratch;
        return { probe, result: await ask(probe.program, probe.args, probe.input) };
      }),
    ),
    inScratch('nft', ['-c', '-f', '-'], egressTable),
    unlessKilled(inScratch, probeWireguard),
    unlessKilled(onNode, findFirewalls),
  ]);
  const problem = await scratch.remove();
  if (problem !== undefined) return withoutNamespaces(problem);
  const others = results.filter(({ result }) => result.code !== 0);
  const failed = others.filter(({ result }) => result.code !== killedCode);
  const unanswered = [
    ...others.filter((each) => !failed.includes(each)).map(({ probe }) => probe.feature),
    ...(egress.code === killedCode ? ['the egress hook of nftables'] : []),
    ...(wireguard === undefined ? ['WireGuard'] : []),
    ...(firewalls === undefined ? ['firewall rules'] : []),
  ];
  const lacks = [
    ...failed.map(
      ({ probe, result }) =>
        `Without ${probe.feature}, ${probe.consequence}: ${reasonOf(result, probe.reason)}`,
    ),
    ...(wireguard?.kind === 'none'
      ? [`Without WireGuard, this node cannot join encrypted networks: ${wireguard.reason}`]
      : []),
  ];
  return {
    warnings: [...lacks, ...describeUnanswered(unanswered), ...(firewalls ?? [])],
    lacks,
    unanswered,
    hasEgressHook: egress.code === 0,
    hasIpv6: !others.some(({ probe }) => probe === ipv6Rules || probe === ipv6Switch),
    hasMacvlan: !failed.some(({ probe }) => probe === macvlan),
    wireguard: wireguard ?? { kind: 'none', reason: 'its check timed out when shoald started' },
    hasConntrack: !failed.some(({ probe }) => probe.program === 'conntrack'),
  };
}

/** A sentence about the features whose probes timed out; none if there are none. */
export function describeUnanswered(features: readonly string[]): string[] {
  if (features.length === 0) return [];
  const list = features.map((feature) => feature.replace(/ \(.*\)$/, '')).join('; ');
  return [`Checks of the kernel timed out, perhaps because the machine is overloaded: ${list}`];
}

function withoutNamespaces(problem: string): ProbeReport {
  const lacks = [`Network namespaces cannot be created, so no container starts: ${problem}`];
  return {
    warnings: lacks,
    lacks,
    unanswered: [],
    hasConntrack: false,
    hasEgressHook: false,
    hasIpv6: false,
    hasMacvlan: false,
    wireguard: { kind: 'none', reason: 'network namespaces cannot be created' },
  };
}

/** The result of a probe that runs several programs; undefined if one of them timed out. */
async function unlessKilled<T>(
  run: RunCommand,
  probe: (run: RunCommand) => Promise<T>,
): Promise<T | undefined> {
  let wasKilled = false;
  const found = await probe(async (...call) => {
    const result = await run(...call);
    wasKilled ||= result.code === killedCode;
    return result;
  });
  return wasKilled ? undefined : found;
}

/** A namespace that is created when the first program runs in it. `run` must not reject. */
class ScratchNamespace {
  readonly #name: string;
  readonly #path: string;
  readonly #run: RunCommand;
  #creation: Promise<CommandResult> | undefined;

  constructor({ namespacePrefix, netnsDirectory }: ProbeOptions, run: RunCommand) {
    this.#name = `${namespacePrefix}probe`;
    this.#path = `${netnsDirectory}/${this.#name}`;
    this.#run = run;
  }

  async run(program: string, args: readonly string[], input: string): Promise<CommandResult> {
    this.#creation ??= this.#create();
    const creation = await this.#creation;
    if (creation.code !== 0) return creation;
    return this.#run('nsenter', [`--net=${this.#path}`, program, ...args], input);
  }

  /** Removes the namespace. Resolves to the reason if it could not be created. */
  async remove(): Promise<string | undefined> {
    const creation = await this.#creation;
    if (creation === undefined) return undefined;
    if (creation.code !== 0 && creation.code !== killedCode) return reasonOf(creation);
    await this.#run('ip', ['netns', 'delete', this.#name], '');
    return undefined;
  }

  async #create(): Promise<CommandResult> {
    const create = () => this.#run('ip', ['-batch', '-'], `netns add ${this.#name}\n`);
    const creation = await create();
    if (creation.code === 0 || creation.code === killedCode) return creation;
    // A killed probe may have left the namespace, with links that this one creates, too.
    await this.#run('ip', ['netns', 'delete', this.#name], '');
    return create();
  }
}

function ipProbe(line: string, feature: string, consequence: string): Probe {
  return { program: 'ip', args: ['-batch', '-'], input: `${line}\n`, feature, consequence };
}

/** `-c` makes the kernel check the rules without applying them. */
function nftProbe(content: string, feature: string, consequence: string, family = 'ip'): Probe {
  const input = `table ${family} probe {\n${content}\n}\n`;
  return { program: 'nft', args: ['-c', '-f', '-'], input, feature, consequence };
}

/** Runs a program. If it cannot be run, returns that as a failure instead of throwing. */
async function tryRun(
  run: RunCommand,
  program: string,
  args: readonly string[],
  input: string,
): Promise<CommandResult> {
  try {
    return await run(program, args, input);
  } catch (error) {
    const stderr = error instanceof Error ? error.message : String(error);
    // A lack of memory or file descriptors says as little about the feature as a timeout.
    return { code: isShoalError(error, 'unavailable') ? killedCode : 127, stdout: '', stderr };
  }
}

function reasonOf({ stderr, code }: CommandResult, usual = `exit code ${code}`): string {
  return stderr.trim().split('\n')[0] || usual;
}
