/**
 * Migrates each object as it enters the store's memory, so that all other code knows one form. The
 * object keeps its version and times, because decisions and clients compare them. So the migration
 * proposes nothing: every manager computes the same objects, and its next snapshot saves them.
 */

import { isTooOld } from '#model/levels/nodes';
import type { Node } from '#proto/gen/swarm';
import { deepFreeze } from './freeze.ts';
import { steps } from './migration-steps.ts';
import type { Tables } from './state.ts';
import type { StoredObject } from './table.ts';
import type { TableName } from './types.ts';

interface UntypedStep {
  migrate(object: StoredObject): StoredObject | undefined;
}

const stepsByTable: Partial<Record<TableName, readonly UntypedStep[]>> = Object.groupBy(
  steps,
  ({ table }) => table,
);

/** What the log or a snapshot had, by migrated object. */
const storedForms = new WeakMap<StoredObject, StoredObject>();

/** Returns the object itself if it has today's form. */
export function migrated<T extends StoredObject>(table: TableName, object: T): T {
  let result: StoredObject = object;
  for (const step of stepsByTable[table] ?? []) result = step.migrate(result) ?? result;
  return result as T;
}

/** The frozen object that the store keeps for one from the log or from a snapshot. */
export function loaded(table: TableName, stored: StoredObject): StoredObject {
  const object = deepFreeze(migrated(table, stored));
  if (object !== stored) storedForms.set(object, stored);
  return object;
}

/**
 * Returns a function that gives an object the form for a snapshot of these tables. While a node is too
 * old, the swarm must be able to return to the previous release, so its data stays as it was stored.
 */
export function savedFormIn(tables: Tables): (object: StoredObject) => StoredObject {
  const isPostponed = [...tables.node.objects.values()].some((node) => isTooOld(node as Node));
  return (object) => (isPostponed ? (storedForms.get(object) ?? object) : object);
}
