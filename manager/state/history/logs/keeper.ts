/**
 * The leader's side of the logs of deployments. It adds to them in memory, gives each manager the newest
 * copy, and removes those whose record is gone. No deployment waits for a disk, and no manager for another.
 */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Client } from '#lib/rpc/types';
import { type LeaderLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { Change } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { type AgentService, type LogStamp, SyncLogCopiesRequest } from '#proto/gen/shoal';
import { NodeRole } from '#proto/gen/swarm';
import { logsBytesMax } from '../limits.ts';
import { deployments } from '../records.ts';
import type { LogCopies } from './copies.ts';
import { appended, emptyLog, keptBytesMax, type LogText } from './text.ts';

export interface DeploymentLogsDeps extends LeaderLoopDeps {
  readonly term: number;
  /** `bytes` is the size of the log that the call carries. Undefined while the node takes no calls. */
  copiesOf(
    nodeId: string,
    bytes: number,
  ): Pick<Client<typeof AgentService>, keyof LogCopies> | undefined;
}

type Log = LogText & LogStamp;

interface Holder {
  /** By id. Undefined until the manager has said which copies it has. */
  stamps?: Map<string, LogStamp>;
  isBusy: boolean;
  /** On the monotonic clock. */
  dueMs: number;
}

const callOptions = { deadlineMs: 10_000 };
const retryMs = 10_000;
/** A growing log is written whole each time, so the pause grows with it. */
const pauseMsMin = 200;
const bytesPerPauseMs = 1_000;
const cachedMax = 32;

function compare(a: LogStamp | undefined, b: LogStamp | undefined): number {
  return (a?.term ?? 0) - (b?.term ?? 0) || (a?.bytes ?? 0) - (b?.bytes ?? 0);
}

function matters({ table, kind, object }: Change): boolean {
  if (table === 'node') return object.role === NodeRole.MANAGER;
  return table === 'resource' && kind === 'remove' && object.kind === deployments.kind;
}

export class DeploymentLogs extends ReconcileLoop {
  readonly #deps: DeploymentLogsDeps;
  /** The last used comes last. */
  readonly #cache = new Map<string, Log>();
  /** By the id of the manager's node. */
  readonly #holders = new Map<string, Holder>();
  readonly #turns = new KeyedMutex();

  constructor(deps: DeploymentLogsDeps) {
    super({
      ...deps,
      round: async (signal) => this.#round(signal),
      subscribe: wakeOn(deps.store, matters),
    });
    this.#deps = deps;
  }

  /** A manager that returns may have other copies than before. */
  nodeListens(nodeId: string): void {
    if (this.#holders.delete(nodeId)) this.wake();
  }

  /** Empty if no manager has the log. Throws `unavailable` if that is not known. */
  read(id: string): Promise<Log> {
    return this.#turns.run(id, () => this.#load(id));
  }

  /** Returns the new offset of the log's end. */
  append(id: string, text: string, repeatsAfter?: number): Promise<number> {
    return this.#turns.run(id, async () => {
      const log = appended(await this.#load(id), text, repeatsAfter);
      this.#remember({ ...log, id, term: this.#deps.term });
      this.wake();
      return log.bytes;
    });
  }

  #remember(log: Log): Log {
    this.#cache.delete(log.id);
    this.#cache.set(log.id, log);
    const excess = this.#cache.size - cachedMax;
    if (excess <= 0) return log;
    const all = [...this.#cache.values()];
    const isSaved = (one: Log): boolean => compare(this.#copies(one.id)[0]?.stamp, one) >= 0;
    this.#cache.delete((all.find(isSaved) ?? all[0] ?? log).id);
    return log;
  }

  /** Newest first. */
  #copies(id: string): { readonly nodeId: string; readonly stamp: LogStamp }[] {
    return [...this.#holders]
      .flatMap(([nodeId, { stamps }]) => {
        const stamp = stamps?.get(id);
        return stamp ? { nodeId, stamp } : [];
      })
      .sort((a, b) => compare(b.stamp, a.stamp));
  }

  async #load(id: string): Promise<Log> {
    const cached = this.#cache.get(id);
    for (const { nodeId, stamp } of this.#copies(id)) {
      if (compare(stamp, cached) <= 0) break;
      try {
        const copy = await this.#deps
          .copiesOf(nodeId, stamp.bytes)
          ?.readLogCopy({ stamp }, callOptions);
        if (copy) return this.#remember({ ...stamp, data: Buffer.from(copy.data) });
      } catch (error) {
        if (!isShoalError(error)) throw error;
        if (error.code === 'not_found') this.#holders.get(nodeId)?.stamps?.delete(id);
      }
    }
    if (cached !== undefined) return this.#remember(cached);
    const known = [...this.#holders.values()].filter(({ stamps }) => stamps).length;
    if (2 * known > this.#holders.size && this.#copies(id).length === 0)
      return { ...emptyLog, id, term: 0 };
    throw new ShoalError(
      'unavailable',
      'the managers that may have this log do not answer: try again',
    );
  }

  /** The newest stamp of each log that is kept. */
  #wanted(): Map<string, LogStamp> {
    const wanted = new Map<string, LogStamp>();
    const records = deployments
      .all(this.#deps.store.view)
      .toSorted((a, b) => msOfTimestamp(b.reportedAt) - msOfTimestamp(a.reportedAt));
    let bytes = 0;
    for (const id of new Set(records.map((record) => record.id))) {
      const [cached, stored] = [this.#cache.get(id), this.#copies(id)[0]?.stamp];
      const stamp = compare(cached, stored) > 0 ? cached : stored;
      bytes += Math.min(stamp?.bytes ?? 0, keptBytesMax);
      if (stamp !== undefined && bytes <= logsBytesMax) wanted.set(id, stamp);
    }
    return wanted;
  }

  #round(signal: AbortSignal): number {
    const { store, clock, log, copiesOf } = this.#deps;
    const managers = store.view.node.all().filter(({ role }) => role === NodeRole.MANAGER);
    for (const nodeId of this.#holders.keys()) {
      if (!managers.some(({ id }) => id === nodeId)) this.#holders.delete(nodeId);
    }
    const wanted = this.#wanted();
    let nextMs = Infinity;
    for (const { id: nodeId } of managers) {
      const holder = this.#holders.get(nodeId) ?? { isBusy: false, dueMs: 0 };
      this.#holders.set(nodeId, holder);
      const { stamps, isBusy, dueMs } = holder;
      const removed = [...(stamps?.keys() ?? [])].filter((id) => !wanted.has(id));
      const stale = [...wanted.keys()].filter((id) => compare(wanted.get(id), stamps?.get(id)) > 0);
      const isCurrent = stamps !== undefined && removed.length + stale.length === 0;
      if (isBusy || isCurrent || copiesOf(nodeId, 0) === undefined) continue;
      if (dueMs > clock.monotonic()) {
        nextMs = Math.min(nextMs, dueMs);
        continue;
      }
      holder.isBusy = true;
      void this.#serve(nodeId, holder, { removed, stale }, signal)
        .catch((error: unknown) => {
          log.debug('a manager lacks logs of deployments', { nodeId, reason: explain(error) });
          return retryMs;
        })
        .then((pauseMs) => {
          Object.assign(holder, { isBusy: false, dueMs: clock.monotonic() + pauseMs });
          this.wake();
        });
    }
    return clock.now() + Math.ceil(nextMs - clock.monotonic());
  }

  /** Returns the pause before the manager's next turn. */
  async #serve(
    nodeId: string,
    holder: Holder,
    { removed, stale }: { readonly removed: string[]; readonly stale: readonly string[] },
    signal: AbortSignal,
  ): Promise<number> {
    const send = async (fields: Partial<SyncLogCopiesRequest>): Promise<readonly LogStamp[]> => {
      const copies = this.#deps.copiesOf(nodeId, fields.data?.length ?? 0);
      if (!copies || signal.aborted) throw new ShoalError('unavailable', 'it takes no calls');
      return (await copies.syncLogCopies(SyncLogCopiesRequest.create(fields), callOptions)).stamps;
    };
    if (holder.stamps === undefined || removed.length > 0) {
      const stamps = await send({ removedIds: removed, lists: true });
      holder.stamps = new Map(stamps.toSorted(compare).map((stamp) => [stamp.id, stamp]));
      return 0;
    }
    let pauseMs = retryMs;
    for (const id of stale) {
      const { data, ...stamp } = await this.read(id);
      // The manager with the newest copy may be away.
      if (compare(stamp, holder.stamps.get(id)) <= 0) continue;
      await send({ stamp, data });
      holder.stamps.set(id, stamp);
      pauseMs = pauseMsMin + data.length / bytesPerPauseMs;
    }
    return pauseMs;
  }
}
