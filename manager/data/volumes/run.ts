/** Carries out one operation: asks `nextStep`, does that, and remembers the result. */
import { pause, type Timer } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { abortable, Wakeup, withEither } from '#lib/signal';
import { shortened } from '#lib/text/printable';
import { visibleLines } from '#lib/text/visible';
import { expectShoalError } from '#manager/state/loop/leader-loop';
import { timestampOfMs } from '#model/base/time';
import { isOpen, putOperation, verbOf, volumeOperations } from '#model/volumes/operations';
import { type VolumeOperation, VolumeOperationPhase } from '#proto/gen/swarm';
import { OperationCalls } from './calls.ts';
import { mayRelease } from './chores/plan.ts';
import * as limits from './limits.ts';
import {
  type Call,
  keyOf,
  type Memory,
  nextStep,
  retryOf,
  type Transition,
  type Wait,
} from './next-step.ts';
import { isReady } from './nodes.ts';
import { interruptionOf, participantsOf } from './obstacles.ts';
import type { PassProgress } from './transfer.ts';
import { applyTransition, reread } from './transitions.ts';
import type { Turns } from './turns.ts';
import type { OperationDeps } from './types.ts';
import { activityText, limitText } from './wording.ts';

const { COMMITTED, ABORTING } = VolumeOperationPhase;

export interface RunDeps extends OperationDeps {
  readonly turns: Turns;
  /** Aborts when the leader stops. */
  readonly signal: AbortSignal;
}

export interface Progress extends PassProgress {
  readonly message: string;
}

export const noProgress: Progress = { message: '', doneBytes: 0, totalBytes: 0 };

/** How long a call may go without more bytes. The other calls have deadlines. */
const stallLimitsMs: Partial<Record<Call['name'], number>> = {
  pass: limits.stallMsMax,
  'last-pass': limits.stallMsMax,
  finish: limits.stallMsMax,
  prepare: limits.captureStallMsMax,
  live: limits.captureStallMsMax,
  // These two may first wait for a prune.
  download: limits.captureStallMsMax,
  upload: limits.captureStallMsMax,
};

export class OperationRun {
  progress: Progress = { ...noProgress, message: 'starting' };
  readonly #id: string;
  readonly #deps: RunDeps;
  readonly #calls: OperationCalls;
  readonly #wakeup = new Wakeup();
  readonly #done = new Set<string>();
  #passesMs: number[] = [];
  #isPassStale = false;
  #failure: string | undefined;
  #phase: { readonly value: VolumeOperationPhase; readonly sinceMs: number } | undefined;
  #failures = 0;
  #lastError = '';
  #waiting: { readonly topic: string; readonly sinceMs: number } | undefined;
  /** Ends the call that is under way. */
  #abort: AbortController | undefined;
  /** Whether a node may have something of the operation. */
  #hasBegun = false;

  constructor(id: string, deps: RunDeps) {
    this.#id = id;
    this.#deps = deps;
    this.#calls = new OperationCalls(deps);
  }

  /** Call this after each commit that concerns the operation or its nodes. */
  notice(): void {
    this.#wakeup.signal();
    if (this.#abort === undefined) return;
    const { view } = this.#deps.store;
    const operation = volumeOperations.get(view, this.#id);
    const isObsolete =
      operation === undefined ||
      operation.phase !== this.#phase?.value ||
      (!isSettled(operation) && interruptionOf(view, operation) !== undefined);
    if (isObsolete) this.#abort.abort(new ShoalError('cancelled', 'the operation has changed'));
  }

  /** Resolves when the operation has ended and its nodes were told, or when the leader stops. */
  async run(isResumed: boolean): Promise<void> {
    const { store, signal, turns } = this.#deps;
    this.#hasBegun = isResumed;
    if (isResumed) await this.#countResumption();
    let operation = volumeOperations.get(store.view, this.#id);
    while (!signal.aborted && operation !== undefined && isOpen(operation)) {
      if (isSettled(operation)) turns.leave(this.#id);
      await this.#step(operation);
      operation = volumeOperations.get(store.view, this.#id);
    }
    turns.leave(this.#id);
    if (!signal.aborted && operation !== undefined) await this.#cleanUp(operation);
  }

  async #countResumption(): Promise<void> {
    await this.#deps.store
      .update((tx) => {
        const operation = volumeOperations.get(tx, this.#id);
        if (operation === undefined || !isOpen(operation)) return;
        putOperation(tx, { ...operation, attempts: operation.attempts + 1 });
      })
      .catch(expectShoalError);
  }

  #memory({ phase }: VolumeOperation): Memory {
    const nowMs = this.#deps.clock.monotonic();
    if (this.#phase?.value !== phase) {
      this.#phase = { value: phase, sinceMs: nowMs };
      this.#failures = 0;
    }
    return {
      done: this.#done,
      passesMs: this.#passesMs,
      isPassStale: this.#isPassStale,
      hasTurn: this.#deps.turns.has(this.#id),
      phaseMs: nowMs - this.#phase.sinceMs,
      failures: this.#failures,
      lastError: this.#lastError,
      failure: this.#failure,
    };
  }

  async #step(operation: VolumeOperation): Promise<void> {
    const step = nextStep(this.#deps.store.view, operation, this.#memory(operation));
    if (step.kind === 'none') return;
    if (step.kind === 'wait') return this.#wait(step, limits.recheckPeriodMs);
    if (step.kind === 'queue') return this.#queue(operation);
    this.#waiting = undefined;
    return step.kind === 'call' ? this.#call(operation, step.call) : this.#write(operation, step);
  }

  async #queue(operation: VolumeOperation): Promise<void> {
    const { turns } = this.#deps;
    turns.ask(operation, () => this.#wakeup.signal());
    if (turns.has(this.#id)) return;
    const limitMs = limits.queueWaitMsMax;
    const awaited = 'other operations on the same nodes';
    await this.#wait({ kind: 'wait', topic: 'turn', awaited, limitMs }, limitMs);
  }

  async #wait({ topic, awaited, limitMs }: Wait, periodMs: number): Promise<void> {
    const { clock, signal } = this.#deps;
    if (this.#waiting?.topic !== topic) this.#waiting = { topic, sinceMs: clock.monotonic() };
    const leftMs = this.#waiting.sinceMs + limitMs - clock.monotonic();
    if (leftMs <= 0) {
      this.#failure = `it waited ${limitText(limitMs)} for ${awaited}`;
      return;
    }
    this.progress = { ...noProgress, message: `waiting for ${awaited}` };
    this.#isPassStale = true;
    const timer = clock.schedule(Math.min(leftMs, periodMs), () => this.#wakeup.signal());
    await this.#wakeup.wait(signal);
    timer.cancel();
  }

  async #write(seen: VolumeOperation, transition: Transition): Promise<void> {
    const { store, clock, signal } = this.#deps;
    const { notes, capturedAtMs } = this.#calls;
    if (transition.kind === 'stop') this.#done.add('stop');
    const learned = {
      ...(notes.size > 0 && { notes: [...notes] }),
      ...(transition.kind === 'begin-upload' && { capturedAt: timestampOfMs(capturedAtMs) }),
    };
    const error = await store
      .update((tx) =>
        applyTransition(tx, { ...reread(tx, seen), ...learned }, transition, clock.now()),
      )
      .then(() => undefined, expectShoalError);
    if (error === undefined) return;
    const mayFail = !isSettled(seen) && this.#failure === undefined;
    if (error.code === 'failed_precondition' && mayFail) this.#failure = error.message;
    else await pause(clock, limits.urgentRetryDelayMs, signal);
  }

  async #call(operation: VolumeOperation, call: Call): Promise<void> {
    const { clock, signal, log } = this.#deps;
    const activity = activityText(call, operation, this.#passesMs.length);
    const startMs = clock.monotonic();
    this.#hasBegun = true;
    const error = await this.#watched(operation, call, activity).then(
      () => undefined,
      expectShoalError,
    );
    const tookMs = clock.monotonic() - startMs;
    const fields = { operation: this.#id, step: keyOf(call), tookMs: Math.round(tookMs) };
    log.debug('volume operation step', { ...fields, reason: error?.message ?? '' });
    if (error === undefined) {
      this.#done.add(keyOf(call));
      // A volume that has just been adopted has no fence yet.
      if (call.name === 'adopt') this.#done.delete('fence');
      if (call.name !== 'pass' && call.name !== 'prepare') return;
      this.#passesMs.push(tookMs);
      this.#isPassStale = false;
      return;
    }
    const current = volumeOperations.get(this.#deps.store.view, this.#id);
    if (signal.aborted || current?.phase !== operation.phase) return;
    this.#lastError = visibleLines(shortened(error.message, limits.errorCharsMax));
    const failure = { call, code: error.code, tookMs, failures: ++this.#failures };
    const retry = retryOf(operation.phase, failure);
    if (retry === undefined) {
      this.#failure = `${activity}: ${this.#lastError}`;
      return;
    }
    if (retry.startsOver) {
      this.#done.clear();
      this.#passesMs = [];
    }
    this.progress = { ...noProgress, message: `${activity} again, after: ${this.#lastError}` };
    await pause(clock, retry.delayMs, signal);
  }

  /** Makes the call. Ends it if it stalls, takes too long, or is no longer wanted. */
  async #watched(operation: VolumeOperation, call: Call, activity: string): Promise<void> {
    const { clock, signal } = this.#deps;
    const abort = new AbortController();
    const limit = (limitMs: number | undefined, what: string): Timer | undefined =>
      limitMs === undefined
        ? undefined
        : clock.schedule(limitMs, () =>
            abort.abort(new ShoalError('deadline_exceeded', `${what} ${limitText(limitMs)}`)),
          );
    const watchStall = (): Timer | undefined =>
      limit(stallLimitsMs[call.name], 'no data moved for');
    let stall = watchStall();
    const deadline = limit(this.#limitMs(operation), 'the tasks may not be stopped for more than');
    const onProgress = (doneBytes: number, totalBytes: number, note = ''): void => {
      if (this.#abort !== abort) return;
      if (doneBytes !== this.progress.doneBytes) {
        stall?.cancel();
        stall = watchStall();
      }
      this.progress = { message: note ? `${activity}: ${note}` : activity, doneBytes, totalBytes };
    };
    this.#abort = abort;
    this.progress = { ...noProgress, message: activity };
    try {
      await withEither([signal, abort.signal], (either) =>
        abortable(this.#calls.make(call, { operation, signal: either, onProgress }), either),
      );
    } finally {
      this.#abort = undefined;
      stall?.cancel();
      deadline?.cancel();
    }
  }

  /** Bounds each call while the tasks are stopped. */
  #limitMs({ phase }: VolumeOperation): number | undefined {
    if (phase !== VolumeOperationPhase.STOPPING) return undefined;
    const beforeMs = this.#passesMs.at(-1) ?? 0;
    return Math.max(limits.lastPassMsMin, beforeMs * limits.lastPassRatio);
  }

  /** Frees the nodes at once. Chores do the same for a node that does not answer now. */
  async #cleanUp(operation: VolumeOperation): Promise<void> {
    const { store, signal, log } = this.#deps;
    const { error, fromHostname: from, toHostname: to } = operation;
    const volumes = operation.volumes.map(({ name }) => name).join(',');
    const fields = { operation: this.#id, kind: verbOf(operation), volumes, from, to };
    if (error === '') log.info('volume operation succeeded', fields);
    else log.warn('volume operation failed', { ...fields, reason: error });
    // A published operation is over on the target, and ends on the source with its copy.
    if (!this.#hasBegun || this.#done.has('publish')) return;
    const nodes = [...participantsOf(operation).keys()]
      .map((id) => store.view.node.get(id))
      .filter(isReady)
      .filter((node) => mayRelease(store.view, node, this.#id));
    await Promise.all(
      nodes.map(({ id }) => this.#calls.release(operation, id, signal).catch(expectShoalError)),
    );
  }
}

/** Whether the outcome is decided, and only has to reach the nodes. */
function isSettled({ phase }: VolumeOperation): boolean {
  return phase === COMMITTED || phase === ABORTING;
}
