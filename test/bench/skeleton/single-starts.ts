/**
 * Measures services with one replica in an idle cluster: the times until the task has a node, until
 * it runs, and until its container is gone. A round reports the medians of several services.
 */
import { pollSchedule } from '../../measure/poll-schedule.ts';
import { median } from '../../measure/summary.ts';
import { stubborn } from '../cluster/images.ts';
import { createService, wantedTasks } from '../cluster/swarm-api.ts';
import { pause, until } from '../until.ts';
import { type Measurement, stepMs } from './measurement.ts';
import { timeToRemove, timeToRun } from './replicas.ts';

const starts = 9;
/** These starts come first and do not count. They warm up caches and set the times of the polls. */
const warmUps = 3;
const removals = 3;
/** Lets the cluster finish the work that follows a start. */
export const idleMs = 200;
export const singleNames = Array.from({ length: warmUps + starts }, (_, at) => `one-${at}`);
/** States of tasks without a node. */
const unassigned = new Set(['new', 'allocated', 'pending']);

/** The times that one step of repeated operations takes. */
export class Step {
  readonly #what: string;
  readonly #samplesMs: number[] = [];

  constructor(what: string) {
    this.#what = what;
  }

  get medianMs(): number {
    return median(this.#samplesMs.slice(warmUps));
  }

  /** Polls until the step is done, and records the time since `began`. */
  async await(began: number, isDone: () => Promise<boolean>): Promise<void> {
    // The first operation may be far slower than the others, so it sets no times.
    const { firstMs, periodMs } = pollSchedule(this.#samplesMs.length < 2 ? [] : this.#samplesMs);
    const leftMs = began + firstMs - performance.now();
    if (leftMs >= 1) await pause(leftMs);
    const waiting = { what: this.#what, deadlineMs: stepMs, periodMs };
    await until(waiting, async () => (await isDone()) || undefined);
    this.#samplesMs.push(performance.now() - began);
  }
}

export const singleStarts: Measurement = {
  name: 'assignment, 1 replica',
  async run(setting) {
    const { client } = setting;
    const assigned = new Step('the task is assigned');
    const running = new Step('the task runs');
    const services = singleNames.map((name) => ({ name, replicas: 1 }));
    for (const init of services) {
      const state = async (): Promise<string> =>
        (await wantedTasks(client, init.name))[0]?.Status.State ?? 'new';
      const began = performance.now();
      await createService(client, init);
      await assigned.await(began, async () => !unassigned.has(await state()));
      await running.await(began, async () => (await state()) === 'running');
      await pause(idleMs);
    }
    const removed: number[] = [];
    for (const init of services.slice(-removals)) removed.push(await timeToRemove(setting, init));
    const ignoring = { name: 'stubborn', replicas: 1, command: stubborn };
    await timeToRun(setting, ignoring);
    return {
      assigned: assigned.medianMs,
      run1: running.medianMs / 1000,
      remove1: median(removed),
      remove1Stubborn: await timeToRemove(setting, ignoring),
    };
  },
};
