/** The access logs of services on all nodes, merged in the order of time. */

import type { Merge } from '#lib/merge/merge';
import type { Client } from '#lib/rpc/types';
import type { Commit } from '#manager/state/store/types';
import { timeOfLine } from '#model/edge/access-line';
import { outcomeTest } from '#model/edge/outcome-filter';
import { runsShoald } from '#model/levels/nodes';
import type { AgentService, LogSelection } from '#proto/gen/shoal';
import type { Node, Service } from '#proto/gen/swarm';
import { newEntryMerge } from './entries.ts';
import { routeLogLimits } from './limits.ts';
import { NodeLogs, type NodeLogsDeps } from './node-logs.ts';
import type { LogEntry, LogTask } from './types.ts';

export interface RouteLogQuery {
  readonly selection: LogSelection;
  /** How many of the existing lines to show, of all nodes together; undefined for all. */
  readonly tail: number | undefined;
  /** Whether to show the lines of the service. It is asked again when the service changes. */
  shows(service: Service): boolean;
}

export interface RouteLogsDeps extends Pick<NodeLogsDeps, 'clock' | 'random'> {
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'readRouteLogs'>;
}

/** A line of `model/edge/access-line.ts`, or a warning about a node. */
export interface RouteLogLine {
  readonly source: LogTask;
  readonly text: string;
  readonly isWarning: boolean;
}

/** The source of the entry that stands between the existing lines and the new ones. */
const present: LogTask = { id: '', nodeId: '', serviceId: '' };

/**
 * How long the merge waits for a node's first match. A node sends nothing while it searches, which
 * takes seconds if its logs are full, and matches that come late are out of order.
 */
const searchMs = 60_000;

/** Sorts, because a node sends the lines of other services while it still searches a large log. */
function lastOf(lines: RouteLogLine[], count: number): RouteLogLine[] {
  lines.sort((a, b) => timeOfLine(a.text) - timeOfLine(b.text));
  return lines.slice(Math.max(0, lines.length - count));
}

export class RouteLogs {
  readonly #query: RouteLogQuery;
  readonly #deps: NodeLogsDeps;
  readonly #merge: Merge<LogEntry>;
  readonly #nodes = new Map<string, NodeLogs>();
  /** Whether to show each of the services that the nodes were asked for. */
  readonly #services = new Map<string, boolean>();
  /** Commits before the first services and nodes are known. */
  #early: Commit[] | undefined = [];

  constructor(query: RouteLogQuery, { clock, random, agentOf }: RouteLogsDeps) {
    this.#query = query;
    this.#deps = { clock, random, agentOf: (id) => ({ readLogs: agentOf(id).readRouteLogs }) };
    const pastMs = outcomeTest(query.selection) === undefined ? routeLogLimits.pastMs : searchMs;
    this.#merge = newEntryMerge(clock, { ...routeLogLimits, pastMs });
  }

  /** Call once, with at least one service to show. */
  start(services: readonly Service[], nodes: readonly Node[]): void {
    for (const service of services) this.#setService(service);
    for (const node of nodes) this.#addNode(node);
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const commit of early) this.apply(commit);
    if (this.#query.selection.follow) {
      const time = `${new Date(this.#deps.clock.now()).toISOString().slice(0, -1)}000000Z`;
      const empty = { data: new Uint8Array(), moreLines: 0, attributes: {} };
      this.#merge.add(async function* () {
        yield [{ ...empty, task: present, stream: 'stdout', time }];
      });
      return;
    }
    for (const logs of this.#nodes.values()) logs.close(false);
    this.#merge.close();
  }

  /** To follow the logs, call this with every change of the cluster's state. */
  apply(commit: Commit): void {
    if (this.#early !== undefined) {
      this.#early.push(commit);
      return;
    }
    for (const { table, kind, object } of commit.changes) {
      if (kind === 'remove') continue;
      if (table === 'service') this.#setService(object);
      else if (table === 'node') this.#addNode(object);
    }
  }

  /** Each node sends the tail of each service, so the existing lines are held and cut here. */
  async *lines(signal: AbortSignal): AsyncGenerator<readonly RouteLogLine[]> {
    const { tail = 0 } = this.#query;
    let held: RouteLogLine[] | undefined = this.#query.tail === undefined ? undefined : [];
    for await (const entries of this.#merge.batches(signal)) {
      const ready: RouteLogLine[] = [];
      for (const { task: source, data, isNote } of entries) {
        if (source === present) {
          ready.push(...lastOf(held ?? [], tail));
          held = undefined;
        } else if (isNote === true) {
          ready.push({ source, text: Buffer.from(data).toString().trimEnd(), isWarning: true });
        } else if (this.#services.get(source.serviceId) === true) {
          for (const text of this.#textsOf(data)) {
            (held ?? ready).push({ source, text, isWarning: false });
          }
        }
      }
      held &&= lastOf(held, tail);
      yield ready;
    }
    yield held ?? [];
  }

  #textsOf(data: Uint8Array): string[] {
    return Buffer.from(data).toString('latin1').split('\n').slice(0, -1);
  }

  #setService(service: Service): void {
    const { id } = service;
    const isKnown = this.#services.has(id);
    const isShown = this.#query.shows(service);
    if (isKnown || isShown) this.#services.set(id, isShown);
    if (isKnown || !isShown) return;
    for (const [nodeId, logs] of this.#nodes) this.#ask(logs, nodeId, id);
  }

  /** Docker Engines serve no routes. */
  #addNode({ id, description }: Node): void {
    if (!runsShoald({ description }) || this.#nodes.has(id)) return;
    const logs = new NodeLogs(
      { id: '', serviceId: '', nodeId: id },
      this.#query.selection,
      this.#deps,
    );
    for (const serviceId of this.#services.keys()) this.#ask(logs, id, serviceId);
    this.#nodes.set(id, logs);
    this.#merge.add((control) => logs.read(control));
  }

  #ask(logs: NodeLogs, nodeId: string, serviceId: string): void {
    logs.add({ id: serviceId, serviceId, nodeId }, this.#query.tail);
  }
}
