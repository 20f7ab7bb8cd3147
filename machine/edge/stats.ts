/** Reads HAProxy's statistics, and turns the counters of a worker into the traffic of routes. */

import { ShoalError } from '#lib/errors';
import { noCounts, sumOf, type TrafficCounts } from '#model/edge/traffic-counts';
import { endlessMark, streamsTable } from './config.ts';
import { type Layout, parseServerName } from './layout.ts';
import { isRepeating, slotOf } from './slots.ts';
import type { BackendTraffic } from './types.ts';

/** The arguments select the kinds of rows: 1 for frontends, 2 for backends, 4 for servers. */
export const showFrontends = 'show stat -1 1 -1';
export const showServers = 'show stat -1 4 -1';
export const showSlots = 'show stat -1 6 -1';
export const showStreams = `show table ${streamsTable}`;

export interface Row {
  readonly slot: number;
  /** Empty in the row of the slot itself. */
  readonly server: string;
  readonly inFlight: number;
  readonly requests: number;
  readonly errors: number;
  readonly redirects: number;
  readonly clientErrors: number;
  /** All requests that were sent to the server. */
  readonly started: number;
  /** Requests that their clients have ended, before or during the answer. */
  readonly aborted: number;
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

type Total = (...columns: readonly string[]) => number;

/**
 * The attempts that a server has failed without an answer of its own. `wredis` counts those that
 * went on to another server. In a repeating slot, `wretr` counts a dropped request once, and again if
 * it stays with the server; HAProxy 3.0 also adds it to `eresp`.
 */
function failuresOf(total: Total, repeats: boolean): number {
  if (!repeats) return total('econ', 'eresp', 'wredis');
  const repeated = Math.floor(total('wredis', 'wretr') / 2);
  return total('econ') + Math.max(total('eresp'), total('wredis'), repeated);
}

/** In the `repeating` slots, each attempt counts as a request, so that retries hide no bad task. */
export function parseRows(csv: string, repeating: ReadonlySet<number> = new Set()): Row[] {
  return tableOf(csv).flatMap((field) => {
    const slot = slotOf(field('pxname'));
    if (slot === undefined) return [];
    const total = (...columns: readonly string[]): number =>
      columns.reduce((sum, column) => sum + Number(field(column)), 0);
    const repeats = repeating.has(slot);
    const started = total('stot') - (repeats ? 0 : total('wretr'));
    const errors = total('hrsp_5xx', 'hrsp_other') + failuresOf(total, repeats);
    const requests = errors + total('hrsp_1xx', 'hrsp_2xx', 'hrsp_3xx', 'hrsp_4xx');
    return {
      slot,
      server: field('svname') === 'BACKEND' ? '' : field('svname'),
      inFlight: total('scur'),
      requests,
      errors,
      redirects: total('hrsp_3xx'),
      clientErrors: total('hrsp_4xx'),
      started,
      aborted: total('cli_abrt'),
      dropped: Math.max(0, started - requests - total('scur', 'cli_abrt')),
      unconnected: total('econ'),
      meanLatencyMs: total('rtime'),
    };
  });
}

/** The number of requests that the frontends have received. */
export function parseRequestCount(csv: string): number {
  return tableOf(csv).reduce((sum, field) => sum + Number(field('req_tot')), 0);
}

/** The answers under way, by `SLOT/SERVER`. */
export type Streams = ReadonlyMap<string, number>;

export function parseStreams(text: string, counted: 'all' | 'endless' = 'all'): Streams {
  const streams = new Map<string, number>();
  const entries = text.matchAll(/ key=([^/]+)(\/[a-z]+)?\/r(\d+).* conn_cur=(\d+)/g);
  for (const [, server, mark, slot, count] of entries) {
    if (counted === 'endless' && mark !== endlessMark) continue;
    const key = `${slot}/${server}`;
    streams.set(key, (streams.get(key) ?? 0) + Number(count));
  }
  return streams;
}

/** A row with the figures that HAProxy does not count itself. */
type Reading = Row & Pick<TrafficCounts, 'abandoned' | 'waiting'>;

function readingOf(row: Row, last: Reading | undefined, streams: number): Reading {
  // The figure sinks while answers are on their way, and must not count again afterwards.
  const dropped = Math.max(row.dropped, last?.dropped ?? 0);
  const next = { ...row, dropped, waiting: Math.max(0, row.inFlight - streams) };
  const missing = (it: typeof next): number => it.started - it.requests - it.dropped - it.waiting;
  // Only the growth counts, because HAProxy counts an interim answer like another request.
  const growth = Math.max(0, missing(next) - (last === undefined ? 0 : missing(last)));
  return { ...next, abandoned: Math.min(row.aborted, (last?.abandoned ?? 0) + growth) };
}

/** Follows the counters of one worker, which all start at zero. */
export class Meter {
  readonly repeatingSlots = new Set<number>();
  readonly #routes = new Map<number, string>();
  /** By `SLOT/SERVER`. */
  #last = new Map<string, Reading>();

  /** A slot keeps its route until another takes it, because its last requests end later. */
  learn({ pools }: Layout): void {
    for (const { slot, route, kind } of pools.values()) {
      // The proxy sees no requests in the connections that it passes on.
      if (kind !== 'tcp') this.#routes.set(slot, route);
      if (isRepeating(kind)) this.repeatingSlots.add(slot);
    }
  }

  /** A new server of the same name starts at zero again. */
  forget(slot: number, server: string): void {
    this.#last.delete(`${slot}/${server}`);
  }

  /** Returns the traffic since the previous rows, without the requests that wait. */
  read(rows: readonly Row[], streams: Streams): BackendTraffic[] {
    const before = this.#last;
    this.#last = new Map();
    const traffic: BackendTraffic[] = [];
    const withoutServer = new Map<number, number>();
    for (const read of rows) {
      const { slot, server } = read;
      if (read.started + read.requests === 0) continue;
      const key = `${slot}/${server}`;
      const last = before.get(key);
      const row = readingOf(read, last, streams.get(key) ?? 0);
      this.#last.set(key, row);
      const growth = (counter: Exclude<keyof Reading, 'server'>): number =>
        Math.max(0, row[counter] - (last?.[counter] ?? 0));
      const unconnected = (server === '' ? 1 : -1) * growth('unconnected');
      withoutServer.set(slot, (withoutServer.get(slot) ?? 0) + unconnected);
      const route = this.#routes.get(slot);
      const requests = growth('requests') + growth('dropped');
      const abandoned = growth('abandoned');
      if (server === '' || route === undefined || requests + abandoned === 0) continue;
      traffic.push({
        route,
        taskId: parseServerName(server).taskId,
        requests,
        errors: growth('errors') + growth('dropped'),
        latencyMs: requests * row.meanLatencyMs,
        redirects: growth('redirects'),
        clientErrors: growth('clientErrors'),
        abandoned,
        waiting: 0,
      });
    }
    for (const [slot, requests] of withoutServer) {
      const route = this.#routes.get(slot);
      if (route === undefined || requests <= 0) continue;
      traffic.push({
        ...noCounts,
        route,
        taskId: '',
        requests,
        errors: requests,
      });
    }
    return traffic;
  }

  /** The requests that waited for an answer in the last rows. */
  waiting(): BackendTraffic[] {
    return [...this.#last.values()].flatMap(({ slot, server, waiting }) => {
      const route = this.#routes.get(slot);
      if (server === '' || route === undefined || waiting === 0) return [];
      return { ...noCounts, route, taskId: parseServerName(server).taskId, waiting };
    });
  }
}

/** Sums traffic by route and task. */
export class TrafficSums {
  readonly #sums = new Map<string, BackendTraffic>();

  add(traffic: readonly BackendTraffic[]): void {
    for (const each of traffic) {
      const key = `${each.route} ${each.taskId}`;
      this.#sums.set(key, { ...each, ...sumOf([each, this.#sums.get(key) ?? noCounts]) });
    }
  }

  take(): BackendTraffic[] {
    const sums = [...this.#sums.values()];
    this.#sums.clear();
    return sums;
  }
}
