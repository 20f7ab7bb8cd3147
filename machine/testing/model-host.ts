/**
 * A host in memory: a fake runtime, a model kernel and a disk. It outlives the machines that are
 * opened on it, as a real host outlives its daemon.
 */
import type { Clock } from '#lib/clock';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { type MachineCore, type MachineCoreDeps, openMachineCore } from '../core.ts';
import { ModelProxy } from '../edge/testing/model-proxy.ts';
import { ModelFloating } from '../floating/testing/model-floating.ts';
import { ModelKernel } from '../network/kernel/testing/model-kernel.ts';
import { Directory } from '../network/resolver/directory/directory.ts';
import { memoryResolver } from '../network/resolver/testing/memory-resolver.ts';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { ModelCopier } from '../volumes/copy/testing/model-copier.ts';

/** These paths do not exist, so code that bypasses the injected disk fails or finds nothing. */
export const modelPlaces = {
  dataRoot: '/dev/null/data',
  execRoot: '/dev/null/run',
  netnsDirectory: '/dev/null/netns',
  namespacePrefix: 'shoal-',
  apiSocket: '/dev/null/docker.sock',
};

export class ModelHost {
  readonly runtime: FakeRuntime;
  readonly kernel = new ModelKernel();
  readonly edgeProxy = new ModelProxy();
  readonly memory = new MemoryDisk({ tmpfs: modelPlaces.execRoot });
  readonly disk = this.memory.mount();
  /** What the resolver knows. */
  readonly names = new Directory();
  readonly deps: Omit<MachineCoreDeps, 'conditions'>;
  hostname = 'host1';
  /** The number of programs that were run. */
  programs = 0;

  constructor(clock: Clock, seed = 1) {
    this.runtime = new FakeRuntime({}, { clock, disk: this.disk });
    this.deps = {
      clock,
      random: seededRandom(seed),
      log: nullLogger,
      runtime: this.runtime,
      kernel: this.kernel,
      edgeProxy: this.edgeProxy,
      floating: new ModelFloating(),
      disk: this.disk,
      treeCopier: new ModelCopier(this.disk),
      runCommand: async () => {
        this.programs++;
        return { code: 0, stdout: '', stderr: '' };
      },
      startDetached: async () => ++this.programs,
      openProbe: (_address, onAnswer) => ({
        ask: () => void clock.schedule(1, onAnswer),
        close: () => undefined,
      }),
      placeResolver: memoryResolver(this.names),
      hostname: () => this.hostname,
      readProcNet: async () => '',
      readResolvConf: () => '',
      readKernelFile: () => '',
    };
  }

  /** Starts another run of the daemon. */
  async open(): Promise<MachineCore> {
    await this.disk.makeDirectory('/proc/self', 0o755);
    await this.disk.overwrite('/proc/self/mountinfo', '', 0o444);
    return openMachineCore(modelPlaces, this.deps);
  }
}
