/** Removes from Shoal what Docker has removed, unless Shoal uses it. */

import { storedGroups } from '#manager/sources/takeover/groups';
import { originOf, putOrigin } from '#manager/sources/takeover/origins';
import { removeRevisions } from '#manager/state/history/storage';
import type { ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { isPredefined, networkName } from '#model/network/network';
import { type Reference, referencesOf } from '#model/takeover/records';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { type Node, NodeStatusState, type Service } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';
import { followsDocker, type Scope } from './scope.ts';

/** The objects that came from Docker and are not among `all`, the ids that it has now. */
export function goneObjects(view: ReadTx, all: ReadonlySet<string>): Reference[] {
  const networks = view.network.all().filter((one) => !one.spec?.ingress && !isPredefined(one));
  return [
    ...networks.map(({ id }): Reference => ({ table: 'network', id })),
    ...view.secret.all().map(({ id }): Reference => ({ table: 'secret', id })),
    ...view.config.all().map(({ id }): Reference => ({ table: 'config', id })),
  ].filter(({ id }) => !all.has(id) && originOf(view, id).digest !== '');
}

/**
 * The nodes that Docker has removed and that Shoal does not need. A node stays while its shoald is
 * connected, or while it has tasks or data of a service that Shoal has run.
 */
export function goneNodes({ store, membership }: ControlDeps, all: ReadonlySet<string>): Node[] {
  const { view } = store;
  const isOwn = (service: Service | undefined): boolean => service?.runsInDocker !== true;
  const hasData = (id: string): boolean =>
    replicaVolumes
      .all(view)
      .filter(({ places }) => places.some(({ nodeId }) => nodeId === id))
      .some(({ serviceName }) => view.service.where('name', serviceName).some(isOwn));
  return view.node.all().filter(({ id, status }) => {
    if (all.has(id) || originOf(view, id).digest === '') return false;
    const isMember = membership().members.some(({ nodeId }) => nodeId === id);
    if (isMember || status?.state !== NodeStatusState.DOWN) return false;
    const tasks = view.task.where('node', id);
    return !tasks.some(({ serviceId }) => isOwn(view.service.get(serviceId))) && !hasData(id);
  });
}

export function markGone({ tx }: Scope, { id }: Reference): void {
  putOrigin(tx, id, { ...originOf(tx, id), isGone: true });
}

/**
 * Also drops a service whose network is gone, so that a new network can have its name and subnet.
 * The same sync creates that service again.
 */
export function dropService(scope: Scope, serviceId: string, all: ReadonlySet<string>): void {
  const { tx } = scope;
  const service = tx.service.get(serviceId);
  if (service === undefined || !followsDocker(scope, service)) return;
  const networks = referencesOf(service.spec).filter(({ table }) => table === 'network');
  if (all.has(serviceId) && !networks.some(({ id }) => originOf(tx, id).isGone)) return;
  tx.remove('service', serviceId);
  removeRevisions(tx, serviceId);
  putOrigin(tx, serviceId, {});
}

export function dropUnused(scope: Scope, object: Reference): void {
  const { tx } = scope;
  if (tx[object.table].get(object.id) === undefined || isUsed(scope, object)) return;
  tx.remove(object.table, object.id);
  putOrigin(tx, object.id, {});
}

/** A released service also keeps what its rollback needs, and a group its containers' networks. */
function isUsed({ tx, groups }: Scope, { table, id }: Reference): boolean {
  if (tx.service.where(table, id).length > 0) return true;
  const isNeededForRollback = tx.service
    .all()
    .filter((service) => !service.runsInDocker || groups.has(service.id))
    .some(({ previousSpec }) => referencesOf(previousSpec).some((one) => one.id === id));
  if (isNeededForRollback) return true;
  const network = table === 'network' ? tx.network.get(id) : undefined;
  if (network === undefined) return false;
  if (hasLiveTasks(tx, id)) return true;
  const name = networkName(network);
  return storedGroups(tx).some(({ networks }) => networks.includes(id) || networks.includes(name));
}

export function hasLiveTasks(view: ReadTx, networkId: string): boolean {
  return view.task.where('network', networkId).some((task) => !isTerminal(observedState(task)));
}
