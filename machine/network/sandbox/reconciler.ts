/**
 * The engine of all networks: keeps the kernel in the state that a network asks for. It remembers
 * what it has written and sends only the difference. After a failure, and to verify, it reads the
 * kernel. Changes that arrive during a write are merged into the next one. Of a large network it
 * compares only the entries that a change touches, and derives the rest when it reads the kernel.
 */
import { explain, isShoalError, type ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { renderDifferences } from '#model/network/verification';
import type { NetworkExecutor } from '../executor.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { ConnectionsOperation } from '../kernel/operations.ts';
import type { NamespaceName, NetworkStep } from '../types.ts';
import { type Desired, isDevice, isPart, isRemoval, type Part, type Revision } from './desired.ts';
import { KernelReader } from './kernel-reader.ts';
import { MergedWork } from './merged-work.ts';
import type { Ownership } from './observe.ts';
import { PrintedTables } from './printed-tables.ts';
import { type Known, Write } from './write.ts';

export interface ReconcilerOptions {
  readonly ownership: Ownership;
  /** The owner of the transactions in the executor. */
  readonly name: string;
  /** Called before each write. An empty list leaves the kernel as it is. */
  desired(): Desired | Revision | Promise<Desired | Revision>;
  /** Called after each write, before the next one. If it throws, the write has failed. */
  written?(result: WriteResult): void | Promise<void>;
  /** What the kernel probably has, which saves the first write from reading it. */
  readonly assumed?: Known | undefined;
}

export interface WriteResult {
  /** Includes links that failed writes have created since the last successful one. */
  readonly newLinks: readonly string[];
  /** Parts of which a whole table was written. */
  readonly replaced: readonly Part[];
  /** Whether the kernel was read, because its state was unknown. */
  readonly wasRead: boolean;
}

export interface KernelDeps {
  readonly kernel: Kernel;
  readonly executor: NetworkExecutor;
}

/** Something that is wrong in the kernel, with the label of its part. */
interface Fault {
  readonly label: string;
  readonly text: string;
}

export interface Verification {
  /** What was wrong and is right now. */
  readonly repaired: readonly Fault[];
  readonly remaining: readonly Fault[];
  /** Why the kernel could not be read or repaired. */
  readonly failure: ShoalError | undefined;
}

/** By namespace: the addresses that connections may lead to. */
type Backends = ReadonlyMap<NamespaceName, Pick<Part, 'backends' | 'replicas'>>;

export class Reconciler {
  readonly #options: ReconcilerOptions;
  readonly #deps: KernelDeps;
  /** A write during a comparison would look like a fault. */
  readonly #turns = new Limiter(1);
  readonly #work = new MergedWork(() => this.#turns.run(() => this.#reconcile()));
  readonly #printed = new PrintedTables();
  /** The desired state of the last write that has reached the kernel. */
  #written: Desired | Revision = [];
  #hasFailed = false;
  /** `revision` if the kernel has exactly the revision that was written last. */
  #known: Known | 'revision' | undefined;
  #isInDoubt = false;
  /** The faults that the last verification could not repair. */
  #remaining: readonly Fault[] = [];
  readonly #newLinks = new Set<string>();
  /** The stamp of the last verification, if it found nothing. */
  #soundStamp: number | undefined;
  /** Whether the desired state has changed since the last write began, or that write failed. */
  isDirty = true;

  constructor(options: ReconcilerOptions, deps: KernelDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#known = options.assumed;
  }

  /** Resolves when the kernel has the desired state of this moment or a later one. */
  change(): Promise<void> {
    this.isDirty = true;
    return this.#work.request();
  }

  /** Makes the next write read the kernel. */
  doubt(): void {
    this.#isInDoubt = true;
  }

  /** Resolves when all requested writes have ended, successfully or not. */
  settled(): Promise<void> {
    return this.#work.settled();
  }

  /**
   * Compares the kernel with the last write, repairs it, and compares again after a repair. `stamp`
   * must change with every change in the kernel: while it stays, a sound state is not read again.
   */
  async verify(stamp?: number): Promise<Verification> {
    const isSound = stamp !== undefined && stamp === this.#soundStamp;
    if (isSound && !this.isDirty && !this.#isInDoubt)
      return { repaired: [], remaining: [], failure: undefined };
    this.#soundStamp = undefined;
    const compare = (): Promise<readonly Fault[]> => this.#turns.run(() => this.#compare());
    let faults = this.#remaining;
    try {
      if (this.isDirty) await this.change();
      const found = await compare();
      if (found.length === 0 && !this.#hasFailed) this.#soundStamp = stamp;
      faults = [...without(faults, found), ...found];
      await this.change();
      this.#remaining = found.length === 0 ? [] : await compare();
      const repaired = without(faults, this.#remaining);
      return { repaired, remaining: this.#remaining, failure: undefined };
    } catch (failure) {
      if (!isShoalError(failure)) throw failure;
      this.#remaining = faults;
      return { repaired: [], remaining: faults, failure };
    }
  }

  async #compare(): Promise<readonly Fault[]> {
    const reader = this.#newReader();
    const faults: Fault[] = [];
    for (const item of this.#hasFailed ? [] : itemsOf(this.#written)) {
      if (isRemoval(item)) continue;
      const texts = isDevice(item) ? await item.faults() : await this.#faultsOf(item, reader);
      const label = isDevice(item) ? '' : (item.label ?? '');
      faults.push(...texts.map((text) => ({ label, text })));
    }
    if (faults.length > 0) this.doubt();
    return faults;
  }

  async #faultsOf(part: Part, reader: KernelReader): Promise<string[]> {
    const faults = await reader.faults(part);
    if (!part.isReformatted || (await reader.state(part.namespace)) === undefined) return faults;
    return [...faults, ...this.#printed.faults(part, await reader.tableTexts(part))];
  }

  async #reconcile(): Promise<void> {
    this.isDirty = false;
    try {
      const desired = await this.#options.desired();
      if (this.#isInDoubt) this.#known = undefined;
      this.#isInDoubt = false;
      const result = await this.#writeDesired(desired);
      this.#hasFailed = false;
      await this.#options.written?.(result);
      this.#newLinks.clear();
    } catch (error) {
      this.isDirty = true;
      this.#hasFailed = true;
      this.#known = undefined;
      throw error;
    }
  }

  async #writeDesired(desired: Desired | Revision): Promise<WriteResult> {
    const attempt = this.#attemptFromMemory(desired);
    const afterReading = (): Promise<WriteResult> =>
      this.#write(desired, { items: itemsOf(desired), backends: this.#backends() });
    if (attempt === undefined) return afterReading();
    return this.#write(desired, attempt).catch((error: unknown) => {
      // Another program may have removed what the change refers to.
      if (!isShoalError(error)) throw error;
      return afterReading();
    });
  }

  /** Undefined if the kernel must be read. */
  #attemptFromMemory(desired: Desired | Revision): Attempt | undefined {
    if (this.#known === undefined) return undefined;
    if (this.#known !== 'revision') {
      const items = itemsOf(desired);
      const known = knownOf(items, this.#known);
      return known && { items, known, backends: this.#backends() };
    }
    if (!isRevision(desired)) return undefined;
    const { change } = desired;
    const known = change ? [change.before] : itemsOf(this.#written);
    return { items: [change?.now ?? desired.whole()], known, backends: backendsIn(known) };
  }

  async #write(desired: Desired | Revision, attempt: Attempt): Promise<WriteResult> {
    const { items, known } = attempt;
    const write = new Write(known, {
      newReader: () => this.#newReader(),
      submit: (steps) => this.#deps.executor.submit(this.#options.name, steps),
    });
    try {
      const written = await write.run(items, flowSteps(attempt.backends, items));
      this.#known = written && isRevision(desired) ? 'revision' : written;
    } finally {
      for (const name of write.newLinks) this.#newLinks.add(name);
    }
    this.#written = desired;
    const { replaced } = write;
    const reformatted = replaced.filter(({ isReformatted }) => isReformatted);
    await Promise.all(
      reformatted.map(async (part) => {
        this.#printed.record(part, await this.#newReader().tableTexts(part));
      }),
    );
    return { newLinks: [...this.#newLinks], replaced, wasRead: known === undefined };
  }

  #backends(): Backends {
    return backendsIn(itemsOf(this.#written));
  }

  #newReader(): KernelReader {
    return new KernelReader(this.#deps.kernel, this.#options.ownership);
  }
}

/** All of a desired state or the entries that a change touches, and what the kernel has of them. */
interface Attempt {
  readonly items: Desired;
  /** Absent if the kernel must be read. */
  readonly known?: Known;
  readonly backends: Backends;
}

function isRevision(desired: Desired | Revision): desired is Revision {
  return 'whole' in desired;
}

function itemsOf(desired: Desired | Revision): Desired {
  return isRevision(desired) ? [desired.whole()] : desired;
}

function backendsIn(items: Desired): Backends {
  const parts = items.filter(isPart);
  return new Map(parts.flatMap((part) => (part.backends ? [[part.namespace, part]] : [])));
}

/**
 * Connections to removed backends would hang, or reach the next owner of the address. Those to a
 * former primary would stay with a task that takes no writes.
 */
function flowSteps(before: Backends, now: Desired): NetworkStep[] {
  return now.filter(isPart).flatMap((part): NetworkStep[] => {
    const { namespace, backends, replicas = [], mayBackendsRunOn } = part;
    if (backends === undefined) return [];
    const was = before.get(namespace);
    const removed = [...(was?.backends ?? [])].filter((each) => !backends.has(each));
    const demoted = [...replicas].filter((each) => !was?.replicas?.has(each));
    const ends: ConnectionsOperation[] = [
      { kind: mayBackendsRunOn ? 'end-balanced' : 'end-connections', addresses: removed },
      { kind: 'end-balanced', addresses: demoted },
    ];
    const operations = ends.filter(({ addresses }) => addresses.length > 0);
    return operations.length === 0 ? [] : [{ namespace, operations }];
  });
}

/** Returns `known` if it describes the same kinds of items, in the same order, as `desired`. */
function knownOf(desired: Desired, known: Known | undefined): Known | undefined {
  const kindOf = (item: Desired[number]): string =>
    isDevice(item) ? 'device' : `${isPart(item)} ${item.namespace}`;
  const fits = desired.every((item, index) => kindOf(item) === kindOf(known?.[index] ?? item));
  return known?.length === desired.length && fits ? known : undefined;
}

function without(faults: readonly Fault[], others: readonly Fault[]): Fault[] {
  const keyOf = ({ label, text }: Fault): string => `${label} ${text}`;
  const keys = new Set(others.map(keyOf));
  return faults.filter((fault) => !keys.has(keyOf(fault)));
}

/** One line per fault, and the reason why the repair failed. Empty if nothing was wrong. */
export function describeVerification({ repaired, remaining, failure }: Verification): string {
  return renderDifferences({
    remaining: [...remaining.map(({ text }) => text), ...(failure ? [explain(failure)] : [])],
    repaired: repaired.map(({ text }) => text),
  });
}

/** Removes something once, without keeping a reconciler for it. */
export function removeOnce(
  options: Omit<ReconcilerOptions, 'desired'>,
  deps: KernelDeps,
  removals: Desired,
): Promise<void> {
  return new Reconciler({ ...options, desired: () => removals }, deps).change();
}
