/** A node for tests of plugins: a registry, files and processes in memory, which outlive a daemon. */
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { abortable } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import type { PluginConfig } from '../config.ts';
import { Plugins, type PullRequest } from '../plugins.ts';
import { privilegesOf } from '../privileges.ts';
import type { DockerPlugin, PluginFiles, PluginRecord, PluginRunner, Tree } from '../types.ts';
import { configOf } from './configs.ts';

export interface FakeProcess {
  readonly record: PluginRecord;
  readonly exit: PromiseWithResolvers<number>;
  readonly listens: boolean;
}

const manifest = { mediaType: 'manifest', digest: `sha256:${'a'.repeat(64)}` };

export class PluginWorld {
  readonly clock = new FakeClock();
  readonly random = seededRandom(1);
  readonly disk = new MemoryDisk();
  readonly registry = new Map<string, PluginConfig>([['acme/driver', configOf()]]);
  readonly docker = new Map<string, Omit<DockerPlugin, 'copy'>>();
  /** For each plugin with files, whether each of its versions is complete. */
  readonly trees = new Map<string, Map<string, boolean>>();
  readonly processes = new Map<string, FakeProcess>();
  usage: { volumes: string[]; mounted: string[] } = { volumes: [], mounted: [] };
  /** What new processes do. */
  behaviour: 'listen' | 'hang' | 'exit' = 'listen';
  starts = 0;
  /** Runs before each step that changes files or processes. It may throw, or never resolve. */
  beforeStep: (step: string) => Promise<void> | void = () => {};

  open(): Promise<Plugins> {
    const { clock, random } = this;
    const parts = { files: this.#files(), runner: this.#runner(), usageOf: () => this.usage };
    const deps = { ...parts, clock, random, disk: this.disk.mount(), log: nullLogger };
    return Plugins.open({ directory: '/data/plugins' }, deps);
  }

  /** A request that grants what the plugin asks for, on a node without a policy. */
  pull(remote = 'acme/driver'): PullRequest {
    const granted = privilegesOf(this.registry.get(remote) ?? configOf());
    const { signal } = new AbortController();
    return { remote, granted, signal, auth: undefined, onProgress() {}, checkPolicy() {} };
  }

  kill(id: string, code = 137): void {
    this.processes.get(id)?.exit.resolve(code);
    this.processes.delete(id);
  }

  async #fill({ id, tree }: Tree): Promise<void> {
    const versions = this.trees.get(id) ?? new Map<string, boolean>();
    this.trees.set(id, versions.set(tree, false));
    await this.beforeStep('fill');
    versions.set(tree, true);
  }

  #files(): PluginFiles {
    return {
      resolve: async (remote) => {
        const config = this.registry.get(remote);
        if (config === undefined) throw new ShoalError('not_found', `${remote} not found`);
        return { config, manifest, fetch: (into) => this.#fill(into) };
      },
      create: (into) => this.#fill(into).then(() => ({ config: configOf(), manifest })),
      readDocker: async (_root, id) => {
        const found = this.docker.get(id);
        if (found === undefined) throw new ShoalError('not_found', 'Docker has no such plugin');
        return { ...found, copy: (into) => this.#fill(into) };
      },
      push: async () => ({ digest: manifest.digest, size: 1 }),
      ids: async () => [...this.trees.keys()],
      hasOwnFiles: async () => false,
      keepOnly: async ({ id, tree }) => {
        await this.beforeStep('keepOnly');
        const versions = this.trees.get(id);
        for (const other of versions?.keys() ?? []) if (other !== tree) versions?.delete(other);
      },
      remove: async (id) => {
        await this.beforeStep('remove');
        this.trees.delete(id);
      },
    };
  }

  #runner(): PluginRunner {
    return {
      socketOf: ({ id }) => `/run/${id}.sock`,
      propagatedOf: () => '/data/propagated',
      ensureStarted: async (record) => {
        await this.beforeStep('start');
        if (this.processes.has(record.id)) return;
        this.starts++;
        if (this.behaviour === 'exit') return;
        const listens = this.behaviour === 'listen';
        this.processes.set(record.id, { record, listens, exit: Promise.withResolvers() });
        await this.beforeStep('started');
      },
      listens: async ({ id }) => this.processes.get(id)?.listens === true,
      wait: (id, signal) =>
        abortable(this.processes.get(id)?.exit.promise ?? Promise.resolve(1), signal),
      stop: async (id) => {
        await this.beforeStep('stop');
        this.kill(id, 0);
      },
      logs: async function* () {
        yield [{ stream: 'stderr', timestamp: 'T', data: Buffer.from('no token\n') }];
      },
      removeLog: async () => {},
    };
  }
}
