/**
 * The leader's part of the relay: notifies nodes of the calls that managers want to make to them.
 * It keeps nothing about a call, so a new leader only needs the nodes to listen again.
 */
import { BoundedQueue } from '#lib/bounded-queue';
import { ShoalError } from '#lib/errors';
import { StreamWaiter } from '#lib/rpc/stream-waiter';
import type { CallContext, Handlers } from '#lib/rpc/types';
import type { Store } from '#manager/state/store/types';
import { isDown } from '#model/node/basics';
import {
  CallNotice,
  type NotifyRequest,
  NotifyResponse,
  type RelayService,
} from '#proto/gen/shoal';
import type { Node } from '#proto/gen/swarm';
import { noticesPerNodeMax } from './limits.ts';
import { nameOfNode } from './node-name.ts';

/** Details of the error for a node that is down: another attempt at once is useless. */
export const nodeIsDown = { node: 'down' } as const;

interface Listener {
  readonly notices: BoundedQueue<CallNotice>;
  /** Fails when another stream replaces this one, or when the node was removed. */
  readonly stream: StreamWaiter;
}

export interface ListenersDeps {
  readonly store: Store;
  /** Called when a node has begun to take calls. */
  readonly onListen?: (nodeId: string) => void;
}

export class Listeners {
  readonly #store: Store;
  readonly #onListen: ListenersDeps['onListen'];
  readonly #listeners = new Map<string, Listener>();
  readonly #stopped = new AbortController();
  #unwatch: () => void = () => undefined;

  constructor({ store, onListen }: ListenersDeps) {
    this.#store = store;
    this.#onListen = onListen;
  }

  readonly handlers: Pick<Handlers<typeof RelayService>, 'listen' | 'notify'> = {
    listen: (_request, context) => this.#listen(context),
    notify: async (request, { peer }) => this.notify(request, peer.nodeId),
  };

  /** Call once, on the leader. */
  start(): void {
    this.#unwatch = this.#store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'node' || kind !== 'remove') continue;
        this.#listeners.get(object.id)?.stream.end(notPartOf(object.id));
      }
    });
  }

  stop(): void {
    this.#unwatch();
    const reason = new ShoalError('unavailable', 'this manager no longer leads: find the leader');
    this.#stopped.abort(reason);
    for (const { stream } of this.#listeners.values()) stream.end(reason);
  }

  async *#listen({ peer: { nodeId }, signal }: CallContext): AsyncGenerator<CallNotice> {
    this.#stopped.signal.throwIfAborted();
    if (this.#store.view.node.get(nodeId) === undefined) throw notPartOf(nodeId);
    this.#listeners
      .get(nodeId)
      ?.stream.end(new ShoalError('aborted', `node ${nodeId} has opened another stream`));
    const stream = new StreamWaiter(signal);
    const listener: Listener = { notices: new BoundedQueue(noticesPerNodeMax), stream };
    this.#listeners.set(nodeId, listener);
    try {
      this.#onListen?.(nodeId);
      yield CallNotice.create();
      while (!stream.isEnded) {
        const notice = listener.notices.take();
        if (notice === undefined) await stream.wait();
        else yield notice;
      }
      stream.throwIfFailed();
    } finally {
      stream.end();
      if (this.#listeners.get(nodeId) === listener) this.#listeners.delete(nodeId);
    }
  }

  /** Whether the node takes calls at the moment. */
  has(nodeId: string): boolean {
    return this.#listeners.has(nodeId);
  }

  /** Tells a node that the manager with the id `managerId` calls it. */
  notify({ nodeId, ...call }: NotifyRequest, managerId: string): NotifyResponse {
    this.#stopped.signal.throwIfAborted();
    const node = this.#store.view.node.get(nodeId);
    if (node === undefined) throw notPartOf(nodeId);
    const name = nameOfNode(node);
    if (isDown(node)) throw downError(node);
    const listener = this.#listeners.get(nodeId);
    if (listener === undefined) {
      throw new ShoalError(
        'unavailable',
        `${name} does not take calls from managers: it may have lost its connection, or it runs ` +
          'Docker’s engine',
      );
    }
    if (!listener.notices.offer(CallNotice.create({ ...call, managerId }))) {
      const message = `${name} has not read its last ${noticesPerNodeMax} calls: try again later`;
      throw new ShoalError('resource_exhausted', message);
    }
    listener.stream.wake();
    return NotifyResponse.create();
  }
}

export function notPartOf(nodeId: string): ShoalError {
  return new ShoalError('not_found', `node ${nodeId} is not part of this swarm`);
}

export function downError(node: Node): ShoalError {
  const message = `${nameOfNode(node)} is down: start it, or check its connection to the managers`;
  return new ShoalError('unavailable', message, { details: nodeIsDown });
}
