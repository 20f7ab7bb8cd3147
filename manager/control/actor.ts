/** Finds out in whose name a call of the control API is made. */
import type { CallContext } from '#lib/rpc/types';
import type { ReadTx } from '#manager/state/store/types';
import { localActor } from '#model/events/actor';

/** A manager that names no user passes on a request from its unix socket. */
export function actorOf({ actor, peer }: CallContext, view: ReadTx): string {
  return actor ?? localActor(view.node.get(peer.nodeId)?.description?.hostname || peer.nodeId);
}
