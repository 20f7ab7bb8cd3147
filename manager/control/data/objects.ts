/** What secrets and configs have in common, for one of the two kinds. */

import { ShoalError } from '#lib/errors';
import { joinedCopy, requireSameCopy } from '#manager/model/stack-copies';
import type { Objects, ReadTx, Store, TableView } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { validateSettings } from '#model/settings/validate';
import type { Version } from '#proto/gen/swarm';
import { type CommonFilters, hasLabels, matchesFilters } from '../filters.ts';
import { isCurrent, requireId, requireObject, requireVersion } from '../request.ts';
import { type DataKind, type DataSpec, refuseUsed, withNewLabels } from './changes.ts';
import { inheritedLabels, replaceData } from './replace.ts';

function isInternal(object: Objects[DataKind]): boolean {
  return 'internal' in object && object.internal;
}

/**
 * As in Swarm, and unlike other objects: one matching name or id is enough, and names ignore case.
 */
function matcher(filters: CommonFilters | undefined): (object: Objects[DataKind]) => boolean {
  if (filters === undefined) return () => true;
  const lower = (names: readonly string[]): string[] => names.map((name) => name.toLowerCase());
  const none = { names: [], namePrefixes: [], idPrefixes: [], labels: {} };
  const alternatives: readonly CommonFilters[] = [
    { ...none, names: lower(filters.names) },
    { ...none, namePrefixes: lower(filters.namePrefixes) },
    { ...none, idPrefixes: filters.idPrefixes },
  ].filter(({ names, namePrefixes, idPrefixes }) => [...names, ...namePrefixes, ...idPrefixes][0]);
  return ({ id, spec }) => {
    const { name = '', labels = {} } = spec?.annotations ?? {};
    const filtered = { id, name: name.toLowerCase(), labels };
    const isChosen =
      alternatives.length === 0 || alternatives.some((each) => matchesFilters(each, filtered));
    return isChosen && hasLabels(filters.labels, labels);
  };
}

/** Further reasons to refuse a change. They run in its transaction. */
export interface DataChecks<K extends DataKind> {
  readonly beforeReplace?: (view: ReadTx, next: Objects[K]) => void;
  readonly beforeCreate?: (view: ReadTx, next: Objects[K]) => void;
  readonly beforeRemove?: (view: ReadTx, object: Objects[K]) => void;
}

export class DataObjects<K extends DataKind> {
  readonly #kind: K;
  readonly #store: Store;
  readonly #checks: DataChecks<K>;

  constructor(kind: K, store: Store, checks: DataChecks<K> = {}) {
    this.#checks = checks;
    this.#kind = kind;
    this.#store = store;
  }

  get(id: string): Objects[K] {
    return this.#find(this.#store.view, id);
  }

  list(filters: CommonFilters | undefined): Objects[K][] {
    const matches = matcher(filters);
    return this.#store.view[this.#kind]
      .all()
      .filter((object) => !isInternal(object) && matches(object));
  }

  /**
   * Throws `already_exists` if another object has the name, unless the new one may replace it. Then
   * the result is the present object if its data is the same.
   */
  async create(sent: Objects[K], mayReplace: boolean): Promise<Objects[K]> {
    const name = sent.spec?.annotations?.name ?? '';
    const stored = await this.#store.update((tx) => {
      const object = { ...sent, copyId: joinedCopy(tx, sent.spec?.annotations)?.id ?? '' };
      const earlier = mayReplace ? inheritedLabels(tx[this.#kind], name) : [];
      validateSettings(this.#kind, object.spec?.annotations?.labels, [{}, ...earlier]);
      const holder = this.#byName(tx, name);
      if (holder === undefined) {
        this.#checks.beforeCreate?.(tx, object);
        return tx.create(this.#kind, object);
      }
      // Names are unique ignoring case, but services look for the exact name.
      const isSameName = holder.spec?.annotations?.name === name && !isInternal(holder);
      if (mayReplace && isSameName) {
        requireSameCopy(tx, this.#kind, holder, object.spec?.annotations);
        this.#checks.beforeReplace?.(tx, object);
        return replaceData(tx, this.#kind, holder, object);
      }
      throw new ShoalError('already_exists', `${this.#kind} ${name} already exists`);
    });
    // The name has become free, but the object did not fit into the same transaction.
    return stored ?? this.create(sent, mayReplace);
  }

  async update(
    id: string,
    version: Version | undefined,
    spec: DataSpec | undefined,
  ): Promise<Objects[K]> {
    const meta = requireVersion(this.#kind, version);
    return this.#store.update((tx) => {
      const stored = this.#find(tx, id);
      validateSettings(this.#kind, spec?.annotations?.labels, [stored.spec?.annotations?.labels]);
      const next = stored.spec && withNewLabels(stored.spec, spec);
      requireSameCopy(tx, this.#kind, stored, next?.annotations);
      if (isCurrent(stored, meta) && deepEqual(next, stored.spec)) return stored;
      return tx.update(this.#kind, { ...stored, meta, spec: next });
    });
  }

  async remove(id: string): Promise<void> {
    await this.#store.update((tx) => {
      const object = this.#find(tx, id);
      refuseUsed(tx, this.#kind, object);
      this.#checks.beforeRemove?.(tx, object);
      tx.remove(this.#kind, object.id);
    });
  }

  #byName(view: ReadTx, name: string): Objects[K] | undefined {
    const table: TableView<K> = view[this.#kind];
    return table.where('name', name)[0];
  }

  #find(view: ReadTx, wanted: string): Objects[K] {
    const id = requireId(this.#kind, wanted);
    const object = view[this.#kind].get(id);
    const isHidden = object !== undefined && isInternal(object);
    return requireObject(this.#kind, id, isHidden ? undefined : object);
  }
}
