/**
 * Asks nodes through the relay to compare their kernel with their tables. A node that does not
 * answer is listed with the reason and with the result of its last periodic check.
 */

import { setMaxListeners } from 'node:events';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import { withEither } from '#lib/signal';
import { msPerSecond } from '#lib/time-units';
import type { Store } from '#manager/state/store/types';
import { isLost } from '#model/node/basics';
import {
  type AgentService,
  NodeVerification,
  type TableNode,
  type VerifyNetworksResponse,
} from '#proto/gen/shoal';
import { verificationsMax, verifyCallsMax, verifyDeadlineMs } from './limits.ts';
import { type NodeReports, truncated } from './node-reports.ts';
import type { Table } from './table.ts';
import type { Tables } from './tables.ts';

const withinDeadline = `within ${verifyDeadlineMs / msPerSecond} s`;
const takesNoCalls = 'the node is not connected to the leader';

export type VerifyingAgent = Pick<Client<typeof AgentService>, 'verifyNetworks'>;
/** Returns undefined for a node that takes no calls: waiting for it would delay the others. */
export type AgentOf = (nodeId: string) => VerifyingAgent | undefined;

export interface VerificationsDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly tables: Tables;
  readonly reports: NodeReports;
  readonly agentOf: AgentOf;
}

interface Result extends VerifyNetworksResponse {
  readonly reportedAtMs: number;
  /** Set if the node has not answered; the rest is from its last report then. */
  readonly error?: string;
}

interface Due {
  readonly id: string;
  readonly table: Table;
  /** The version of the table when the verification began. */
  readonly version: number;
}

export class Verifications {
  readonly #deps: VerificationsDeps;
  readonly #calls = new Limiter(verifyCallsMax);
  #running = 0;

  constructor(deps: VerificationsDeps) {
    this.#deps = deps;
  }

  /**
   * Returns one entry per network and node. Leaves out nodes that are down, also as silent
   * neighbours of others. An empty `networkId` means all networks.
   */
  async run(networkId: string, signal: AbortSignal): Promise<NodeVerification[]> {
    if (this.#running >= verificationsMax) {
      const message = `${verificationsMax} verifications are in progress: try again in a few seconds`;
      throw new ShoalError('resource_exhausted', message);
    }
    const late = new AbortController();
    const timer = this.#deps.clock.schedule(verifyDeadlineMs, () =>
      late.abort(new ShoalError('deadline_exceeded', `the node did not answer ${withinDeadline}`)),
    );
    this.#running++;
    try {
      const entries = await withEither([signal, late.signal], (either) =>
        this.#askAll(networkId, either),
      );
      signal.throwIfAborted();
      return entries;
    } finally {
      this.#running--;
      timer.cancel();
    }
  }

  async #askAll(networkId: string, signal: AbortSignal): Promise<NodeVerification[]> {
    const tables = [...this.#deps.tables.all()].filter(
      ([id]) => networkId === '' || id === networkId,
    );
    // Tables change while the nodes answer. A node only needs those that it had to have at the start.
    const due = tables.map(([id, table]) => {
      return { id, table, version: table.version, nodes: [...table.nodes.values()] };
    });
    const nodeIds = new Set(due.flatMap(({ nodes }) => nodes.map(({ nodeId }) => nodeId)));
    const results = new Map<string, Result>();
    // Every call listens to the signal.
    setMaxListeners(0, signal);
    await Promise.all(
      [...nodeIds]
        .filter((id) => this.#isUp(id))
        .map(async (id) => results.set(id, await this.#ask(id, signal))),
    );
    return due.flatMap(({ nodes, ...network }) =>
      nodes.flatMap((node) => {
        const result = results.get(node.nodeId);
        const isListed = this.#isUp(node.nodeId) && network.table.nodes.has(node.nodeId);
        return result && isListed ? [this.#entry(network, node, result)] : [];
      }),
    );
  }

  async #ask(nodeId: string, signal: AbortSignal): Promise<Result> {
    const agent = this.#deps.agentOf(nodeId);
    if (agent === undefined) return this.#lastReport(nodeId, takesNoCalls);
    let wasAsked = false;
    try {
      const response = await this.#calls.run(() => {
        wasAsked = true;
        return agent.verifyNetworks({ tableVersions: this.#versionsOf(nodeId) }, { signal });
      }, signal);
      return { ...response, reportedAtMs: this.#deps.clock.now() };
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const notAsked = `the node was not asked ${withinDeadline}, because others were slow`;
      return this.#lastReport(nodeId, wasAsked ? error.message : notAsked);
    }
  }

  #versionsOf(nodeId: string): Record<string, number> {
    const own = [...this.#deps.tables.all()].filter(([, { nodes }]) => nodes.has(nodeId));
    return Object.fromEntries(own.map(([id, { version }]) => [id, version]));
  }

  #lastReport(nodeId: string, error: string): Result {
    const { verifications, applied, silentNodes, reportedAtMs } = this.#deps.reports.of(nodeId);
    return { differences: verifications, applied, silentNodes, reportedAtMs, error };
  }

  #entry(
    { id: networkId, table, version }: Due,
    node: TableNode,
    result: Result,
  ): NodeVerification {
    // The node may have applied a newer table while the leader waited for other nodes.
    const reportedVersion = this.#deps.reports.of(node.nodeId).applied[networkId] ?? 0;
    const appliedVersion = Math.max(result.applied[networkId] ?? 0, reportedVersion);
    return NodeVerification.create({
      nodeId: node.nodeId,
      hostname: node.hostname,
      networkId,
      networkName: table.name,
      tableVersion: Math.min(table.version, Math.max(version, appliedVersion)),
      appliedVersion,
      differences: truncated(result.differences[networkId] ?? ''),
      reportedAt: Math.floor(result.reportedAtMs / msPerSecond),
      silentNodes: result.silentNodes.filter((id) => this.#isUp(id)),
      current: result.error === undefined,
      error: truncated(result.error ?? ''),
    });
  }

  #isUp(nodeId: string): boolean {
    return !isLost(this.#deps.store.view.node.get(nodeId));
  }
}
