/** Removes what a copy owns, by its id. The nodes remove its volumes: see `volumes/chores/plan.ts`. */

import { isReady } from '#manager/data/volumes/nodes';
import { cancelOperation } from '#manager/data/volumes/transitions';
import { stackCopies } from '#manager/model/stack-copies';
import { allDeployments, removeDeployment } from '#manager/state/history/records';
import { removeRevisions } from '#manager/state/history/storage';
import { allRecords, putRecord } from '#manager/state/places/records';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { followedStacks } from '#model/git/followed';
import { hostnameOf } from '#model/node/basics';
import { openOperations } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  type StackCopy,
  StackCopyPhase,
  type TrackedVolume,
  VolumeOperationPhase,
  VolumePlaceState,
} from '#proto/gen/swarm';

/** A removed object takes little of a log entry, but a service has its revisions, too. */
const removalsPerTransactionMax = 20;

/** Services come first, because they use the others. */
const tables = ['service', 'secret', 'config', 'network'] as const;

/** Leaves out the networks that only wait for their last tasks. */
export function ownedBy(view: ReadTx, { id: copyId }: StackCopy) {
  return tables.flatMap((table) =>
    view[table]
      .all()
      .filter((object) => object.copyId === copyId)
      .filter((object) => table !== 'network' || !view.network.get(object.id)?.pendingDelete)
      .map(({ id }) => ({ table, id })),
  );
}

/** A followed repository would deploy the stack again, as an open one. */
export function beginRemoval(tx: WriteTx, copy: StackCopy): StackCopy {
  const next = { ...copy, phase: StackCopyPhase.REMOVING };
  stackCopies.put(tx, copy.stack, next);
  followedStacks.put(tx, copy.stack, undefined);
  return next;
}

/** What the removal waits for. A node that is down removes its part when it returns. */
export function awaitedByRemoval(view: ReadTx, { id }: StackCopy): string | undefined {
  const nodes = view.node.all().filter(isReady);
  const holder = nodes.find(
    (node) =>
      node.description?.volumeSupport?.copyIds.includes(id) ||
      view.task.where('node', node.id).some(({ copyId }) => copyId === id),
  );
  if (holder !== undefined) return `node ${hostnameOf(holder)} still has tasks or volumes of it`;
  if (openOperations(view).some(({ copyId }) => copyId === id)) return 'a restore has not ended';
  const isAttached = (networkId: string): boolean =>
    view.task.where('network', networkId).some(({ spec }) => spec?.attachment !== undefined);
  const network = view.network.all().find((one) => one.copyId === id && isAttached(one.id));
  return network && `a container is attached to network ${network.spec?.annotations?.name}`;
}

/** By now only nodes that are down have volumes of the copy. */
function isOfOthers(view: ReadTx, copy: StackCopy, volume: TrackedVolume): boolean {
  const node = view.node.get(volume.nodeId);
  if (volume.lastBackup !== undefined) return true;
  if (node?.description?.volumeSupport?.copyIds.includes(copy.id)) return false;
  return reportedVolume(node, volume.name)?.trackedId === volume.id;
}

/** These go by names, which another stack may have taken since. */
function removeRecords(tx: WriteTx, copy: StackCopy): void {
  const names = copy.serviceNames
    .map((name) => name.toLowerCase())
    .filter((name) => tx.service.where('name', name).length === 0);
  const replicas = allRecords(tx).filter(({ serviceName }) => names.includes(serviceName));
  const used = replicas
    .flatMap(({ places }) => places)
    .filter(({ state }) => state !== VolumePlaceState.ASSIGNED)
    .map(({ name }) => name);
  const volumes = new Set([...used, ...copy.volumes.map(({ toName }) => toName)]);
  for (const one of trackedVolumes.all(tx))
    if (volumes.has(one.name) && !isOfOthers(tx, copy, one))
      trackedVolumes.put(tx, one.id, undefined);
  for (const record of replicas) putRecord(tx, { ...record, places: [] });
  for (const record of allDeployments(tx, copy.stack)) removeDeployment(tx, record);
  stackCopies.put(tx, copy.stack, undefined);
}

/** Makes the next part of the removal. Its commit brings about the one after. */
export function advanceRemoval(tx: WriteTx, copy: StackCopy, nowMs: number): void {
  const hasExpired = msOfTimestamp(copy.expiresAt) <= nowMs;
  const why = `the copy ${copy.stack} ${hasExpired ? 'has expired' : 'is being removed'}`;
  for (const operation of openOperations(tx)) {
    const isEarly = operation.phase < VolumeOperationPhase.COMMITTED;
    if (operation.copyId === copy.id && isEarly) cancelOperation(tx, operation, nowMs, why);
  }
  const owned = ownedBy(tx, copy);
  for (const { table, id } of owned.slice(0, removalsPerTransactionMax)) {
    const network = table === 'network' ? tx.network.get(id) : undefined;
    // The allocator removes it after its last task.
    if (network) tx.update('network', { ...network, pendingDelete: true });
    else tx.remove(table, id);
    if (table === 'service') removeRevisions(tx, id);
  }
  if (owned.length === 0 && awaitedByRemoval(tx, copy) === undefined) removeRecords(tx, copy);
}
