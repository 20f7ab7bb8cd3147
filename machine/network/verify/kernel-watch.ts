/**
 * Reports changes in the node's namespace and in our sandboxes, without polling. One `ip monitor`
 * sees all namespaces that have an id on the node; `nft monitor` sees only its own. The directory
 * of names tells which namespaces come and go.
 */
import { type FSWatcher, mkdirSync, watch } from 'node:fs';
import type { Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { RunCommand } from '../command.ts';
import { bridgeNamespace, overlayNamespace, sandboxName } from '../names.ts';
import { listNamespaces, splitArrays } from '../observe.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import { type Change, judgeIpOutput, judgeNftOutput } from './changes.ts';
import { groupMs, MonitorProgram, type MonitorProgramDeps } from './monitor-program.ts';

/** Sandboxes whose tables are watched. Each has a process, which takes about 1 MB. */
export const tableMonitorsMax = 64;

export interface KernelWatchOptions {
  readonly netnsDirectory: string;
  readonly namespacePrefix: string;
}

export interface KernelWatchDeps extends Omit<MonitorProgramDeps, 'onOutput' | 'onEnd'> {
  readonly run: RunCommand;
  /** Whether a container or an overlay with containers uses the namespace of this name. */
  isInUse(namespace: string): boolean;
  onChange(change: Change): void;
}

export class KernelWatch {
  readonly #options: KernelWatchOptions;
  readonly #deps: KernelWatchDeps;
  readonly #onNode: readonly MonitorProgram[];
  /** By the name of the sandbox. */
  readonly #tableMonitors = new Map<string, MonitorProgram>();
  readonly #sandboxIds = new Map<string, number>();
  /** Names that were created or deleted since the directory was last read. */
  readonly #changedNames = new Set<string>();
  readonly #reading = new MergedWork(() => this.#readNames());
  #directory: FSWatcher | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  /** Starts to watch. */
  constructor(options: KernelWatchOptions, deps: KernelWatchDeps) {
    this.#options = options;
    this.#deps = deps;
    const objects = ['link', 'address', 'route', 'rule'];
    this.#onNode = [
      this.#monitor(['ip', '-oneline', 'monitor', ...objects, 'all-nsid'], (text) =>
        judgeIpOutput(text, new Set(this.#sandboxIds.values())),
      ),
      // Without "ruleset" it would also print every traced packet.
      this.#monitor(['nft', 'monitor', 'ruleset'], (text) => judgeNftOutput(text, true)),
    ];
    this.#watchDirectory();
    this.#readNamesSoon();
  }

  /** False while a program or the watch of the directory has failed. */
  get isComplete(): boolean {
    const programs = [...this.#onNode, ...this.#tableMonitors.values()];
    return this.#directory !== undefined && programs.every(({ isRunning }) => isRunning);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#directory?.close();
    for (const program of [...this.#onNode, ...this.#tableMonitors.values()]) program.stop();
  }

  #monitor(
    command: readonly [string, ...string[]],
    judge: (text: string) => Change | undefined,
  ): MonitorProgram {
    const { onChange } = this.#deps;
    const onOutput = (text: string): void => {
      const change = judge(text);
      if (change !== undefined) onChange(change);
    };
    return new MonitorProgram(command, { ...this.#deps, onOutput, onEnd: () => onChange('other') });
  }

  #watchDirectory(): void {
    const failed = (error: unknown): void => {
      this.#directory = undefined;
      const message = 'network namespaces cannot be watched: networks are checked more often';
      this.#deps.log.warn(message, { reason: explain(error) });
    };
    try {
      // `ip netns` creates it only with the first namespace.
      mkdirSync(this.#options.netnsDirectory, { recursive: true });
      this.#directory = watch(this.#options.netnsDirectory, { persistent: false }, (_, name) => {
        if (name?.startsWith(this.#options.namespacePrefix) === true) this.#nameChanged(name);
      }).on('error', failed);
    } catch (error) {
      failed(error);
    }
  }

  #nameChanged(name: string): void {
    // A monitor would keep a deleted namespace alive, and with it the number of its tunnel.
    this.#tableMonitors.get(name)?.stop();
    this.#tableMonitors.delete(name);
    this.#sandboxIds.delete(name);
    this.#changedNames.add(name);
    this.#readNamesSoon();
  }

  #readNamesSoon(): void {
    this.#timer ??= this.#deps.clock.schedule(groupMs, () => {
      this.#timer = undefined;
      this.#reading.request().catch((error: unknown) => {
        if (!isShoalError(error)) throw error;
        this.#deps.log.warn('new networks are not watched yet', { reason: explain(error) });
        if (!this.#isStopped) this.#deps.onChange('other');
      });
    });
  }

  async #readNames(): Promise<void> {
    const { netnsDirectory, namespacePrefix: prefix } = this.#options;
    const changed = [...this.#changedNames];
    this.#changedNames.clear();
    const names = await listNamespaces(netnsDirectory, prefix);
    if (this.#isStopped) return;
    const gateway = sandboxName(prefix);
    const isBridge = (name: string): boolean => name.startsWith(bridgeNamespace(prefix, ''));
    for (const name of changed.filter((each) => !names.has(each))) {
      if (name === gateway || this.#deps.isInUse(name)) this.#deps.onChange('broken');
      else if (isBridge(name)) this.#deps.onChange('deleted');
    }
    const overlays = [...names].filter((name) => name.startsWith(overlayNamespace(prefix, '')));
    const withTables = [...(names.has(gateway) ? [gateway] : []), ...overlays];
    const sandboxes = [...withTables, ...[...names].filter(isBridge)];
    const added = sandboxes.filter((name) => !this.#sandboxIds.has(name));
    if (added.length === 0) return;
    await this.#assignIds(added);
    for (const name of withTables) this.#watchTables(name);
    // The new sandboxes were not watched until now.
    if (!this.#isStopped) this.#deps.onChange('other');
  }

  async #assignIds(names: readonly string[]): Promise<void> {
    // Setting an id fails for a namespace that has one already, which the list shows.
    const input = `${names.map((name) => `netns set ${name} auto\n`).join('')}netns list\n`;
    const { stdout } = await this.#deps.run('ip', ['-force', '-json', '-batch', '-'], input);
    for (const { name, id } of splitArrays(stdout).flat() as { name: string; id?: number }[]) {
      const isCurrent = names.includes(name) && !this.#changedNames.has(name);
      if (isCurrent && id !== undefined) this.#sandboxIds.set(name, id);
    }
  }

  #watchTables(name: string): void {
    const isDue = this.#sandboxIds.has(name) && !this.#tableMonitors.has(name);
    if (!isDue || this.#isStopped || this.#tableMonitors.size >= tableMonitorsMax) return;
    const enter = `--net=${this.#options.netnsDirectory}/${name}`;
    // Tables only: to follow rules, `nft` would parse each of our own changes.
    const program = this.#monitor(['nsenter', enter, 'nft', 'monitor', 'tables'], (text) =>
      judgeNftOutput(text, false),
    );
    this.#tableMonitors.set(name, program);
  }
}
