/**
 * Brings the changes of Docker's swarm into Shoal. Each object is handled on its own, so that a
 * sync can be interrupted and repeated. An object that Shoal cannot take stays as it is, and the
 * reason is stored: it keeps the groups that need the object from moving, and no others.
 */

import { ShoalError } from '#lib/errors';
import { writeInBatches } from '#manager/sources/takeover/batches';
import { groupsByService } from '#manager/sources/takeover/groups';
import { originOf, putOrigin } from '#manager/sources/takeover/origins';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { refusalOf } from '#model/base/validate';
import { StoreSnapshot, type TakeoverPart, type TakeoverResult } from '#proto/gen/swarm';
import { removeNode } from '../node/removal.ts';
import type { ControlDeps } from '../types.ts';
import { freeName, syncData } from './data.ts';
import { syncNetwork } from './networks.ts';
import { syncNode, syncTokens } from './nodes.ts';
import { type Named, nameOf, requireMoving, requireSameSwarm } from './refusals.ts';
import { dropService, dropUnused, goneNodes, goneObjects, markGone } from './removals.ts';
import { syncPlaces, syncTask } from './replicas.ts';
import type { Scope } from './scope.ts';
import { syncService } from './services.ts';

/** Returns the objects that were not taken. */
export async function sync(deps: ControlDeps, part: TakeoverPart): Promise<TakeoverResult[]> {
  const { store } = deps;
  const { objects = StoreSnapshot.create() } = part;
  const needed = new Set(part.neededIds);
  const each = async <Item, Result>(
    items: readonly Item[],
    write: (scope: Scope, item: Item) => Result,
  ): Promise<Result[]> => {
    const results = await writeInBatches(store, items, (tx, batch) => {
      checkPart(tx, part);
      const scope = { tx, deps, needed, groups: groupsByService(tx) };
      return batch.map((item) => write(scope, item));
    });
    return results.flat();
  };
  if (part.isFirst) {
    await store.update((tx) => begin(tx, part));
    const all = new Set(part.allIds);
    await each(goneObjects(store.view, all), markGone);
    await each(store.view.service.all(), (scope, { id }) => dropService(scope, id, all));
    await each(goneObjects(store.view, all), dropUnused);
    for (const { id } of goneNodes(deps, all)) await removeNode(deps, { nodeId: id, force: false });
  }
  await each(objects.clusters, syncTokens);
  const problems = [
    await each(objects.nodes, attempt('node', syncNode)),
    await each(objects.networks, attempt('network', syncNetwork)),
  ];
  for (const kind of ['secret', 'config'] as const) {
    const data = objects[`${kind}s`];
    // Two large objects do not fit into one transaction.
    await each(data, (scope, object: Named) => freeName(scope, kind, object));
    const write = attempt(kind, (scope, object: (typeof data)[number]) =>
      syncData(scope, kind, object),
    );
    problems.push(await each(data, write));
  }
  problems.push(await each(objects.services, attempt('service', syncService)));
  await each(objects.tasks, syncTask);
  await each(objects.resources, syncPlaces);
  return problems.flat().filter((problem) => problem !== undefined);
}

function checkPart(view: ReadTx, part: TakeoverPart): void {
  requireMoving(view);
  requireSameSwarm(view, part);
  // An older state may have the parked specs of a group that has returned to Docker since.
  if ((part.objects?.version ?? 0) >= originOf(view, part.clusterId).dockerVersion) return;
  throw new ShoalError(
    'aborted',
    'another takeover command has read a newer state of Docker: repeat this one',
  );
}

function begin(tx: WriteTx, part: TakeoverPart): void {
  checkPart(tx, part);
  const dockerVersion = part.objects?.version ?? 0;
  putOrigin(tx, part.clusterId, { ...originOf(tx, part.clusterId), dockerVersion });
}

/** Stores why `write` has refused an object. It must throw before it changes anything. */
function attempt<T extends Named>(
  kind: string,
  write: (scope: Scope, object: T) => void,
): (scope: Scope, object: T) => TakeoverResult | undefined {
  return (scope, object) => {
    const { tx } = scope;
    const subject = `${kind} ${nameOf(object)}`;
    const [refusal] = refusalOf(() => write(scope, object));
    const problem = refusal?.message ?? '';
    const stored = problem && `Shoal cannot take ${subject} from Docker: ${problem}`;
    putOrigin(tx, object.id, { ...originOf(tx, object.id), problem: stored });
    return problem === '' ? undefined : { subject, problem };
  };
}
