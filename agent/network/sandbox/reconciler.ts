/**
 * Keeps one routing namespace in its desired state. It remembers what it has written and sends only
 * the difference. After a failure, or when asked to, it reads the state from the kernel.
 */
import type { RunCommand } from '../command.ts';
import type { NetworkExecutor } from '../executor.ts';
import { listTable } from '../observe.ts';
import type { NamespaceName, NetworkStep } from '../types.ts';
import type { KeepLink, StateDifference } from './difference.ts';
import { difference } from './difference.ts';
import type { NftTable } from './nft-table.ts';
import { describeChange, parseTable, renderChange } from './nft-table.ts';
import type { Ownership } from './observe.ts';
import { observeSandbox } from './observe.ts';
import type { SandboxState } from './state.ts';
import { emptyState } from './state.ts';

/** Prefix of the chains that map elements jump to. */
export const targetPrefix = 'svc_';

export interface DesiredSandbox {
  readonly state: SandboxState;
  readonly tables: readonly NftTable[];
}

/** The observed state. `tables` has the order of the desired ones, undefined for missing ones. */
export interface ObservedSandbox {
  readonly state: SandboxState;
  readonly tables: readonly (NftTable | undefined)[];
}

export interface SandboxReconcilerOptions {
  readonly sandbox: string;
  readonly netnsDirectory: string;
  readonly ownership: Ownership;
  /** Sysctls for a new namespace. If undefined, another module creates the namespace. */
  readonly initialSysctls: Readonly<Record<string, string>> | undefined;
}

export interface SandboxReconcilerDeps {
  readonly run: RunCommand;
  readonly executor: NetworkExecutor;
}

/** Plans the steps from the observed to the desired state. */
export function planChanges(
  observed: ObservedSandbox,
  desired: DesiredSandbox,
  sandbox: string,
  keepLink: KeepLink,
): NetworkStep[] {
  const change = difference(observed.state, desired.state, sandbox, keepLink);
  return stepsOf(change, sandbox, rulesOf(observed, desired, change));
}

function rulesOf(
  observed: ObservedSandbox,
  desired: DesiredSandbox,
  change: StateDifference,
): string {
  return desired.tables
    .map((table, index) =>
      renderChange(remainingTable(observed.tables[index], change.deleteReplaced), table),
    )
    .join('');
}

/** New routes are added before the nftables `rules` that use them, and old ones removed after. */
export function stepsOf(
  change: StateDifference,
  sandbox: NamespaceName,
  rules = '',
): NetworkStep[] {
  const filters = change.newTunnelLinks.map((name) => [`net.ipv4.conf.${name}.rp_filter`, '0']);
  const steps: NetworkStep[] = [
    { kind: 'ip', namespace: sandbox, lines: change.deleteReplaced },
    { kind: 'ip', namespace: undefined, lines: change.createFromNode },
    { kind: 'sysctl', namespace: sandbox, settings: change.sysctls },
    { kind: 'ip', namespace: sandbox, lines: change.add },
    { kind: 'ip', namespace: sandbox, lines: change.addRules6, family: 6 },
    { kind: 'bridge', namespace: sandbox, lines: change.addTunnels },
    { kind: 'sysctl', namespace: sandbox, settings: Object.fromEntries(filters) },
    { kind: 'nft', namespace: sandbox, text: rules },
    { kind: 'ip', namespace: sandbox, lines: change.remove },
    { kind: 'ip', namespace: sandbox, lines: change.removeRules6, family: 6 },
    { kind: 'bridge', namespace: sandbox, lines: change.removeTunnels },
  ];
  return steps.filter(hasContent);
}

/** Describes the difference between both states; empty when there is none. */
export function describeDifference(
  observed: ObservedSandbox,
  desired: DesiredSandbox,
  keepLink: KeepLink,
): string[] {
  return [
    ...difference(observed.state, desired.state, '', keepLink).descriptions,
    ...desired.tables.flatMap((table, index) => describeChange(observed.tables[index], table)),
  ];
}

export class SandboxReconciler {
  readonly #options: SandboxReconcilerOptions;
  readonly #deps: SandboxReconcilerDeps;
  #observed: ObservedSandbox | undefined;

  constructor(options: SandboxReconcilerOptions, deps: SandboxReconcilerDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Makes the next `apply` read the state from the kernel. */
  forget(): void {
    this.#observed = undefined;
  }

  /**
   * Changes the namespace to the desired state, then runs `finalSteps`. Resolves to the names of
   * new links. Calls must not overlap.
   */
  async apply(
    desired: DesiredSandbox,
    keepLink: KeepLink,
    finalSteps: readonly NetworkStep[] = [],
  ): Promise<readonly string[]> {
    const { sandbox } = this.#options;
    const observed =
      this.#observed ?? (await this.observe(desired)) ?? (await this.#createNamespace());
    this.#observed = undefined;
    const change = difference(observed.state, desired.state, sandbox, keepLink);
    const steps = [...stepsOf(change, sandbox, rulesOf(observed, desired, change)), ...finalSteps];
    if (steps.length > 0) await this.#deps.executor.submit(sandbox, steps);
    // Kept links are not in the desired state, so read the state again next time.
    if (change.keptLinks.size === 0) this.#observed = desired;
    return change.newLinks;
  }

  /** Undefined when the namespace does not exist. */
  async observe(desired: DesiredSandbox): Promise<ObservedSandbox | undefined> {
    const { sandbox, ownership, netnsDirectory } = this.#options;
    const state = await observeSandbox(this.#deps.run, sandbox, ownership);
    if (state === undefined) return undefined;
    const tables = await Promise.all(
      desired.tables.map(async ({ family, name }) => {
        const text = await listTable(this.#deps.run, `${netnsDirectory}/${sandbox}`, family, name);
        return parseTable(text, targetPrefix);
      }),
    );
    return { state, tables };
  }

  /** Deletes the links before the namespace, because the kernel destroys a namespace only later. */
  async remove(): Promise<void> {
    const { sandbox } = this.#options;
    this.#observed = undefined;
    const state = await observeSandbox(this.#deps.run, sandbox, this.#options.ownership);
    const links = [...(state?.links.keys() ?? [])].map((name) => `link delete ${name}`);
    const steps: NetworkStep[] = [
      { kind: 'ip', namespace: sandbox, lines: links },
      { kind: 'ip', namespace: undefined, lines: [`netns delete ${sandbox}`] },
    ];
    await this.#deps.executor.submit(sandbox, steps.filter(hasContent));
  }

  async #createNamespace(): Promise<ObservedSandbox> {
    const { sandbox, initialSysctls } = this.#options;
    if (initialSysctls !== undefined) {
      await this.#deps.executor.submit(sandbox, [
        // The name may still exist without a namespace behind it.
        { kind: 'ip', namespace: undefined, lines: [`netns delete ${sandbox}`] },
        { kind: 'ip', namespace: undefined, lines: [`netns add ${sandbox}`] },
        { kind: 'sysctl', namespace: sandbox, settings: initialSysctls },
        { kind: 'ip', namespace: sandbox, lines: ['link set lo up'] },
      ]);
    }
    return { state: emptyState, tables: [] };
  }
}

/** The table after its links were deleted: the kernel deletes a netdev chain with its device. */
function remainingTable(
  table: NftTable | undefined,
  deletedLinks: readonly string[],
): NftTable | undefined {
  return table?.family === 'netdev' && deletedLinks.length > 0 ? undefined : table;
}

function hasContent(step: NetworkStep): boolean {
  switch (step.kind) {
    case 'ip':
    case 'bridge':
      return step.lines.length > 0;
    case 'nft':
      return step.text !== '';
    case 'sysctl':
      return Object.keys(step.settings).length > 0;
    case 'delete-flows':
      return step.addresses.length > 0;
    case 'forward-ipv6':
      return true;
  }
}
