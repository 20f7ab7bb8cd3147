/** Reads HAProxy's statistics, and turns the counters of a worker into the traffic of routes. */
import { ShoalError } from '#lib/errors';
import { type Layout, parseServerName, slotOf } from './layout.ts';
import type { BackendTraffic } from './types.ts';

/** The arguments select the kinds of rows: 1 for frontends, 2 for backends, 4 for servers. */
export const showFrontends = 'show stat -1 1 -1';
export const showServers = 'show stat -1 4 -1';
export const showSlots = 'show stat -1 6 -1';

export interface Row {
  readonly slot: number;
  /** Empty in the row of the slot itself. */
  readonly server: string;
  readonly inFlight: number;
  readonly requests: number;
  readonly errors: number;
  /**
   * At least this many further requests have ended without an answer. HAProxy 2.6 has no counter
   * for a task that closes the connection, unless it is the first request of the client.
   */
  readonly dropped: number;
  /** Requests that got no connection. A slot's row includes those of its servers. */
  readonly unconnected: number;
  /** The mean time until the headers of the answer, over about the last 1,024 requests. */
  readonly meanLatencyMs: number;
}

type Fields = (column: string) => string;

/** Throws `unavailable` if the text is not a whole table. */
function tableOf(csv: string): Fields[] {
  if (!csv.startsWith('# pxname,') || !csv.endsWith('\n\n')) {
    throw new ShoalError('unavailable', 'HAProxy has sent incomplete statistics');
  }
  const [head = '', ...lines] = csv.slice(2).trimEnd().split('\n');
  const names = head.split(',');
  const columns = new Map(names.map((name, index) => [name, index]));
  // Later columns are not needed, and splitting them would take most of the time.
  const width = names.indexOf('rtime') + 1;
  return lines.map((line) => {
    const fields = line.split(',', width);
    return (column) => fields[columns.get(column) ?? -1] ?? '';
  });
}

export function parseRows(csv: string): Row[] {
  return tableOf(csv).flatMap((field) => {
    const slot = slotOf(field('pxname'));
    if (slot === undefined) return [];
    const total = (...columns: readonly string[]): number =>
      columns.reduce((sum, column) => sum + Number(field(column)), 0);
    // `wredis` counts the requests that went to another server because this one did not connect.
    const errors = total('hrsp_5xx', 'hrsp_other', 'econ', 'eresp', 'wredis');
    const requests = errors + total('hrsp_1xx', 'hrsp_2xx', 'hrsp_3xx', 'hrsp_4xx');
    return {
      slot,
      server: field('svname') === 'BACKEND' ? '' : field('svname'),
      inFlight: total('scur'),
      requests,
      errors,
      dropped: Math.max(0, total('stot') - requests - total('scur', 'cli_abrt', 'wretr')),
      unconnected: total('econ'),
      meanLatencyMs: total('rtime'),
    };
  });
}

/** The number of requests that the frontends have received. */
export function parseRequestCount(csv: string): number {
  return tableOf(csv).reduce((sum, field) => sum + Number(field('req_tot')), 0);
}

/** Follows the counters of one worker, which all start at zero. */
export class Meter {
  readonly #routes = new Map<number, string>();
  /** By `SLOT/SERVER`. */
  #last = new Map<string, Row>();

  /** A slot keeps its route until another takes it, because its last requests end later. */
  learn({ pools }: Layout): void {
    for (const { slot, route } of pools.values()) this.#routes.set(slot, route);
  }

  /** A new server of the same name starts at zero again. */
  forget(slot: number, server: string): void {
    this.#last.delete(`${slot}/${server}`);
  }

  /** Returns the traffic since the previous rows. */
  read(rows: readonly Row[]): BackendTraffic[] {
    const before = this.#last;
    this.#last = new Map();
    const traffic: BackendTraffic[] = [];
    const withoutServer = new Map<number, number>();
    for (const read of rows) {
      const { slot, server } = read;
      if (read.requests + read.dropped === 0) continue;
      const last = before.get(`${slot}/${server}`);
      // The figure sinks while answers are on their way, and must not count again afterwards.
      const row = { ...read, dropped: Math.max(read.dropped, last?.dropped ?? 0) };
      this.#last.set(`${slot}/${server}`, row);
      const growth = (counter: 'requests' | 'errors' | 'dropped' | 'unconnected'): number =>
        Math.max(0, row[counter] - (last?.[counter] ?? 0));
      const unconnected = (server === '' ? 1 : -1) * growth('unconnected');
      withoutServer.set(slot, (withoutServer.get(slot) ?? 0) + unconnected);
      const route = this.#routes.get(slot);
      const requests = growth('requests') + growth('dropped');
      if (server === '' || route === undefined || requests === 0) continue;
      const { taskId } = parseServerName(server);
      const latencyMs = requests * row.meanLatencyMs;
      const errors = growth('errors') + growth('dropped');
      traffic.push({ route, taskId, requests, errors, latencyMs });
    }
    for (const [slot, requests] of withoutServer) {
      const route = this.#routes.get(slot);
      if (route === undefined || requests <= 0) continue;
      traffic.push({ route, taskId: '', requests, errors: requests, latencyMs: 0 });
    }
    return traffic;
  }
}

/** Sums traffic by route and task. */
export class TrafficSums {
  readonly #sums = new Map<string, BackendTraffic>();

  add(traffic: readonly BackendTraffic[]): void {
    for (const each of traffic) {
      const key = `${each.route} ${each.taskId}`;
      const sum = this.#sums.get(key);
      this.#sums.set(key, {
        ...each,
        requests: each.requests + (sum?.requests ?? 0),
        errors: each.errors + (sum?.errors ?? 0),
        latencyMs: each.latencyMs + (sum?.latencyMs ?? 0),
      });
    }
  }

  take(): BackendTraffic[] {
    const sums = [...this.#sums.values()];
    this.#sums.clear();
    return sums;
  }
}
