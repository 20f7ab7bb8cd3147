/** What the nodes have reported about holds. It is not replicated: nodes report again to a new leader. */
import type { Clock } from '#lib/clock';
import { parseIp } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import { waitMsOf } from '#manager/tasks/orchestrator/holds/holds';
import { deepEqual } from '#model/base/equal';
import { ownConnectionsMax, routeProblemsMax } from '#model/edge/report-limits';
import type { EdgeReport, OwnConnection } from '#proto/gen/shoal';
import type { ExpiredHold } from '#proto/gen/swarm';
import { passedConnectionsMax } from './limits.ts';

interface Expiry extends Omit<ExpiredHold, 'ageMs'> {
  readonly taskId: string;
  /** On the monotonic clock. */
  readonly atMs: number;
}

export class HoldReports {
  readonly #clock: Clock;
  /** By node id. */
  readonly #connections = new Map<string, readonly OwnConnection[]>();
  /** The last one of each service with routes, by its id. */
  readonly #expiries = new Map<string, Expiry>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  get ownConnections(): OwnConnection[] {
    return [...this.#connections.values()].flat().slice(0, passedConnectionsMax);
  }

  expiredHoldOf(serviceId: string): ExpiredHold | undefined {
    const expiry = this.#expiries.get(serviceId);
    if (expiry === undefined) return undefined;
    const ageMs = Math.round(this.#clock.monotonic() - expiry.atMs);
    return { serviceId: expiry.serviceId, waitMs: expiry.waitMs, ageMs };
  }

  /** Returns whether `ownConnections` has changed. A node speaks only for the services that it runs. */
  add(view: ReadTx, nodeId: string, { ownConnections, expiredHolds }: EdgeReport): boolean {
    for (const { serviceId, taskId } of expiredHolds.slice(0, routeProblemsMax)) {
      this.#addExpiry(view, serviceId, taskId);
    }
    const own = ownConnections
      .slice(0, ownConnectionsMax)
      .filter(
        ({ serviceId, address }) => parseIp(address) !== undefined && runs(view, nodeId, serviceId),
      );
    if (deepEqual(own, this.#connections.get(nodeId) ?? [])) return false;
    if (own.length === 0) this.#connections.delete(nodeId);
    else this.#connections.set(nodeId, own);
    return true;
  }

  /** Call when the node's call has ended. Returns whether `ownConnections` has changed. */
  forget(nodeId: string): boolean {
    return this.#connections.delete(nodeId);
  }

  sweep(view: ReadTx): void {
    for (const id of this.#expiries.keys()) {
      if (view.service.get(id) === undefined) this.#expiries.delete(id);
    }
  }

  #addExpiry(view: ReadTx, heldId: string, taskId: string): void {
    if (this.#expiries.get(heldId)?.taskId === taskId) return;
    const held = view.service.get(heldId);
    const stopped = view.task.get(taskId);
    if (held === undefined || stopped === undefined) return;
    const { serviceId } = stopped;
    const atMs = this.#clock.monotonic();
    this.#expiries.set(heldId, { taskId, serviceId, waitMs: waitMsOf(held), atMs });
  }
}

function runs(view: ReadTx, nodeId: string, serviceId: string): boolean {
  return view.task.where('service', serviceId).some((task) => task.nodeId === nodeId);
}
