/**
 * Decides which machine is a node if several have its certificate. The machine that registered last
 * keeps the node until it is down. Another one waits meanwhile, and is a clone if the first one
 * proves to be alive at the same time. Pure: all `nowMs` are times of a monotonic clock.
 */
import { ShoalError } from '#lib/errors';
import type { Peer } from '#lib/rpc/types';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTooOld } from '#model/levels/nodes';
import { cloneRefusal, suspectRefusal } from '#model/node/clones';
import { type Node, NodeStatusState, type SessionRequest } from '#proto/gen/swarm';
import { cloneSilenceMs, clonesStoredMax } from './limits.ts';
import { isRefused } from './node-writes.ts';
import type { Session } from './session.ts';

/** The first heartbeat may have been under way. A node sends the second only after the answer. */
const heartbeatsForProof = 2;

export interface ClonesOptions {
  /** This manager's node, and the boot of its machine. */
  readonly nodeId: string;
  readonly bootId?: string | undefined;
}

/** A request for a session, at the time of its arrival. */
export interface Claim {
  readonly request: SessionRequest;
  readonly address: string;
  /** The node's last session with this leader, and whether its heartbeats arrive. */
  readonly session: Session | undefined;
  readonly isAlive: boolean;
}

/** A machine that was refused. */
interface Rival {
  /** Empty if it is not known. */
  readonly bootId: string;
  readonly heardMs: number;
  readonly isClone: boolean;
  /** The node's session when the machine first asked, and the number of its heartbeats then. */
  readonly since?: { readonly session: Session; readonly heartbeats: number } | undefined;
}

export class Clones {
  readonly #options: ClonesOptions;
  /** By node and address. */
  readonly #rivals = new Map<string, Map<string, Rival>>();
  /** When each node that is too old last asked for a session. Such a node never goes down. */
  readonly #askedMs = new Map<string, number>();
  #startMs = 0;

  constructor(options: ClonesOptions) {
    this.#options = options;
  }

  /** Takes over the clones that former leaders have found. */
  start(view: ReadTx, nowMs: number): void {
    this.#startMs = nowMs;
    for (const { id, cloneAddrs } of view.node.all()) {
      for (const address of cloneAddrs) this.report({ nodeId: id, address }, nowMs);
    }
  }

  /** Notes a machine that knows that it is a clone. */
  report({ nodeId, address }: Pick<Peer, 'nodeId' | 'address'>, nowMs: number): void {
    this.#put(nodeId, address, { bootId: '', heardMs: nowMs, isClone: true });
  }

  /** Throws if another machine is the node, or may be. */
  admit(node: Node, claim: Claim, nowMs: number): void {
    const { request, address, session, isAlive } = claim;
    const bootId = request.description?.bootId ?? '';
    const found = this.#rivals.get(node.id)?.get(address);
    const before = found?.bootId === bootId ? found : undefined;
    if (!this.#isTaken(node, claim, before?.isClone === true, nowMs)) {
      if (isTooOld(request)) this.#askedMs.set(node.id, nowMs);
      this.#rivals.get(node.id)?.delete(address);
      return;
    }
    const now = isAlive && session ? { session, heartbeats: session.heartbeats } : undefined;
    const since = before?.since?.session === now?.session ? before?.since : now;
    const heartbeats = since === undefined ? 0 : since.session.heartbeats - since.heartbeats;
    const isClone = before?.isClone === true || heartbeats >= heartbeatsForProof;
    this.#put(node.id, address, { bootId, heardMs: nowMs, isClone, since });
    throw (isClone ? cloneRefusal : suspectRefusal)(node.id, node.status?.addr ?? '', address);
  }

  #isTaken(node: Node, claim: Claim, isClone: boolean, nowMs: number): boolean {
    const { request, address, session, isAlive } = claim;
    if (request.sessionId === session?.id) return false;
    const bootId = request.description?.bootId ?? '';
    const own = node.id === this.#options.nodeId ? (this.#options.bootId ?? '') : '';
    if (own !== '' && bootId !== '') return bootId !== own;
    const lastBootId = node.description?.bootId ?? '';
    if (bootId !== '' && bootId === lastBootId) return false;
    if (address === node.status?.addr || address === session?.address) return false;
    if (isClone) return true;
    // Docker Engines name no boot, and would wait after each change of address.
    if (bootId === '' || lastBootId === '') return isAlive;
    if (!isRefused(node)) return node.status?.state !== NodeStatusState.DOWN;
    return nowMs - (this.#askedMs.get(node.id) ?? this.#startMs) < cloneSilenceMs;
  }

  /** Throws `unavailable` if the caller's last request for a session was refused. */
  refuse({ nodeId, address }: Peer): void {
    if (this.#rivals.get(nodeId)?.has(address) !== true) return;
    const message = `another machine than the one at ${address} is node ${nodeId}: see "docker info"`;
    throw new ShoalError('unavailable', message);
  }

  /** Forgets silent machines. Returns the addresses of the clones for the nodes that list others. */
  changes(view: ReadTx, nowMs: number): Map<string, readonly string[]> {
    const changed = new Map<string, readonly string[]>();
    for (const [nodeId, rivals] of this.#rivals) {
      for (const [address, { heardMs }] of rivals) {
        if (nowMs - heardMs >= cloneSilenceMs) rivals.delete(address);
      }
      const clones = [...rivals].flatMap(([address, { isClone }]) => (isClone ? address : []));
      const wanted = clones.sort().slice(0, clonesStoredMax);
      const stored = view.node.get(nodeId)?.cloneAddrs ?? wanted;
      if (!deepEqual(stored, wanted)) changed.set(nodeId, wanted);
      else if (rivals.size === 0) this.#rivals.delete(nodeId);
    }
    return changed;
  }

  #put(nodeId: string, address: string, rival: Rival): void {
    const rivals = this.#rivals.get(nodeId) ?? new Map<string, Rival>();
    this.#rivals.set(nodeId, rivals.set(address, rival));
  }
}

export function setClones(tx: WriteTx, nodeId: string, cloneAddrs: readonly string[]): void {
  const node = tx.node.get(nodeId);
  if (node === undefined || deepEqual(node.cloneAddrs, cloneAddrs)) return;
  tx.update('node', { ...node, cloneAddrs });
}
