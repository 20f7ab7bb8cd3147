/**
 * Converts changes to and from log actions: one action per changed object, as in SwarmKit's log.
 */

import { ShoalError } from '#lib/errors';
import { copyBytes } from '#lib/memory/heap';
import {
  Cluster,
  Config,
  Extension,
  Meta,
  Network,
  Node,
  Resource,
  Secret,
  Service,
  StoreAction,
  StoreActionKind,
  StoreTransaction,
  Task,
  Volume,
} from '#proto/gen/swarm';
import { defaultLimits } from './limits.ts';
import { loaded } from './migration.ts';
import { tableNames } from './schema.ts';
import type { Tables, UntypedChange } from './state.ts';
import type { StoredObject } from './table.ts';
import { withSharedParts } from './task-parts.ts';
import type { Outcome } from './transaction.ts';
import type { Change, ChangeKind, TableName } from './types.ts';

const actionKinds: Readonly<Record<ChangeKind, StoreActionKind>> = {
  create: StoreActionKind.STORE_ACTION_CREATE,
  update: StoreActionKind.STORE_ACTION_UPDATE,
  remove: StoreActionKind.STORE_ACTION_REMOVE,
};

const messages: Readonly<Record<TableName, { create(init: { id: string }): StoredObject }>> = {
  node: Node,
  service: Service,
  task: Task,
  network: Network,
  cluster: Cluster,
  secret: Secret,
  config: Config,
  resource: Resource,
  extension: Extension,
  volume: Volume,
};

/** The action's target field is named after the table. A removal carries only the id. */
function actionOf({ table, kind, object }: Change): StoreAction {
  const target = kind === 'remove' ? messages[table].create({ id: object.id }) : object;
  return StoreAction.create({ action: actionKinds[kind], [table]: target });
}

/**
 * Tasks share their spec in memory, but each is encoded with a copy, so 200 of them can take 100 MB.
 * If their specs are large, this measures them one by one and stops at the limit of an entry.
 */
function refuseLargeTasks(actions: readonly StoreAction[]): void {
  const { entryBytesMax } = defaultLimits;
  const tasks = actions.flatMap(({ task }) => task ?? []);
  if (tasks.reduce((sum, task) => sum + sharedBytes(task), 0) <= entryBytesMax) return;
  let bytes = 0;
  for (const task of tasks) {
    bytes += Task.encode(task).length;
    if (bytes <= entryBytesMax) continue;
    const message = `the transaction is too large: its tasks have over ${entryBytesMax} bytes`;
    throw new ShoalError('resource_exhausted', message);
  }
}

function sharedBytes({ spec, serviceAnnotations, endpoint, networks }: Task): number {
  const own = copyBytes(spec) + copyBytes(serviceAnnotations) + copyBytes(endpoint?.spec);
  return networks.reduce((sum, { network }) => sum + copyBytes(network), own);
}

/** Returns an encoded `StoreTransaction`. Throws `resource_exhausted` if its tasks are too large. */
export function encodeTransaction({ state, changes, ...rest }: Outcome): Uint8Array {
  const actions = changes.map(actionOf);
  refuseLargeTasks(actions);
  return StoreTransaction.encode(
    StoreTransaction.create({ ...rest, version: state.version, actions }),
  );
}

/**
 * Returns the change that a log action makes to `tables`, or undefined if it makes none, such as
 * the removal of a missing object. Objects without a version (from SwarmKit's log) get `version`.
 */
export function changeOf(
  action: StoreAction,
  tables: Tables,
  version: number,
): UntypedChange | undefined {
  for (const table of tableNames) {
    const object: StoredObject | undefined = action[table];
    if (object === undefined) continue;
    const previous = tables[table].objects.get(object.id);
    if (action.action === StoreActionKind.STORE_ACTION_REMOVE) {
      return previous && { table, kind: 'remove', object: previous, previous };
    }
    const kind = previous === undefined ? 'create' : 'update';
    const kept = object === action.task ? withSharedParts(action.task, tables) : object;
    return { table, kind, object: loaded(table, withVersion(kept, version)), previous };
  }
  throw new ShoalError('data_loss', 'a log entry has an action without an object of a known kind');
}

function withVersion(object: StoredObject, version: number): StoredObject {
  if (object.meta?.version?.index === version) return object;
  const meta = Meta.create({ ...object.meta, version: { index: version } });
  return { ...object, meta };
}
