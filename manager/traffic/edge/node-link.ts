/** One call of `Agent.ServeEdge`: keeps the node's state current, and reads its reports. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { Client, Sender } from '#lib/rpc/types';
import { Wakeup } from '#lib/signal';
import { printable } from '#lib/text/printable';
import { routeProblemsMax } from '#model/edge/report-limits';
import type { AgentService, BackendFault, EdgeReport, EdgeUpdate } from '#proto/gen/shoal';
import { problemLengthMax } from './limits.ts';
import type { EdgeState } from './updates.ts';

export type EdgeAgent = Pick<Client<typeof AgentService>, 'serveEdge'>;

export interface NodeLinkDeps {
  readonly agent: EdgeAgent;
  /** See `updatesBetween`. */
  updatesBetween(sent: EdgeState | undefined, wanted: EdgeState): readonly EdgeUpdate[];
  onReport(report: EdgeReport): void;
}

/** What a node has last said about its edge. */
export interface NodeEdgeStatus {
  /** Whether the proxy may answer no request. */
  readonly isFailing: boolean;
  readonly problem: string;
  /** By route key. */
  readonly routeProblems: ReadonlyMap<string, string>;
  readonly faults: readonly BackendFault[];
}

export class NodeLink {
  /** Resolves to the reason when the call has ended. */
  readonly ended: Promise<ShoalError>;
  readonly #deps: NodeLinkDeps;
  readonly #abort = new AbortController();
  readonly #wakeup = new Wakeup();
  #wanted: EdgeState;
  #version = 0;
  /** By token: the version of the update that has brought it. */
  readonly #tokenVersions = new Map<string, number>();
  #appliedVersion = 0;
  #status: NodeEdgeStatus | undefined;

  constructor(wanted: EdgeState, deps: NodeLinkDeps) {
    this.#wanted = wanted;
    this.#deps = deps;
    this.ended = this.#run();
  }

  /** Undefined until the node has dealt with the first complete state. */
  get status(): NodeEdgeStatus | undefined {
    return this.#status;
  }

  want(state: EdgeState): void {
    if (state === this.#wanted) return;
    this.#wanted = state;
    this.#wakeup.signal();
  }

  /** Whether the node has passed the challenge to its proxy, which may have refused it. */
  hasSeen(token: string): boolean {
    return this.#appliedVersion >= (this.#tokenVersions.get(token) ?? Number.POSITIVE_INFINITY);
  }

  close(): void {
    this.#abort.abort(new ShoalError('cancelled', 'the leader has ended the call'));
  }

  async #run(): Promise<ShoalError> {
    const { signal } = this.#abort;
    const end = (error: unknown): void => {
      if (!isShoalError(error)) throw error;
      this.#abort.abort(error);
    };
    const call = this.#deps.agent.serveEdge({ signal });
    await Promise.all([this.#send(call, signal).catch(end), this.#read(call.responses).catch(end)]);
    return signal.reason;
  }

  /** A slow node gets only the newest state, so nothing piles up for it. */
  async #send(call: Sender<EdgeUpdate>, signal: AbortSignal): Promise<void> {
    let sent: EdgeState | undefined;
    while (!signal.aborted) {
      const wanted = this.#wanted;
      for (const update of this.#deps.updatesBetween(sent, wanted)) {
        const version = ++this.#version;
        for (const token of Object.keys(update.setChallenges)) {
          this.#tokenVersions.set(token, version);
        }
        for (const token of update.removedChallenges) this.#tokenVersions.delete(token);
        await call.send({ ...update, version });
      }
      sent = wanted;
      await this.#wakeup.wait(signal);
    }
  }

  async #read(reports: AsyncIterable<EdgeReport>): Promise<void> {
    for await (const report of reports) {
      this.#appliedVersion = Math.min(report.appliedVersion, this.#version);
      this.#status = statusIn(report);
      this.#deps.onReport(report);
    }
    throw new ShoalError('unavailable', 'the node has ended the call');
  }
}

function statusIn({ isFailing, problem, routeProblems, faults }: EdgeReport): NodeEdgeStatus {
  const entries = Object.entries(routeProblems).slice(0, routeProblemsMax);
  return {
    isFailing,
    faults: faults.slice(0, routeProblemsMax),
    problem: printable(problem, problemLengthMax),
    routeProblems: new Map(entries.map(([key, text]) => [key, printable(text, problemLengthMax)])),
  };
}
