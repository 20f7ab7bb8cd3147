/** A node in memory for the network probe. It has every feature until a test takes one away. */
import type { Disk } from '#lib/disk/disk';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { RunCommand } from '#lib/process/command';
import { describeOperation } from '../../kernel/describe.ts';
import { ModelKernel } from '../../kernel/testing/model-kernel.ts';
import type { ReadProcNet } from '../../listeners.ts';
import { type ProbeDeps, type ProbeReport, probeNetwork } from '../probe.ts';

export class ProbedNode implements ProbeDeps {
  readonly kernel = new ModelKernel();
  readonly files = new MemoryDisk();
  readonly disk: Disk = this.files.mount();
  /** The operations, command lines and files of /proc that the probe has used. */
  readonly steps: string[] = [];
  /** Called for each step, which fails if it throws. */
  onStep: (step: string) => void = () => undefined;

  /** What `nft list ruleset` prints. */
  ruleset = '';

  constructor() {
    const apply = this.kernel.apply.bind(this.kernel);
    this.kernel.apply = async (namespace, operations) => {
      for (const operation of operations) this.#step(describeOperation(operation));
      await apply(namespace, operations);
    };
  }

  readonly runCommand: RunCommand = async (program, args) => {
    this.#step([program, ...args].join(' '));
    return { code: 0, stdout: args.includes('ruleset') ? this.ruleset : '', stderr: '' };
  };

  readonly readProcNet: ReadProcNet = async (name) => {
    this.#step(`/proc/net/${name}`);
    return name === 'protocols' ? 'TCP 1\nSCTP 1\n' : undefined;
  };

  /** Makes the matching steps fail. */
  refuse(pattern: RegExp, error = new Error('no')): void {
    this.onStep = (step) => {
      if (pattern.test(step)) throw error;
    };
  }

  #step(step: string): void {
    this.steps.push(step);
    this.onStep(step);
  }
}

/** The report of a node that can create namespaces, and nothing else. */
export function probeBareNode(): Promise<ProbeReport> {
  const node = new ProbedNode();
  node.kernel.sysctls.clear();
  node.refuse(/^(?!netns)/);
  return probeNetwork({ namespacePrefix: 't-' }, node);
}
