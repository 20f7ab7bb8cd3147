/**
 * Tests each feature of the kernel and each program that networks need, in a scratch namespace, so
 * that the node's status shows what is missing before a task needs it.
 */
import type { Disk } from '#lib/disk/disk';
import { Limiter } from '#lib/limiter';
import { isErrno } from '#lib/linux/native';
import { killedCode, neverRejecting, type RunCommand } from '#lib/process/command';
import { type KernelCode, kernelFeatures } from '#model/reasons/kernel-features';
import { type Lack, missingFeature, noNamespaces, probeTimeouts } from '#model/reasons/lacks';
import { findFirewalls } from '../firewall/firewall.ts';
import { describeOperation } from '../kernel/describe.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Operation } from '../kernel/operations.ts';
import type { ReadProcNet } from '../listeners.ts';
import type { NamespaceOptions } from '../names.ts';
import { probeWireguard, type WireguardMode } from '../wireguard/probe.ts';
import { type Answer, answerOf } from './answer.ts';
import { checks, egressHook } from './checks.ts';

export interface ProbeReport {
  /** For `docker info`: what is missing or unknown, and firewalls that drop packets of containers. */
  readonly warnings: readonly Lack[];
  /** Only what is missing. */
  readonly lacks: readonly Lack[];
  /**
   * The features whose probes timed out. They count as present if a wrong guess only causes a clear
   * error later; IPv6, WireGuard and the egress hook count as absent.
   */
  readonly unanswered: readonly string[];
  /** Whether the kernel can delete tracked connections. */
  readonly hasConntrack: boolean;
  /** Whether nftables can change packets as they leave a device (Linux 5.16). */
  readonly hasEgressHook: boolean;
  /** Whether the gateway network has IPv6 beside IPv4. */
  readonly hasIpv6: boolean;
  /** Whether containers can join the node's LANs. */
  readonly hasMacvlan: boolean;
  readonly wireguard: WireguardMode;
}

export interface ProbeDeps {
  readonly kernel: Kernel;
  readonly disk: Disk;
  /** Runs the programs of WireGuard, and those that list firewalls. */
  readonly runCommand: RunCommand;
  readonly readProcNet: ReadProcNet;
}

/** More checks at once would slow each other down on a busy machine, until they time out. */
const checksMax = 4;
const egressName = 'the egress hook of nftables';
const wireguardName = 'WireGuard';

/** Identifies the kernel and the version of `nft`, on which the cached probes depend. */
export async function stampOf({ kernel, runCommand }: ProbeDeps): Promise<string> {
  const { stdout } = await neverRejecting(runCommand)('nft', ['--version'], '');
  return `${await kernel.readSysctl(undefined, 'kernel.random.boot_id')} ${stdout.trim()}`;
}

/** Runs the checks that are not in `passed`, and adds those that pass. Leaves nothing behind. */
export async function probeNetwork(
  options: NamespaceOptions,
  deps: ProbeDeps,
  passed = new Set<string>(),
): Promise<ProbeReport> {
  const scratch = new ScratchNamespace(`${options.namespacePrefix}probe`, deps.kernel);
  const cached = async (key: string, probe: () => Promise<Answer>): Promise<Answer> => {
    if (passed.has(key)) return { kind: 'present' };
    const answer = await probe();
    if (answer.kind === 'present') passed.add(key);
    return answer;
  };
  const attempt = (operations: readonly Operation[]): Promise<Answer> =>
    cached(operations.map(describeOperation).join('\n'), () => scratch.attempt(operations));
  const ask = async (code: KernelCode, answer: Promise<Answer>) => [code, await answer] as const;
  const [answers, egress, wireguard, firewalls] = await Promise.all([
    Promise.all([
      ...checks.map((check) => ask(check.code, attempt(check.operations))),
      ask(
        'no-sctp',
        cached('SCTP', () => findSctp(deps)),
      ),
      // Not cached: the switch can change at any time.
      ask('no-ipv6', findIpv6(deps.kernel)),
    ]),
    attempt(egressHook),
    probeWireguard({ run: deps.runCommand, disk: deps.disk, attempt }),
    tryFindFirewalls(deps),
  ]);
  const creation = await scratch.creation;
  if (creation?.kind === 'missing') return withoutNamespaces(creation.reason);
  const removal = await scratch.remove();
  const unanswered = [
    ...answers.flatMap(([code, { kind }]) => (kind === 'unknown' ? kernelFeatures[code].name : [])),
    ...(egress.kind === 'unknown' ? [egressName] : []),
    ...(wireguard === undefined ? [wireguardName] : []),
    ...(removal.kind === 'unknown' ? ['network namespaces'] : []),
    ...(firewalls === undefined ? ['firewall rules'] : []),
  ];
  const lacks = [
    ...answers.flatMap(([code, answer]) =>
      answer.kind === 'missing' ? missingFeature(code, answer.reason) : [],
    ),
    ...(wireguard?.kind === 'none' ? [missingFeature('no-wireguard', wireguard.reason)] : []),
  ];
  const kinds = new Map(answers.map(([code, { kind }]) => [code, kind]));
  return {
    warnings: [...lacks, ...probeTimeouts(unanswered), ...(firewalls ?? [])],
    lacks,
    unanswered,
    hasEgressHook: egress.kind === 'present',
    hasIpv6: kinds.get('no-ipv6-rules') === 'present' && kinds.get('no-ipv6') === 'present',
    hasMacvlan: kinds.get('no-macvlan') !== 'missing',
    wireguard: wireguard ?? { kind: 'none', reason: 'its check timed out when shoald started' },
    hasConntrack: kinds.get('no-conntrack') !== 'missing',
  };
}

/** Whether a feature counts as absent only because its probe has not answered. */
export function mayHideFeature({ unanswered }: ProbeReport): boolean {
  const ipv6Names = [kernelFeatures['no-ipv6-rules'].name, kernelFeatures['no-ipv6'].name];
  const names = [...ipv6Names, egressName, wireguardName];
  return unanswered.some((name) => names.includes(name));
}

function withoutNamespaces(problem: string): ProbeReport {
  const lacks = [noNamespaces(problem)];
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

/** Tests the settings of the node's own namespace. */
function findIpv6(kernel: Kernel): Promise<Answer> {
  const key = 'net.ipv6.conf.default.disable_ipv6';
  return answerOf(async () => {
    const value = await kernel.readSysctl(undefined, key);
    if (value === undefined) return 'the kernel does not have it';
    return value === '0' ? undefined : `${key} is ${value}`;
  });
}

/** The kernel loads the module with the first SCTP socket, so an installed module is enough. */
function findSctp({ kernel, disk, readProcNet }: ProbeDeps): Promise<Answer> {
  return answerOf(async () => {
    if (/^SCTP /m.test((await readProcNet('protocols')) ?? '')) return undefined;
    const release = await kernel.readSysctl(undefined, 'kernel.osrelease');
    for (const list of ['dep', 'builtin']) {
      const modules = await disk.read(`/lib/modules/${release}/modules.${list}`);
      if (modules?.includes('/sctp.ko')) return undefined;
    }
    return 'no such module';
  });
}

/** Undefined if a program timed out or a file could not be read. */
async function tryFindFirewalls(deps: ProbeDeps): Promise<Lack[] | undefined> {
  let isKnown = true;
  const found = await findFirewalls(
    async (...call) => {
      const result = await neverRejecting(deps.runCommand)(...call);
      if (result.code === killedCode) isKnown = false;
      return result;
    },
    (name) =>
      deps.readProcNet(name).catch((error: unknown) => {
        // Without privileges, as in a user namespace, a later attempt would fail too.
        if (!isErrno(error, 'EACCES')) isKnown = false;
        return undefined;
      }),
  );
  return isKnown ? found : undefined;
}

/** A namespace that is created for the first check that needs it. */
class ScratchNamespace {
  readonly #name: string;
  readonly #kernel: Kernel;
  readonly #limiter = new Limiter(checksMax);
  #creation: Promise<Answer> | undefined;

  constructor(name: string, kernel: Kernel) {
    this.#name = name;
    this.#kernel = kernel;
  }

  async attempt(operations: readonly Operation[]): Promise<Answer> {
    // A killed daemon may have left the namespace, with links that this probe creates, too.
    this.#creation ??= this.#onNode('delete-namespace', 'add-namespace');
    const creation = await this.#creation;
    if (creation.kind !== 'present') return creation;
    return this.#limiter.run(() => answerOf(() => this.#kernel.apply(this.#name, operations)));
  }

  /** Undefined if no check has needed the namespace. */
  get creation(): Promise<Answer> | undefined {
    return this.#creation;
  }

  /** Also removes what an earlier probe has left, even if all checks were cached. */
  remove(): Promise<Answer> {
    const name = this.#name;
    return answerOf(async () => {
      // A deletion starts a thread, which a restart of the daemon should not wait for.
      if (this.#creation === undefined && !(await this.#kernel.listNamespaces(name)).has(name))
        return;
      await this.#kernel.apply(undefined, [{ kind: 'delete-namespace', name }]);
    });
  }

  #onNode(...kinds: readonly ('add-namespace' | 'delete-namespace')[]): Promise<Answer> {
    const operations = kinds.map((kind) => ({ kind, name: this.#name }));
    return answerOf(() => this.#kernel.apply(undefined, operations));
  }
}
