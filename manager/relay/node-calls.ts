/**
 * Calls from this manager to the agents of nodes. Managers do not connect to nodes: the leader
 * notifies the node, and the node opens a stream to this manager, which carries the call.
 */
import { codeOfGrpcStatus, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { CallChannel } from '#lib/rpc/client-call';
import type { FrameStatus } from '#lib/rpc/tunnel/frame';
import { unknownMethodDetails } from '#lib/rpc/tunnel/serve-tunnel';
import { TunnelCall } from '#lib/rpc/tunnel/tunnel-call';
import type { CallContext, Handlers } from '#lib/rpc/types';
import type { Commit, Store } from '#manager/store/types';
import type { CallFrame, RelayService } from '#proto/gen/shoal';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import { callsMax, callsPerNodeMax, pingDeadlineMs } from './limits.ts';
import { nameOfNode } from './node-name.ts';
import { type SummonDeps, summon } from './summon.ts';

export interface NodeCallsDeps extends SummonDeps {
  readonly random: Random;
  readonly store: Store;
}

interface OpenCall {
  readonly id: string;
  readonly nodeId: string;
  readonly tunnel: TunnelCall;
  /** Aborts when the node has opened its stream, or when the call has ended before that. */
  readonly settled: AbortController;
}

export class NodeCalls {
  readonly #deps: NodeCallsDeps;
  readonly #calls = new Map<string, OpenCall>();
  readonly #unwatch: () => void;

  constructor(deps: NodeCallsDeps) {
    this.#deps = deps;
    this.#unwatch = deps.store.watch((commit) => this.#follow(commit));
  }

  readonly handlers: Pick<Handlers<typeof RelayService>, 'serve'> = {
    serve: (frames, context) => this.#serve(frames, context),
  };

  /** The number of calls that have not ended. */
  get size(): number {
    return this.#calls.size;
  }

  /** The channel for calls to the agent of this node. `CallNotice` explains the option. */
  channel(nodeId: string, { useSession = false } = {}): CallChannel {
    return {
      address: this.#nameOf(nodeId),
      createCall: (path, deadline) => this.#create(nodeId, path, deadline, useSession),
      explainUnavailable: (details) => details,
    };
  }

  /** Ends all calls. */
  stop(): void {
    this.#unwatch();
    const reason = new ShoalError('unavailable', 'this manager stops: ask another one');
    for (const { tunnel } of [...this.#calls.values()]) tunnel.fail(reason);
  }

  /**
   * Ends calls to nodes that are gone. A machine that lost its power does not close connections,
   * and the managers notice its end earlier than the connection does.
   */
  #follow({ changes }: Commit): void {
    if (this.#calls.size === 0) return;
    for (const { table, kind, object } of changes) {
      if (table !== 'node') continue;
      if (kind === 'remove') this.#nodeRemoved(object);
      else if (object.status?.state === NodeStatusState.DOWN) this.#nodeDown(object);
    }
  }

  #callsTo(nodeId: string): OpenCall[] {
    return [...this.#calls.values()].filter((call) => call.nodeId === nodeId);
  }

  #nodeRemoved(node: Node): void {
    const reason = new ShoalError('not_found', `${nameOfNode(node)} was removed from the swarm`);
    for (const { tunnel } of this.#callsTo(node.id)) tunnel.fail(reason);
  }

  /** The node may only have lost the leader: ends the calls whose connection is silent. */
  #nodeDown(node: Node): void {
    const calls = this.#callsTo(node.id).map(({ tunnel }) => ({ tunnel, at: tunnel.received }));
    if (calls.length === 0) return;
    for (const { tunnel } of calls) tunnel.ping();
    this.#deps.clock.schedule(pingDeadlineMs, () => {
      const reason = new ShoalError('unavailable', `${nameOfNode(node)} went down during the call`);
      for (const { tunnel, at } of calls) if (tunnel.received === at) tunnel.fail(reason);
    });
  }

  #nameOf(nodeId: string): string {
    const node = this.#deps.store.view.node.get(nodeId);
    return node === undefined ? `node ${nodeId}` : nameOfNode(node);
  }

  #create(nodeId: string, path: string, deadline: number, useSession: boolean): TunnelCall {
    this.#refuseTooMany(nodeId);
    const { clock, random } = this.#deps;
    const id = newId(random);
    const settled = new AbortController();
    const late = (): void => {
      const message = `${this.#nameOf(nodeId)} did not finish ${path} before the deadline`;
      tunnel.fail(new ShoalError('deadline_exceeded', message));
    };
    const leftMs = deadline - clock.now();
    const timer = Number.isFinite(leftMs) ? clock.schedule(leftMs, late) : undefined;
    const tunnel = new TunnelCall(path, {
      onStart: () => void this.#summon(call, useSession),
      onEnd: () => {
        timer?.cancel();
        this.#calls.delete(id);
        settled.abort();
      },
      rephrase: (status) => this.#rephrase(nodeId, status),
    });
    const call: OpenCall = { id, nodeId, tunnel, settled };
    this.#calls.set(id, call);
    return tunnel;
  }

  #refuseTooMany(nodeId: string): void {
    const ofNode = this.#callsTo(nodeId).length;
    if (this.#calls.size < callsMax && ofNode < callsPerNodeMax) return;
    const what =
      ofNode < callsPerNodeMax
        ? `this manager makes ${callsMax} calls to nodes`
        : `this manager makes ${callsPerNodeMax} calls to ${this.#nameOf(nodeId)}`;
    const message = `${what}, and no more are possible: end some, or use another manager`;
    throw new ShoalError('resource_exhausted', message);
  }

  async #summon({ id, nodeId, tunnel, settled }: OpenCall, useSession: boolean): Promise<void> {
    const node = { callId: id, nodeId, name: this.#nameOf(nodeId), useSession };
    const problem = await summon(node, this.#deps, settled.signal);
    if (problem !== undefined) tunnel.fail(problem);
  }

  /** Errors that do not come from the handler must name the node. */
  #rephrase(nodeId: string, status: FrameStatus): FrameStatus {
    if (status.details.method === unknownMethodDetails.method) {
      const why = 'its daemon is older than that of this manager, upgrade it';
      return { ...status, message: `${this.#nameOf(nodeId)} cannot do this: ${why}` };
    }
    if (codeOfGrpcStatus(status.code) !== 'internal') return status;
    return { ...status, message: `${this.#nameOf(nodeId)}: ${status.message}` };
  }

  async *#serve(
    frames: AsyncIterable<CallFrame>,
    { peer, signal }: CallContext,
  ): AsyncGenerator<CallFrame> {
    const iterator = frames[Symbol.asyncIterator]();
    const first = await iterator.next();
    const call = first.done === true ? undefined : this.#calls.get(first.value.callId);
    // The certificate says which node this is. Only the called one may serve the call.
    if (call === undefined || call.nodeId !== peer.nodeId) {
      throw new ShoalError('not_found', 'the call has ended, or is not for this node');
    }
    if (call.settled.signal.aborted) {
      throw new ShoalError('already_exists', 'another stream serves the call');
    }
    call.settled.abort();
    const rest = { [Symbol.asyncIterator]: () => iterator };
    yield* call.tunnel.carry(rest, signal, () => this.#lost(call.nodeId));
  }

  #lost(nodeId: string): ShoalError {
    const message = `the connection with ${this.#nameOf(nodeId)} was lost during the call`;
    return new ShoalError('unavailable', message);
  }
}
