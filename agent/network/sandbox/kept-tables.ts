/**
 * Keeps nftables tables whose rules each version of `nft` prints in its own way. Rules are compared
 * with what it printed right after they were written; elements are compared and changed one by one.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { listTable, withoutElements } from '../observe.ts';
import type { NamespaceName } from '../types.ts';
import {
  describeChange,
  hasSameStructure,
  type NftTable,
  parseTable,
  renderChange,
} from './nft-table.ts';
import { type SandboxReconcilerDeps, targetPrefix } from './reconciler.ts';

export interface KeptTablesOptions {
  readonly namespace: NamespaceName;
  readonly netnsDirectory: string;
}

export interface KeptTablesDeps extends SandboxReconcilerDeps {
  /** Read again for every change. Always the same tables, in the same order. */
  desired(): readonly NftTable[];
  /** Called after whole tables were written. */
  onReplaced?(): Promise<void>;
}

/** What another program has changed. */
export type TablesFault = 'rules' | 'elements';

interface Written {
  readonly tables: readonly NftTable[];
  /** Without elements. */
  readonly printed: string;
}

export class KeptTables {
  readonly #options: KeptTablesOptions;
  readonly #deps: KeptTablesDeps;
  /** A write during a comparison would look like a fault. */
  readonly #turns = new Limiter(1);
  /** Undefined while it is unknown what the kernel has. */
  #written: Written | undefined;

  constructor(options: KeptTablesOptions, deps: KeptTablesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Writes what has changed since the last write. */
  write(): Promise<void> {
    return this.#turns.run(() => this.#write());
  }

  /** Compares the kernel with the last write, then brings it to the desired state. */
  repair(): Promise<TablesFault | undefined> {
    return this.#turns.run(async () => {
      const fault = this.#written && (await this.#compare(this.#written));
      if (fault !== undefined) this.#written = undefined;
      await this.#write();
      return fault;
    });
  }

  /** Call when the tables were removed on purpose. */
  forget(): void {
    this.#written = undefined;
  }

  async #compare({ tables, printed }: Written): Promise<TablesFault | undefined> {
    const texts = await this.#list(tables);
    if (withoutElements(texts.join('')) !== printed) return 'rules';
    const faults = tables.flatMap((table, index) => {
      const maps = parseTable(texts[index] ?? '', targetPrefix)?.maps;
      // A missing map has shown in the text already.
      return describeChange({ ...table, maps: new Map([...table.maps, ...(maps ?? [])]) }, table);
    });
    return faults.length > 0 ? 'elements' : undefined;
  }

  async #write(): Promise<void> {
    const [before, tables] = [this.#written, this.#deps.desired()];
    this.#written = undefined;
    if (before?.tables.every((table, index) => hasSameStructure(table, tables[index] ?? table))) {
      try {
        await this.#submit(before.tables, tables);
        this.#written = { ...before, tables };
        return;
      } catch (error) {
        // Another program may have removed what the change refers to.
        if (!isShoalError(error)) throw error;
      }
    }
    await this.#submit([], tables);
    const [texts] = await Promise.all([this.#list(tables), this.#deps.onReplaced?.()]);
    const lost = tables[texts.indexOf('')];
    if (lost !== undefined) {
      const message = `table ${lost.name} was removed right after it was written; writing it again`;
      throw new ShoalError('unavailable', message);
    }
    this.#written = { tables, printed: withoutElements(texts.join('')) };
  }

  async #submit(from: readonly NftTable[], to: readonly NftTable[]): Promise<void> {
    const { namespace } = this.#options;
    const text = to.map((table, index) => renderChange(from[index], table)).join('');
    if (text === '') return;
    await this.#deps.executor.submit(`tables ${namespace}`, [{ kind: 'nft', namespace, text }]);
  }

  #list(tables: readonly NftTable[]): Promise<string[]> {
    const { namespace, netnsDirectory } = this.#options;
    const path = namespace && `${netnsDirectory}/${namespace}`;
    return Promise.all(
      tables.map(({ family, name }) => listTable(this.#deps.run, path, family, name)),
    );
  }
}
