/**
 * Serves the calls that managers make to this node. Managers do not connect to nodes: the leader
 * notifies the node of each call, and the node opens a stream to the manager that makes it. Only the
 * session looks for the leader.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Service } from '#lib/rpc/service';
import { serveTunnel } from '#lib/rpc/tunnel/serve-tunnel';
import type { Client, Handlers, Peer } from '#lib/rpc/types';
import { type CallNotice, createCallFrame, type RelayService } from '#proto/gen/shoal';

/** Calls of all managers that this node serves at once. */
const callsMax = 256;
/** The loop is woken when there is work; this only limits the effect of a lost wake-up. */
const idlePeriodMs = 60_000;

export type RelayClient = Client<typeof RelayService>;

export interface RelayDeps<S extends Service> {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** The connection of the session; undefined without a session. */
  leader(): RelayClient | undefined;
  /** Connects to a manager, which must have this node id. */
  connect(address: string, managerId: string): RelayClient;
  /** What managers can call. */
  readonly service: S;
  readonly handlers: Handlers<S>;
}

export class Relay<S extends Service> extends ReconcileLoop {
  readonly #deps: RelayDeps<S>;
  readonly #stop = new AbortController();
  /** By call id. */
  readonly #calls = new Map<string, Promise<void>>();
  #endStream = new AbortController();

  constructor(deps: RelayDeps<S>) {
    super({ ...deps, round: (signal) => this.#listen(signal) });
    this.#deps = deps;
  }

  /** Ends all calls. */
  override async stop(): Promise<void> {
    const reason = new ShoalError('cancelled', 'the agent stops');
    this.#endStream.abort(reason);
    this.#stop.abort(reason);
    await super.stop();
    await Promise.all(this.#calls.values());
  }

  /** Call when the session began, ended or moved to another leader. */
  sessionChanged(): void {
    this.#endStream.abort(new ShoalError('cancelled', 'the session with the leader changed'));
    this.wake();
  }

  /** The number of calls that have not ended. */
  get size(): number {
    return this.#calls.size;
  }

  /** Follows one stream of notices until it ends. */
  async #listen(stop: AbortSignal): Promise<number> {
    const { clock, leader } = this.#deps;
    const client = leader();
    if (client === undefined || stop.aborted) return clock.now() + idlePeriodMs;
    this.#endStream = new AbortController();
    const signal = AbortSignal.any([stop, this.#endStream.signal]);
    try {
      for await (const notice of client.listen({}, { signal })) {
        if (notice.callId !== '') this.serve(notice);
      }
      throw new ShoalError('unavailable', 'the manager ended the stream of calls');
    } catch (error) {
      if (signal.aborted) return clock.now();
      throw error;
    }
  }

  /** Serves the call of the notice. Does nothing if this node serves it already. */
  serve(notice: CallNotice): void {
    const { callId } = notice;
    if (this.#calls.has(callId) || this.#stop.signal.aborted) return;
    const { service, handlers } = this.#deps;
    const allowed = this.#calls.size < callsMax ? handlers : refusing(service);
    const serving = this.#serve(notice, allowed).finally(() => this.#calls.delete(callId));
    this.#calls.set(callId, serving);
  }

  async #serve(
    { callId, managerId, managerAddress, useSession }: CallNotice,
    handlers: Handlers<S>,
  ): Promise<void> {
    const { clock, log, connect, leader, service } = this.#deps;
    const peer: Peer = {
      role: 'manager',
      nodeId: managerId,
      organization: '',
      address: managerAddress,
    };
    try {
      const client = (useSession ? leader() : undefined) ?? connect(managerAddress, managerId);
      const stream = client.serve({ signal: this.#stop.signal });
      await stream.send(createCallFrame({ callId }));
      await serveTunnel(service, handlers, peer, stream, { clock, log });
    } catch (error) {
      if (!isShoalError(error)) throw error;
      log.debug('a call of a manager ended early', { managerAddress, reason: explain(error) });
    }
  }
}

/** Handlers for calls above the limit. */
function refusing<S extends Service>(service: S): Handlers<S> {
  const refuse = (): never => {
    const message = `this node serves ${callsMax} calls of managers already: try again later`;
    throw new ShoalError('resource_exhausted', message);
  };
  const names = Object.keys(service.methods);
  return Object.fromEntries(names.map((name) => [name, refuse])) as unknown as Handlers<S>;
}
