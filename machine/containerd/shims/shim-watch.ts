/**
 * Reports shims that hang. Their containers run on, so nothing else notices until a call waits for
 * one. The shims are asked directly, because containerd may be waiting for them, too.
 */
import { type Clock, pause } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { shortId } from '#lib/text/human';
import { nodeCondition } from '#model/node/conditions';
import { ConnectRequest } from '#proto/gen/containerd/shim';
import type { NodeCondition } from '#proto/gen/swarm';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import type { Shim } from './find-shims.ts';
import { callTtrpc } from './ttrpc.ts';

export const askPeriodMs = 30_000;
/** Counted in periods, not in time: a daemon that was paused has not read the answers yet. */
export const silentPeriodsMax = 2;
const namesShownMax = 10;
const type = 'shim-hung';

export interface ShimWatchDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'>;
  findShims(): Promise<readonly Shim[]>;
  /** Settles when the shim has answered or is gone. */
  ask(shim: Shim, signal: AbortSignal): Promise<unknown>;
}

export function askShim({ id, socketPath, version }: Shim, signal: AbortSignal): Promise<unknown> {
  const payload = ConnectRequest.encode(ConnectRequest.create({ id }));
  const service = `containerd.task.v${version}.Task`;
  return callTtrpc(socketPath, { service, method: 'Connect', payload }, signal);
}

function conditionOf(ids: readonly string[]): NodeCondition {
  const names = ids.slice(0, namesShownMax).map((id) => shortId(id));
  const more = ids.length > names.length ? ` and ${ids.length - names.length} more` : '';
  return nodeCondition({
    type,
    summary: 'shim hung',
    message:
      `The containerd shim of these containers does not answer: ${names.join(', ')}${more}. They ` +
      'keep running, but their stops, updates, exec and logs wait. To end them, so that their tasks ' +
      'are replaced, kill the parent of their main processes',
  });
}

interface Question {
  readonly round: number;
  /** The containers of the shim. */
  readonly ids: readonly string[];
}

export class ShimWatch {
  readonly #deps: ShimWatchDeps;
  /** Undefined if they must be found again, which reads the command line of every process. */
  #shims: Promise<readonly Shim[]> | undefined;
  /** By the shim's socket. */
  readonly #unanswered = new Map<string, Question>();
  #round = 0;

  constructor(deps: ShimWatchDeps) {
    this.#deps = deps;
    deps.conditions?.expect(type, type);
  }

  /** Call this when a container has started or ended. */
  recordChange(): void {
    this.#shims = undefined;
  }

  /** Runs until the signal aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; this.#round++) {
      try {
        await this.#askAll(signal);
        this.#report();
      } catch (error) {
        this.recordChange();
        this.#deps.logger.warn('cannot find the container shims', { reason: explain(error) });
      }
      await pause(this.#deps.clock, askPeriodMs, signal);
    }
  }

  async #askAll(signal: AbortSignal): Promise<void> {
    this.#shims ??= this.#deps.findShims();
    for (const [socket, all] of Map.groupBy(await this.#shims, (shim) => shim.socketPath)) {
      const [first] = all;
      if (first === undefined || this.#unanswered.has(socket)) continue;
      this.#unanswered.set(socket, { round: this.#round, ids: all.map(({ id }) => id) });
      const onAnswer = (): void => {
        this.#unanswered.delete(socket);
        if (!signal.aborted) this.#report();
      };
      this.#deps.ask(first, signal).then(onAnswer, onAnswer);
    }
  }

  #report(): void {
    const questions = [...this.#unanswered.values()];
    const hung = questions.filter(({ round }) => this.#round - round >= silentPeriodsMax);
    // Until the first questions are judged, what an earlier daemon has reported stays listed.
    if (hung.length === 0 && questions.some(({ round }) => round === 0)) return;
    const ids = hung.flatMap((question) => question.ids).sort();
    this.#deps.conditions?.set(type, ids.length === 0 ? undefined : conditionOf(ids));
  }
}
