/**
 * The leader's loop that carries out drills, one at a time. `manager/tasks/cron/` begins the run of a
 * drill's job as for any schedule. The job gets no task for that: it gets a copy of its stack.
 */

import type { Timer } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { withoutStorageDetail } from '#lib/restic/problems';
import type { Mask } from '#lib/text/mask';
import { printable, shortened } from '#lib/text/printable';
import { isBeingRemoved, stackCopies } from '#manager/model/stack-copies';
import { type RandomLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx, WriteTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { msOfTimestamp } from '#model/base/time';
import { nameInCopy } from '#model/copies/names';
import { isDrill } from '#model/schedule/schedule';
import { finishedJobStatus, isBetweenRuns, runsInCopies } from '#model/schedule/status';
import { StackMasks } from '#model/secrets/mask';
import {
  CopyStackRequest,
  DrillResult,
  JobSchedule,
  JobStatus,
  type Service,
  type StackCopy,
} from '#proto/gen/swarm';
import { drillAttemptsMax, drillMsMax } from './limits.ts';
import { beginRemoval } from './removal.ts';

const errorCharsMax = 800;
const nameIdChars = 6;

export interface DrillOrder {
  readonly stack: string;
  readonly job: string;
  /** For all that the outcome quotes. */
  mask(): Mask;
}

export interface DrillOutcome {
  /** Why the drill has failed. Empty if it has passed. */
  readonly error: string;
  /** The last lines of the tasks or the load that have failed. */
  readonly output?: readonly string[];
}

export interface DrillRunner {
  /** Finishes the copy as a client does, and runs the job. */
  run(order: DrillOrder, signal: AbortSignal): Promise<DrillOutcome>;
}

export interface DrillDeps extends RandomLoopDeps {
  readonly drillRunner: DrillRunner;
  /** `CopyStack` of the control API. */
  copyStack(request: CopyStackRequest, signal: AbortSignal): Promise<StackCopy>;
}

interface Run {
  readonly job: Service;
  readonly stack: string;
  readonly abort: AbortController;
  readonly timer: Timer;
  ended: Promise<void>;
  /** Set once it has ended. */
  outcome?: DrillOutcome;
}

function matters({ table, object, previous }: Change): boolean {
  if (table === 'service') return isDrill(object.spec) || isDrill(previous?.spec);
  return table === 'resource' && object.kind === stackCopies.kind;
}

function isDue(job: Service): boolean {
  return runsInCopies(job) && !isBetweenRuns(job);
}

/** The job as it is stored, unless its run was replaced or has ended. */
function stillDue(view: ReadTx, { id, jobStatus }: Service): Service | undefined {
  const job = view.service.get(id);
  const isSame = job?.jobStatus?.jobIteration?.index === jobStatus?.jobIteration?.index;
  return job && isSame && isDue(job) ? job : undefined;
}

function withResult(job: Service, change: Partial<DrillResult>): JobStatus {
  const status = job.jobStatus ?? JobStatus.create();
  const schedule = status.schedule ?? JobSchedule.create();
  const drill = DrillResult.create({ ...schedule.drill, ...change });
  return { ...status, schedule: { ...schedule, drill } };
}

function measuresOf({ createdAt, readyAt, volumes }: StackCopy): Partial<DrillResult> {
  const startMs = msOfTimestamp(createdAt);
  const agesMs = volumes.flatMap(({ backup }) =>
    backup ? startMs - msOfTimestamp(backup.time) : [],
  );
  return {
    restoreMs: Math.round(Math.max(0, msOfTimestamp(readyAt) - startMs)),
    dataAgeMs: Math.round(Math.max(0, ...agesMs)),
  };
}

function finish(tx: WriteTx, job: Service, result: Partial<DrillResult>, nowMs: number): void {
  const failedTasks = result.error ? 1 : 0;
  const counts = { completedTasks: 1 - failedTasks, failedTasks };
  const jobStatus = finishedJobStatus(withResult(job, { ...result, stack: '' }), counts, nowMs);
  tx.update('service', { ...job, jobStatus });
}

export class Drills extends ReconcileLoop {
  readonly #deps: DrillDeps;
  #run: Run | undefined;

  constructor(deps: DrillDeps) {
    super({ ...deps, round: () => this.#round(), subscribe: wakeOn(deps.store, matters) });
    this.#deps = deps;
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.#run?.abort.abort(new ShoalError('cancelled', 'this manager no longer leads'));
    await this.#run?.ended;
  }

  async #round(): Promise<number> {
    const { store } = this.#deps;
    const run = this.#run;
    if (run?.outcome !== undefined) {
      await store.update((tx) => this.#record(tx, run));
      this.#run = undefined;
    } else if (run !== undefined && stillDue(store.view, run.job) === undefined) {
      run.abort.abort(new ShoalError('cancelled', 'its job has changed'));
    }
    if (this.#run === undefined) {
      const job = await store.update((tx) => this.#next(tx));
      if (job !== undefined) this.#begin(job);
    }
    return Number.POSITIVE_INFINITY;
  }

  #record(tx: WriteTx, run: Run): void {
    const [job, copy] = [stillDue(tx, run.job), stackCopies.get(tx, run.stack)];
    // All users of the stack see it.
    const reason = withoutStorageDetail(run.outcome?.error ?? '');
    const error = printable(shortened(reason, errorCharsMax - 2), errorCharsMax);
    const measures = error === '' && copy ? measuresOf(copy) : {};
    const output = run.outcome?.output?.map((line) => printable(line)) ?? [];
    if (job !== undefined) finish(tx, job, { ...measures, error, output }, this.#deps.clock.now());
  }

  /** The copy of an earlier drill goes first, also that of a former leader: the next needs its room. */
  #next(tx: WriteTx): Service | undefined {
    const earlier = stackCopies.all(tx).filter(({ drillJobId }) => drillJobId !== '');
    for (const copy of earlier) if (!isBeingRemoved(copy)) beginRemoval(tx, copy);
    const dueMs = ({ jobStatus }: Service): number => msOfTimestamp(jobStatus?.lastExecution);
    const [job] = tx.service
      .all()
      .filter(isDue)
      .sort((a, b) => dueMs(a) - dueMs(b));
    if (job === undefined || earlier.length > 0) return undefined;
    const attempts = (job.jobStatus?.schedule?.drill?.attempts ?? 0) + 1;
    // A node that is down may still have a volume of the last drill.
    const stack = `drill-${newId(this.#deps.random).slice(0, nameIdChars)}`;
    if (attempts <= drillAttemptsMax)
      return tx.update('service', { ...job, jobStatus: withResult(job, { attempts, stack }) });
    const error = `the leader changed during each of ${drillAttemptsMax} attempts`;
    finish(tx, job, { error, output: [] }, this.#deps.clock.now());
    return undefined;
  }

  #begin(job: Service): void {
    const { clock, log } = this.#deps;
    const abort = new AbortController();
    const late = `it was stopped after ${drillMsMax / 3_600_000} hours`;
    const timer = clock.schedule(drillMsMax, () =>
      abort.abort(new ShoalError('deadline_exceeded', late)),
    );
    const stack = job.jobStatus?.schedule?.drill?.stack ?? '';
    const run: Run = { job, stack, abort, timer, ended: Promise.resolve() };
    log.info('a drill begins', { job: job.spec?.annotations?.name, stack });
    run.ended = this.#carryOut(run).then((outcome) => {
      timer.cancel();
      run.outcome = outcome;
      this.wake();
    });
    this.#run = run;
  }

  async #carryOut({ job, stack, abort: { signal } }: Run): Promise<DrillOutcome> {
    const { annotations } = job.spec ?? {};
    const request = CopyStackRequest.create({
      ...{ stack, source: stackOf(annotations), drillJobId: job.id },
      // The timer ends it first, and says why.
      lifetimeMs: 2 * drillMsMax,
    });
    try {
      const copy = await this.#deps.copyStack(request, signal);
      const { view } = this.#deps.store;
      // The copy may be removed before its drill ends, so its source counts, too.
      const sources = view.service
        .all()
        .filter(({ spec }) => stackOf(spec?.annotations) === request.source)
        .map(({ spec }) => spec?.task?.container);
      const mask = (): Mask =>
        new StackMasks(this.#deps.store.view).of(stack, request.source, sources);
      const order = { stack, job: nameInCopy(copy, annotations?.name ?? ''), mask };
      return await this.#deps.drillRunner.run(order, signal);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return { error: explain(signal.aborted ? signal.reason : error) };
    }
  }
}
