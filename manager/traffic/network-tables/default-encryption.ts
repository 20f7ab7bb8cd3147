/**
 * Turns the encryption of public paths on in a swarm that an older version or Docker has made, as
 * soon as that can cut no traffic. A swarm that already has such paths waits for its admin.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { type LeaderLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { ReadTx } from '#manager/state/store/types';
import { publicPathEnds } from '#model/network/public-traffic';
import type { Cluster } from '#proto/gen/swarm';

/** Undefined if the cluster stays as it is. */
function withDefaultEncryption(view: ReadTx): Cluster | undefined {
  const [cluster] = view.cluster.all();
  if (cluster === undefined || cluster.encryptsPublicTraffic) return undefined;
  if (publicPathEnds(view.node.all()).length > 0) return undefined;
  return { ...cluster, encryptsPublicTraffic: true };
}

export function createDefaultEncryption(deps: LeaderLoopDeps): ReconcileLoop {
  const { store } = deps;
  return new ReconcileLoop({
    ...deps,
    round: async () => {
      if (withDefaultEncryption(store.view) !== undefined) {
        await store.update((tx) => {
          const cluster = withDefaultEncryption(tx);
          if (cluster !== undefined) tx.update('cluster', cluster);
        });
      }
      return Number.POSITIVE_INFINITY;
    },
    subscribe: wakeOn(store, ({ table }) => table === 'node'),
  });
}
