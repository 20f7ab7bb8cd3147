/**
 * Watches the holds in the gateway table, on every node. It notices when one runs out, and finds the
 * connections with which the node's tasks could wait in a hold that waits for them.
 *
 * A proxy cannot recognize such a task by its address: a connection to another node has that of the
 * task's node, like those of all other programs there. But it keeps its port.
 */
import type { Clock } from '#lib/clock';
import { formatIp } from '#lib/ip/ip-block';
import { parseTableAddress } from '#lib/ip/tcp-table';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { EdgeNetworks } from '#machine/network/edge/paths';
import { edgePorts } from '#machine/network/edge/ports';
import { containerIdOf } from '#model/base/container-ids';
import { deepEqual } from '#model/base/equal';
import { ownConnectionsMax, routeProblemsMax } from '#model/edge/report-limits';
import type { EdgeReport, OwnConnection } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { unmapped } from '../task/executor/listening.ts';

/** A request of an awaited task waits about this long. */
export const lookPeriodMs = 100;
/** The loop is woken when there is work; this only limits the effect of a lost wake-up. */
const idlePeriodMs = 3_600_000;
/** The local port, and the remote address and port of an established connection in /proc/net/tcp. */
const established = /^ *\d+: \w+:(\w+) (\w+):(\w+) 01 /gm;

export type HoldReport = Pick<EdgeReport, 'ownConnections' | 'expiredHolds'>;

export const noHolds: HoldReport = { ownConnections: [], expiredHolds: [] };

export interface HoldWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly networks: Pick<EdgeNetworks, 'table' | 'onChange'>;
  readonly runtime: {
    readonly containers: { inspect(id: string): Promise<{ readonly pid: number } | undefined> };
  };
  /** Reads a file in /proc; empty if it does not exist. */
  readKernelFile(path: string): string;
  tasks(): readonly { readonly task: Task }[];
  /** Called when `report` has changed. */
  onChange(): void;
}

export class HoldWatch extends ReconcileLoop {
  readonly #deps: HoldWatchDeps;
  /** When the node first saw each hold, by `SERVICE:TASK`, on the monotonic clock. */
  #sinceMs = new Map<string, number>();
  #report = noHolds;

  constructor(deps: HoldWatchDeps) {
    const { clock, log, networks } = deps;
    super({ clock, log, subscribe: (wake) => networks.onChange(wake), round: () => this.#round() });
    this.#deps = deps;
  }

  get report(): HoldReport {
    return this.#report;
  }

  async #round(): Promise<number> {
    const { clock, networks, onChange } = this.#deps;
    const nowMs = clock.monotonic();
    const before = this.#sinceMs;
    this.#sinceMs = new Map();
    const expired = [];
    const awaited = new Set<string>();
    for (const { serviceId, hold } of networks.table?.services ?? []) {
      if (hold === undefined) continue;
      const key = `${serviceId}:${hold.taskId}`;
      const sinceMs = this.#sinceMs.getOrInsert(key, before.get(key) ?? nowMs);
      if (nowMs - sinceMs >= hold.waitMs) expired.push({ serviceId, taskId: hold.taskId });
      else for (const id of hold.awaitedIds) awaited.add(id);
    }
    const report = {
      ownConnections: awaited.size === 0 ? [] : await this.#connectionsOf(awaited),
      expiredHolds: expired.slice(0, routeProblemsMax),
    };
    if (!deepEqual(report, this.#report)) {
      this.#report = report;
      onChange();
    }
    return clock.now() + (this.#sinceMs.size === expired.length ? idlePeriodMs : lookPeriodMs);
  }

  async #connectionsOf(serviceIds: ReadonlySet<string>): Promise<OwnConnection[]> {
    const { tasks, runtime, readKernelFile } = this.#deps;
    const found: OwnConnection[] = [];
    for (const { task } of tasks().filter((one) => serviceIds.has(one.task.serviceId))) {
      const container = await runtime.containers
        .inspect(containerIdOf(task.id))
        .catch(() => undefined);
      if (!container?.pid) continue;
      const tables = ['tcp', 'tcp6'].map((name) =>
        readKernelFile(`/proc/${container.pid}/net/${name}`),
      );
      found.push(...connectionsIn(tables.join('\n'), task.serviceId));
    }
    return found.sort((a, b) => a.port - b.port).slice(0, ownConnectionsMax);
  }
}

/** The connections that may lead to an edge. */
function connectionsIn(table: string, serviceId: string): OwnConnection[] {
  return [...table.matchAll(established)]
    .filter(([, , , remotePort = '']) => edgePorts.includes(Number.parseInt(remotePort, 16)))
    .map(([, port = '', remote = '']) => ({
      serviceId,
      port: Number.parseInt(port, 16),
      address: unmapped(formatIp(parseTableAddress(remote))),
    }));
}
