/**
 * Replaces the data under a name. The old object is renamed and keeps its id, so that services and
 * their previous specs can use it until they have moved to the new one.
 */
import { ShoalError } from '#lib/errors';
import type { Objects, ReadTx, TableView, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { answersTo, replacedName, versionName, versionNumber } from '#model/secrets/data-version';
import { hasVariables } from '#model/secrets/decrypted';
import { type Labels, settings } from '#model/settings/table';
import type { DataKind, DataSpec } from './changes.ts';

/** The data of two objects in one transaction. Labels and the rest fit into the same log entry. */
const dataBytesPerTransactionMax = 1024 * 1024;

/** The labels that new data may take over from the holder of the name and its replaced versions. */
export function inheritedLabels<K extends DataKind>(table: TableView<K>, name: string): Labels[] {
  return table.all().flatMap((object) => {
    if (!answersTo(object, name)) return [];
    const { [settings.versionOf.name]: _, ...labels } = object.spec?.annotations?.labels ?? {};
    return [labels];
  });
}

function hasSameData(a: DataSpec | undefined, b: DataSpec | undefined): boolean {
  return deepEqual(a?.data, b?.data) && (a?.templating?.name ?? '') === (b?.templating?.name ?? '');
}

/** The replaced version that has the name and the data of `next`. */
function versionWith<K extends DataKind>(view: ReadTx, kind: K, next: Objects[K]) {
  const table: TableView<K> = view[kind];
  const name = next.spec?.annotations?.name ?? '';
  return table.all().find((one) => replacedName(one) === name && hasSameData(one.spec, next.spec));
}

/** Returns `NAME.v1`, or the next number that is free. */
function freeVersionName<K extends DataKind>(table: TableView<K>, name: string): string {
  const numbers = table
    .all()
    .filter((object) => replacedName(object) === name)
    .map(({ spec }) => versionNumber(spec?.annotations?.name ?? ''));
  let number = Math.max(0, ...numbers) + 1;
  while (table.where('name', versionName(name, number)).length > 0) number++;
  return versionName(name, number);
}

/**
 * Lets `next` take the name of `holder`, and returns it. If both have the same data, `holder` stays
 * and gets the new labels. Returns undefined if `holder` was renamed and the transaction has no
 * space left for `next`.
 */
export function replaceData<K extends DataKind>(
  tx: WriteTx,
  kind: K,
  holder: Objects[K],
  next: Objects[K],
): Objects[K] | undefined {
  const name = holder.spec?.annotations?.name ?? '';
  const first = replacedName(holder);
  if (first !== undefined) {
    const reason = `${kind} ${name} is a replaced version of ${first}: update ${first}`;
    throw new ShoalError('invalid_argument', reason);
  }
  const labels = next.spec?.annotations?.labels ?? {};
  if (hasSameData(holder.spec, next.spec)) {
    if (deepEqual(holder.spec?.annotations?.labels, labels)) return holder;
    return tx.update(kind, withAnnotations(holder, name, labels));
  }
  tx.update(kind, asReplaced(tx, kind, holder));
  // Like plain variables, earlier values give the earlier spec, which a rollback may have restored.
  const earlier = hasVariables(labels) ? versionWith(tx, kind, next) : undefined;
  if (earlier !== undefined) return tx.update(kind, withAnnotations(earlier, name, labels));
  const bytes = (holder.spec?.data.length ?? 0) + (next.spec?.data.length ?? 0);
  return bytes > dataBytesPerTransactionMax ? undefined : tx.create(kind, next);
}

/** Returns the object as a replaced version, which leaves its name to another one. */
export function asReplaced<K extends DataKind>(
  view: ReadTx,
  kind: K,
  object: Objects[K],
): Objects[K] {
  const name = object.spec?.annotations?.name ?? '';
  const labels = { ...object.spec?.annotations?.labels, [settings.versionOf.name]: name };
  return withAnnotations(object, freeVersionName(view[kind], name), labels);
}

export function withAnnotations<K extends DataKind>(
  object: Objects[K],
  name: string,
  labels: Readonly<Record<string, string>>,
): Objects[K] {
  const { spec } = object;
  if (spec?.annotations === undefined) return object;
  return { ...object, spec: { ...spec, annotations: { ...spec.annotations, name, labels } } };
}
