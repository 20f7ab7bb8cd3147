/**
 * Reconciles network objects: creates the default networks, allocates networks that have no
 * addresses yet (taken over from Swarm), and removes those that are pending deletion once their
 * last task has stopped.
 */
import { isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import type { Releases } from '../releases.ts';
import { allocateNetwork, isNetworkAllocated } from './allocate.ts';
import { addDefaultNetworks } from './default-networks.ts';

export interface NetworkDeps {
  readonly random: Random;
  readonly log: Logger;
  readonly releases: Releases;
}

/** Whether a task that has not stopped is attached to the network, or a service has an address in it. */
export function isInUse(view: ReadTx, id: string): boolean {
  return (
    view.task.where('network', id).some((task) => !isTerminal(observedState(task))) ||
    view.service
      .all()
      .some(({ endpoint }) => endpoint?.virtualIps.some(({ networkId }) => networkId === id))
  );
}

/** Returns the number of written objects. */
export function reconcileNetworks(tx: WriteTx, { random, log, releases }: NetworkDeps): number {
  let written = addDefaultNetworks(tx, random, releases);
  for (const network of tx.network.all()) {
    if (network.pendingDelete) {
      if (isInUse(tx, network.id) || tx.service.where('network', network.id).length > 0) continue;
      tx.remove('network', network.id);
      written++;
      continue;
    }
    if (isNetworkAllocated(network)) continue;
    try {
      tx.update('network', allocateNetwork(tx, network, releases));
      written++;
    } catch (error) {
      if (!isShoalError(error, 'failed_precondition')) throw error;
      log.warn('network not allocated', { networkId: network.id, reason: error.message });
    }
  }
  return written;
}
