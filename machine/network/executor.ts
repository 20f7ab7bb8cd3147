/** Runs network plans on the kernel. The plans of different owners run at the same time. */
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Kernel } from './kernel/kernel.ts';
import type { NetworkStep } from './types.ts';

export interface ExecutorDeps {
  readonly kernel: Kernel;
  /** Called before a series of changes. Its result is called after them. */
  readonly beginWrite?: () => () => void;
  /** Called right before each step. */
  readonly onStep?: (step: NetworkStep) => void;
  /** Called when a plan has failed, and may have left a part of its objects. */
  readonly onPlanFailed?: () => void;
}

export class NetworkExecutor {
  readonly #deps: ExecutorDeps;
  readonly #owners = new KeyedMutex();
  #planCount = 0;
  #endWrite: (() => void) | undefined;

  constructor(deps: ExecutorDeps) {
    this.#deps = deps;
  }

  get kernel(): Kernel {
    return this.#deps.kernel;
  }

  /**
   * Runs the steps in order. Rejects with the first error and skips the steps after it. The plans
   * of one owner run one after the other.
   */
  async submit(owner: string, steps: readonly NetworkStep[]): Promise<void> {
    const { kernel, beginWrite, onStep } = this.#deps;
    if (this.#planCount++ === 0) this.#endWrite = beginWrite?.();
    try {
      await this.#owners.run(owner, async () => {
        for (const step of steps) {
          onStep?.(step);
          await kernel.apply(step.namespace, step.operations);
        }
      });
    } catch (error) {
      this.#deps.onPlanFailed?.();
      throw error;
    } finally {
      if (--this.#planCount === 0) this.#endWrite?.();
    }
  }
}
