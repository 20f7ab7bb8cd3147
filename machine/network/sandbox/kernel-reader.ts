/** Reads the kernel for one comparison: each namespace once, however many parts are in it. */
import { must } from '#lib/assert';
import { nextTurn } from '#lib/slices';
import type { RunCommand } from '../command.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { listTable } from '../observe.ts';
import type { NamespaceName } from '../types.ts';
import type { Part } from './desired.ts';
import { type NftTable, parseTable, targetPrefix } from './nft-table.ts';
import { type ObservedState, type Ownership, observeSandbox } from './observe.ts';
import { describePart, type ObservedPart } from './plan.ts';

export interface KernelReaderOptions {
  /** Undefined if all parts are in the node's own namespace. */
  readonly netnsDirectory: string | undefined;
  readonly ownership: Ownership;
}

export interface ReaderDeps {
  readonly kernel: Kernel;
  /** Runs `nft`, which lists tables. */
  readonly run: RunCommand;
}

export class KernelReader {
  readonly #options: KernelReaderOptions;
  readonly #deps: ReaderDeps;
  readonly #states = new Map<NamespaceName, Promise<ObservedState | undefined>>();

  constructor(options: KernelReaderOptions, deps: ReaderDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Undefined when the namespace does not exist. Throws `unavailable`. */
  state(namespace: NamespaceName): Promise<ObservedState | undefined> {
    const state =
      this.#states.get(namespace) ??
      observeSandbox(this.#deps.kernel, namespace, this.#options.ownership);
    this.#states.set(namespace, state);
    return state;
  }

  /** The part's tables as `nft` prints them; an empty text for a missing one. */
  tableTexts({ namespace, tables = [] }: Part): Promise<string[]> {
    const { netnsDirectory } = this.#options;
    const path = namespace && `${must(netnsDirectory, 'named namespaces have one')}/${namespace}`;
    return Promise.all(
      tables.map(({ family, name }) => listTable(this.#deps.run, path, family, name)),
    );
  }

  /** Reformatted tables cannot be compared with the desired ones, so they count as missing. */
  async part(part: Part): Promise<(ObservedState & ObservedPart) | undefined> {
    const state = await this.state(part.namespace);
    if (state === undefined || part.isReformatted) return state;
    const texts = await this.tableTexts(part);
    await nextTurn();
    const tables: (NftTable | undefined)[] = texts.map((text) => parseTable(text, targetPrefix));
    return { ...state, tables };
  }

  /** Describes what is wrong with the part, apart from reformatted tables. */
  async faults(part: Part): Promise<string[]> {
    const observed = await this.part(part);
    if (observed === undefined) return [missingNamespace];
    // With a thousand nodes, parsing and comparing are slow, so each gets its own turn.
    await nextTurn();
    const own = part.adapt?.(observed) ?? part;
    return describePart(part.isReformatted ? { ...own, tables: [] } : own, observed);
  }
}

export const missingNamespace = 'missing namespace';
