/**
 * Runs network plans. Transactions that wait while another runs are merged into one burst: their
 * steps run in parallel, stage by stage, and lines for one namespace share one request. Programs
 * run only for what netlink has not done. Only the transaction whose line failed is rejected.
 */
import { ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { deferred } from '#lib/signal';
import type { CommandResult, RunCommand } from './command.ts';
import { deleteFlows } from './delete-flows.ts';
import type { Netlink } from './netlink/netlink.ts';
import type { NamespaceName, NetworkStep } from './types.ts';

/** Transactions in one burst. Larger bursts gain nothing and delay their first transaction. */
const burstMax = 64;
/** Processes at the same time. More would only wait for the same kernel lock. */
const processesMax = 8;

interface Transaction {
  readonly owner: string;
  readonly steps: readonly NetworkStep[];
  resolve(): void;
  reject(error: unknown): void;
}

/** A step that consists of lines for one program. */
interface LineStep {
  readonly kind: 'ip' | 'bridge';
  readonly namespace: NamespaceName;
  readonly family?: 6 | undefined;
}

interface Part {
  readonly transaction: Transaction;
  readonly step: NetworkStep;
}

export interface ExecutorOptions {
  /** Directory of the named network namespaces. */
  readonly netnsDirectory: string;
}

export interface ExecutorDeps {
  readonly run: RunCommand;
  /** Called before a series of changes. Its result is called after them. */
  readonly beginWrite?: () => () => void;
}

export class NetworkExecutor {
  readonly #options: ExecutorOptions;
  readonly #run: RunCommand;
  readonly #beginWrite: ExecutorDeps['beginWrite'];
  readonly #limiter = new Limiter(processesMax);
  #waiting: Transaction[] = [];
  #isRunning = false;

  constructor(options: ExecutorOptions, deps: ExecutorDeps) {
    this.#options = options;
    this.#run = deps.run;
    this.#beginWrite = deps.beginWrite;
  }

  /**
   * Runs the steps in order. Rejects with the first error and skips the steps after it.
   * Transactions of one owner run one after the other.
   */
  submit(owner: string, steps: readonly NetworkStep[]): Promise<void> {
    const { promise, resolve, reject } = deferred<void>();
    this.#waiting.push({ owner, steps, resolve, reject });
    if (!this.#isRunning) {
      this.#isRunning = true;
      // Start in a microtask, so that transactions submitted together form one burst.
      queueMicrotask(() => void this.#drain());
    }
    return promise;
  }

  async #drain(): Promise<void> {
    const endWrite = this.#beginWrite?.();
    while (this.#waiting.length > 0) await this.#runBurst(this.#takeBurst());
    endWrite?.();
    this.#isRunning = false;
  }

  #takeBurst(): Transaction[] {
    const owners = new Set<string>();
    const burst: Transaction[] = [];
    const left: Transaction[] = [];
    for (const transaction of this.#waiting) {
      const fits = burst.length < burstMax && !owners.has(transaction.owner);
      (fits ? burst : left).push(transaction);
      owners.add(transaction.owner);
    }
    this.#waiting = left;
    return burst;
  }

  async #runBurst(burst: readonly Transaction[]): Promise<void> {
    const failures = new Map<Transaction, unknown>();
    const stages = Math.max(0, ...burst.map(({ steps }) => steps.length));
    for (let stage = 0; stage < stages; stage++) {
      const parts = burst.flatMap((transaction) => {
        const step = transaction.steps[stage];
        return step === undefined || failures.has(transaction) ? [] : [{ transaction, step }];
      });
      await Promise.all(groupParts(parts).map((group) => this.#runGroup(group, failures)));
    }
    for (const transaction of burst) {
      if (failures.has(transaction)) transaction.reject(failures.get(transaction));
      else transaction.resolve();
    }
  }

  async #runGroup(group: readonly Part[], failures: Map<Transaction, unknown>): Promise<void> {
    try {
      await this.#limiter.run(() => this.#runMerged(group, failures));
    } catch (error) {
      for (const { transaction } of group) failures.set(transaction, error);
    }
  }

  /** Runs steps that have the same kind and namespace. */
  async #runMerged(group: readonly Part[], failures: Map<Transaction, unknown>): Promise<void> {
    const first = group[0];
    if (first === undefined) return;
    switch (first.step.kind) {
      case 'ip':
      case 'bridge':
        await this.#runLines(first.step, group, failures);
        break;
      case 'nft':
        await this.#runNft(first.step.namespace, group, failures);
        break;
      case 'sysctl':
      case 'forward-ipv6':
        for (const part of group) await this.#runAlone(part, failures);
        break;
      case 'delete-flows':
        await this.#deleteFlows(first.step.namespace, group, failures);
        break;
    }
  }

  async #runLines(
    { kind: program, namespace, family }: LineStep,
    group: readonly Part[],
    failures: Map<Transaction, unknown>,
  ): Promise<void> {
    const lines: string[] = [];
    const owners: Transaction[] = [];
    for (const { step, transaction } of group) {
      if (step.kind !== 'ip' && step.kind !== 'bridge') continue;
      lines.push(...step.lines);
      owners.push(...step.lines.map(() => transaction));
    }
    const netlink = program === 'ip' && family === undefined ? this.#netlink(namespace) : undefined;
    const done = (await netlink?.runLines(lines, this.#options.netnsDirectory)) ?? 0;
    if (done === lines.length) return;
    const step = { kind: program, namespace, family };
    await this.#runProgram(step, lines.slice(done), owners.slice(done), failures);
  }

  /** `owners` has the transaction of each line. */
  async #runProgram(
    { kind: program, namespace, family }: LineStep,
    lines: readonly string[],
    owners: readonly Transaction[],
    failures: Map<Transaction, unknown>,
  ): Promise<void> {
    const target = namespace === undefined ? [] : ['-netns', namespace];
    if (family === 6) target.unshift('-6');
    const input = `${lines.join('\n')}\n`;
    const result = await this.#run(program, [...target, '-force', '-batch', '-'], input);
    if (result.code === 0) return;
    const failed = failedLines(result.stderr);
    if (failed.length === 0)
      throw commandError(`${program} in ${describeNamespace(namespace)}`, result);
    const lastError = errorsAfterFailures(result.stderr);
    if (lastError !== '') {
      // It is unknown which of the later lines were executed.
      const text = `${program} in ${describeNamespace(namespace)} gave up: ${lastError}`;
      throw new ShoalError('internal', text);
    }
    for (const { line, reason } of failed) {
      const owner = owners[line - 1];
      const isDone = isAlreadyGone(lines[line - 1] ?? '', reason);
      if (owner === undefined || isDone || failures.has(owner)) continue;
      const text = `"${program} ${lines[line - 1]}" in ${describeNamespace(namespace)}: ${reason}`;
      failures.set(owner, new ShoalError('internal', text));
    }
  }

  /** Runs all texts as one transaction. If it fails, runs each alone to find the one at fault. */
  async #runNft(
    namespace: NamespaceName,
    group: readonly Part[],
    failures: Map<Transaction, unknown>,
  ): Promise<void> {
    const steps = group.flatMap(({ step }) => (step.kind === 'nft' ? [step] : []));
    const text = steps.map((step) => step.text).join('');
    const sysctls = Object.fromEntries(
      steps.flatMap((step) => Object.entries(step.settings ?? {})),
    );
    if (await this.#netlink(namespace)?.configure(sysctls, text)) return;
    const settings = renderSysctls(sysctls);
    const result = await (settings === ''
      ? this.#runInNamespace(namespace, 'nft', ['-f', '-'], text)
      : this.#runInNamespace(namespace, 'sh', ['-ec', `${settings}exec nft -f -`], text));
    if (result.code === 0) return;
    const [only] = group;
    if (group.length > 1 || only === undefined) {
      for (const part of group) await this.#runNft(namespace, [part], failures);
    } else {
      failures.set(
        only.transaction,
        commandError(`nft in ${describeNamespace(namespace)}`, result),
      );
    }
  }

  async #runAlone(part: Part, failures: Map<Transaction, unknown>): Promise<void> {
    const { step, transaction } = part;
    if (step.kind === 'sysctl') {
      if (await this.#netlink(step.namespace)?.configure(step.settings)) return;
      const result = await this.#runInNamespace(
        step.namespace,
        'sh',
        ['-e'],
        renderSysctls(step.settings),
      );
      if (result.code === 0) return;
      failures.set(
        transaction,
        commandError(`sysctl in ${describeNamespace(step.namespace)}`, result),
      );
    } else if (step.kind === 'forward-ipv6') {
      const result = await this.#runInNamespace(step.namespace, 'sh', ['-e'], forwardScript);
      if (result.code === 0) return;
      failures.set(
        transaction,
        commandError(`sysctl in ${describeNamespace(step.namespace)}`, result),
      );
    }
  }

  /** All addresses together, so that the conntrack table is read only once. */
  async #deleteFlows(
    namespace: NamespaceName,
    group: readonly Part[],
    failures: Map<Transaction, unknown>,
  ): Promise<void> {
    const requests = group.flatMap(({ step, transaction }) =>
      step.kind === 'delete-flows'
        ? step.addresses.map((address) => ({ address, transaction }))
        : [],
    );
    const addresses = [...new Set(requests.map(({ address }) => address))];
    if (await this.#netlink(namespace)?.deleteFlows(addresses)) return;
    const failed = await deleteFlows(addresses, (args) =>
      this.#runInNamespace(namespace, 'conntrack', args, ''),
    );
    for (const { address, transaction } of requests) {
      const result = failed.get(address);
      if (result === undefined || failures.has(transaction)) continue;
      const what = `conntrack for ${address} in ${describeNamespace(namespace)}`;
      failures.set(transaction, commandError(what, result));
    }
  }

  #netlink(namespace: NamespaceName): Netlink | undefined {
    const { netlink } = this.#run;
    if (namespace === undefined) return netlink;
    return netlink?.inside(`${this.#options.netnsDirectory}/${namespace}`);
  }

  #runInNamespace(
    namespace: NamespaceName,
    program: string,
    args: readonly string[],
    input: string,
  ): Promise<CommandResult> {
    if (namespace === undefined) return this.#run(program, args, input);
    const path = `${this.#options.netnsDirectory}/${namespace}`;
    return this.#run('nsenter', [`--net=${path}`, program, ...args], input);
  }
}

function groupParts(parts: readonly Part[]): Part[][] {
  const groups = new Map<string, Part[]>();
  for (const part of parts) {
    const { step } = part;
    const family = step.kind === 'ip' ? (step.family ?? '') : '';
    const key = `${step.kind}${family} ${step.namespace ?? ''}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [part]);
    else group.push(part);
  }
  return [...groups.values()];
}

/**
 * With forwarding enabled, the kernel ignores router advertisements unless `accept_ra` is 2. A node
 * that got its default route from them would lose it.
 */
const forwardScript = `cd /proc/sys/net/ipv6/conf
if [ "$(cat all/forwarding)" = 0 ]; then
  for file in */accept_ra; do
    if [ "$(cat "$file")" = 1 ]; then echo 2 >"$file"; fi
  done
  echo 1 >all/forwarding
fi
`;

/**
 * A shell script that writes the settings. /proc/sys/net shows the namespace of the process that
 * opens it, so the script must run in that namespace.
 */
export function renderSysctls(settings: Readonly<Record<string, string>>): string {
  return Object.entries(settings)
    .map(([key, value]) => `echo ${value} >/proc/sys/${key.replaceAll('.', '/')}\n`)
    .join('');
}

const failedLine = /^Command failed -:(\d+)$/;

/** `ip -force -batch` prints a reason, then "Command failed -:LINE", for each line that failed. */
export function failedLines(stderr: string): { line: number; reason: string }[] {
  const failed: { line: number; reason: string }[] = [];
  let reasons: string[] = [];
  for (const text of stderr.split('\n')) {
    const match = failedLine.exec(text.trim());
    if (match === null) {
      if (text.trim() !== '') reasons.push(text.trim());
      continue;
    }
    failed.push({ line: Number(match[1]), reason: reasons.join(' ') });
    reasons = [];
  }
  return failed;
}

/**
 * What `ip` printed after the last line that failed. It is not empty if `ip` gave up or was killed
 * before it had read all lines.
 */
function errorsAfterFailures(stderr: string): string {
  const lines = stderr.split('\n').map((text) => text.trim());
  const rest = lines.slice(lines.findLastIndex((text) => failedLine.test(text)) + 1);
  // The kernel prints warnings for lines that succeeded.
  return rest.filter((text) => text !== '' && !text.startsWith('Warning: ')).join(' ');
}

/**
 * Whether the line deletes something that does not exist: that counts as success. For a link that
 * `ip` remembers, the kernel gives the reason.
 */
function isAlreadyGone(line: string, reason: string): boolean {
  return (
    (line.startsWith('link delete ') && /Cannot find device|No such device/.test(reason)) ||
    (line.startsWith('netns delete ') && reason.includes('No such file or directory')) ||
    (/^(route|rule|fdb) del/.test(line) && /No such|does not exist/.test(reason))
  );
}

function describeNamespace(namespace: NamespaceName): string {
  return namespace === undefined ? 'the node' : `namespace ${namespace}`;
}

function commandError(what: string, result: CommandResult): ShoalError {
  const reason = result.stderr.trim().split('\n').slice(0, 3).join(' ');
  return new ShoalError('internal', `${what} failed with ${result.code}: ${reason}`);
}
