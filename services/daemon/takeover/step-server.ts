/**
 * Runs the steps that commands ask of this node. Steps that change containers take turns, and keep
 * their turn when their caller has gone: a step of a killed command cannot act after the next one.
 */

import { BoundedQueue } from '#lib/bounded-queue';
import { type Clock, within } from '#lib/clock';
import { isShoalError, messageOf, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { Wakeup, withEither } from '#lib/signal';
import {
  createRunTakeoverStepResponse,
  type RunTakeoverStepRequest,
  type RunTakeoverStepResponse,
} from '#proto/gen/shoal';
import { findingJson } from './finding.ts';
import { type RequestOf, requestOf, type StepName, stepNameOf } from './requests.ts';
import type { Inventory, InventoryJson, NodeSteps, Progress } from './steps.ts';

/** How long a step waits for the one before, which may stop containers with long grace periods. */
export const turnDeadlineMs = 600_000;
/** An Engine answers questions within seconds, also on a busy machine. */
export const readDeadlineMs = 120_000;
/** Lines that a slow caller has not read yet. Further ones are dropped. */
const progressLinesMax = 1_000;
/** Well below the limit of a message. */
const resultPartBytes = 256 * 1024;

/** Copying images takes long and touches no container, so it has a queue of its own. */
type Queue = 'containers' | 'files';

interface Rule {
  readonly queues: readonly Queue[];
  /** The step changes nothing, so it may be given up at a deadline. */
  readonly onlyReads?: true;
}

const changesContainers: Rule = { queues: ['containers'] };
/** These take a turn because the next step relies on their answer. */
const readsContainers: Rule = { queues: ['containers'], onlyReads: true };

const rules: Readonly<Record<StepName, Rule>> = {
  inventory: { queues: [], onlyReads: true },
  examine: { queues: [], onlyReads: true },
  prepare: { queues: ['files'] },
  dockerTasks: { queues: [], onlyReads: true },
  shoalTasks: { queues: [], onlyReads: true },
  ownVolumes: { queues: [], onlyReads: true },
  keepReplicas: { queues: ['files', 'containers'] },
  unkeepVolumes: changesContainers,
  keepOwnVolumes: changesContainers,
  running: readsContainers,
  describeContainers: readsContainers,
  parkContainers: changesContainers,
  startContainers: changesContainers,
  removeContainers: changesContainers,
  resumeContainers: changesContainers,
  retire: { queues: ['files', 'containers'] },
  takePort: changesContainers,
};

export interface StepServerDeps {
  readonly clock: Clock;
  readonly log: Logger;
  /**
   * Returns the steps for one call; `signal` aborts when its caller has gone. Throws if this node
   * takes part in no takeover.
   */
  open(signal: AbortSignal): Promise<NodeSteps>;
}

function resultJson(step: StepName, result: unknown): unknown {
  if (step !== 'inventory') return result ?? null;
  const inventory = result as Inventory;
  return {
    ...inventory,
    findings: inventory.findings.map(findingJson),
    coversHost: true,
  } satisfies InventoryJson;
}

export class StepServer {
  readonly #deps: StepServerDeps;
  readonly #queues: Readonly<Record<Queue, Limiter>> = {
    containers: new Limiter(1),
    files: new Limiter(1),
  };

  constructor(deps: StepServerDeps) {
    this.#deps = deps;
  }

  async *run(
    call: RunTakeoverStepRequest,
    signal: AbortSignal,
  ): AsyncGenerator<RunTakeoverStepResponse> {
    const step = stepNameOf(call.step);
    const request = requestOf(step, call.request);
    const steps = await this.#deps.open(signal);
    yield createRunTakeoverStepResponse();
    const lines = new BoundedQueue<string>(progressLinesMax);
    const news = new Wakeup();
    const progress: Progress = (line) => {
      lines.offer(line);
      news.signal();
    };
    const method = steps[step] as (
      request: RequestOf<StepName>,
      progress: Progress,
    ) => Promise<unknown>;
    const result = this.#perform(step, () => method.call(steps, request, progress), signal);
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
      news.signal();
    };
    result.then(end, end);
    while (!hasEnded || lines.size > 0) {
      signal.throwIfAborted();
      const line = lines.take();
      if (line === undefined) await news.wait(signal);
      else yield createRunTakeoverStepResponse({ progress: line });
    }
    const json = Buffer.from(JSON.stringify(resultJson(step, await result)));
    for (let at = 0; at < json.length; at += resultPartBytes) {
      yield createRunTakeoverStepResponse({ result: json.subarray(at, at + resultPartBytes) });
    }
  }

  /** Rejects only with a `ShoalError`, whose message reaches the operator. */
  async #perform(
    step: StepName,
    work: () => Promise<unknown>,
    signal: AbortSignal,
  ): Promise<unknown> {
    const { clock, log } = this.#deps;
    const { queues, onlyReads } = rules[step];
    const late = new AbortController();
    const timer = clock.schedule(turnDeadlineMs, () => {
      const message = `an earlier step of the takeover has not ended after ${turnDeadlineMs / 1000} s: see whether Docker and Shoal answer on the node, and try again`;
      late.abort(new ShoalError('deadline_exceeded', message));
    });
    try {
      return await withEither([signal, late.signal], (either) =>
        this.#inTurn(queues, either, () => {
          timer.cancel();
          if (onlyReads) return this.#read(step, work);
          log.info('step of a takeover', { step });
          return work();
        }),
      );
    } catch (cause) {
      if (!signal.aborted)
        log.warn('step of a takeover failed', { step, reason: messageOf(cause) });
      throw isShoalError(cause) ? cause : new ShoalError('unknown', messageOf(cause), { cause });
    } finally {
      timer.cancel();
    }
  }

  /** `work` does not begin once `signal` has aborted. */
  async #inTurn(
    [first, ...others]: readonly Queue[],
    signal: AbortSignal,
    work: () => Promise<unknown>,
  ): Promise<unknown> {
    signal.throwIfAborted();
    if (first === undefined) return work();
    return this.#queues[first].run(() => this.#inTurn(others, signal, work), signal);
  }

  async #read(step: StepName, work: () => Promise<unknown>): Promise<unknown> {
    const result = await within(this.#deps.clock, readDeadlineMs, work());
    if (result !== undefined) return result;
    const message = `the step ${step} has not ended after ${readDeadlineMs / 1000} s: see whether "docker ps" answers on the node`;
    throw new ShoalError('deadline_exceeded', message);
  }
}
