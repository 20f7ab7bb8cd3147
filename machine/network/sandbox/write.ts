/**
 * One attempt to bring the kernel to a desired state. While the state of the kernel is known, it
 * reads nothing and submits all steps as one transaction.
 */
import { ShoalError } from '#lib/errors';
import type { NetworkStep } from '../types.ts';
import { type Desired, isDevice, isPart, isRemoval, type Part } from './desired.ts';
import type { KernelReader } from './kernel-reader.ts';
import { planCreation, planPart, planRemoval } from './plan.ts';
import { emptyState } from './state.ts';

/** What the kernel has of each desired item. Undefined for a part whose namespace is missing. */
export type Known = readonly (Desired[number] | undefined)[];

export interface WriteDeps {
  readonly newReader: () => KernelReader;
  readonly submit: (steps: readonly NetworkStep[]) => Promise<void>;
}

export class Write {
  readonly newLinks: string[] = [];
  /** Parts of which a whole table was written. */
  readonly replaced: Part[] = [];
  readonly #deps: WriteDeps;
  #reader: KernelReader;
  #known: Known | undefined;
  #steps: NetworkStep[] = [];
  /** Parts whose namespace this write creates. */
  #emptyParts: readonly Part[] = [];
  #keepsLinks = false;

  constructor(known: Known | undefined, deps: WriteDeps) {
    this.#known = known;
    this.#deps = deps;
    this.#reader = deps.newReader();
  }

  /** Resolves to what the kernel has afterwards; undefined if unlisted links were kept. */
  async run(desired: Desired, finalSteps: readonly NetworkStep[]): Promise<Known | undefined> {
    await this.#createNamespaces(desired);
    const written: Desired[number][] = [];
    for (const [index, item] of desired.entries()) {
      written.push(await this.#write(item, this.#known?.[index]));
    }
    this.#steps.push(...finalSteps);
    await this.#submit();
    return this.#keepsLinks ? undefined : written;
  }

  async #createNamespaces(desired: Desired): Promise<void> {
    const known = this.#known;
    if (known !== undefined) {
      const missing = desired.filter((_, index) => known[index] === undefined).filter(isPart);
      this.#steps.push(...missing.flatMap((part) => planCreation(part, false)));
      return;
    }
    const parts = desired.filter(isPart);
    const states = await Promise.all(parts.map(({ namespace }) => this.#reader.state(namespace)));
    const missing = parts.filter((_, index) => states[index] === undefined);
    const foreign = missing.find(({ creation }) => creation === undefined);
    if (foreign !== undefined) throw noNamespace(foreign);
    for (const part of missing) {
      await part.creation?.release?.();
      this.#steps.push(...planCreation(part, true));
    }
    const isNew = ({ creation }: Part): boolean => creation?.pid === undefined;
    this.#emptyParts = missing.filter(isNew);
    if (!missing.every(isNew)) await this.#submitAndReadAgain();
  }

  async #write(item: Desired[number], known: Known[number]): Promise<Desired[number]> {
    if (isDevice(item)) {
      if (isDevice(known) && known.key === item.key) return item;
      await this.#submitAndReadAgain();
      await item.apply();
      return item;
    }
    if (!isRemoval(item)) return this.#writePart(item, known);
    if (!isRemoval(known)) {
      this.#steps.push(...planRemoval(item, await this.#reader.state(item.namespace)));
    }
    return item;
  }

  async #writePart(desired: Part, known: Known[number]): Promise<Part> {
    if (desired === known) return desired;
    const isKnown = this.#known !== undefined || this.#emptyParts.includes(desired);
    const read = isKnown ? undefined : await this.#reader.part(desired);
    if (!isKnown && read === undefined) throw noNamespace(desired);
    const part = (read && desired.adapt?.(read)) ?? desired;
    const plan = planPart(part, read ?? { ...emptyState, ...known });
    if (plan.newLinks.length > 0) await desired.checkNewLinks?.();
    this.#steps.push(...plan.steps);
    this.newLinks.push(...plan.newLinks);
    if (plan.replacesTables) this.replaced.push(part);
    this.#keepsLinks ||= plan.keepsLinks;
    // The other end of a new link may be in the namespace of a later part.
    if (this.#known === undefined && plan.newLinks.length > 0) await this.#submitAndReadAgain();
    return part;
  }

  async #submitAndReadAgain(): Promise<void> {
    await this.#submit();
    this.#known = undefined;
    this.#reader = this.#deps.newReader();
  }

  async #submit(): Promise<void> {
    const steps = this.#steps;
    this.#steps = [];
    if (steps.length > 0) await this.#deps.submit(steps);
  }
}

function noNamespace({ namespace }: Part): ShoalError {
  return new ShoalError('unavailable', `the network namespace ${namespace} does not exist`);
}
