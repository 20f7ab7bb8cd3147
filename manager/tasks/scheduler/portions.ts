/**
 * Divides the pending tasks among rounds, so that no round blocks the leader. Usually one round
 * takes them all. Tasks with many volumes or with templates in their names cost a thousand times
 * as much to plan as others.
 */

import { stepsOfNames, templateContextOf } from '#model/templates/expand';
import { nodeBoundSources } from '#model/volumes/node-bound';
import type { Task, TaskSpec } from '#proto/gen/swarm';

/** In steps of a template. A plain task counts as one; a round takes about 30 ms. */
export const roundStepsMax = 30_000;
const volumeSteps = 20;

export class Portions {
  /** The ids of the tasks that were pending when this pass began, the next one last. */
  #left: string[] = [];
  /** The tasks of a revision share their spec, and cost about the same. */
  readonly #costs = new WeakMap<TaskSpec, number>();

  get isAmidPass(): boolean {
    return this.#left.length > 0;
  }

  /** Returns the tasks for one round. Starts a pass over all pending ones if none is under way. */
  take(pending: ReadonlyMap<string, Task>): Task[] {
    if (!this.isAmidPass) this.#left = [...pending.keys()].reverse();
    const tasks: Task[] = [];
    for (let steps = 0; steps < roundStepsMax && this.isAmidPass;) {
      const task = pending.get(this.#left.pop() ?? '');
      if (task === undefined) continue;
      tasks.push(task);
      steps += this.#costOf(task);
    }
    return tasks;
  }

  #costOf(task: Task): number {
    const { spec } = task;
    const known = spec === undefined ? 1 : this.#costs.get(spec);
    if (known !== undefined) return known;
    const sources = nodeBoundSources(spec);
    const ofNames = stepsOfNames(sources, templateContextOf(task, undefined));
    const cost = 1 + sources.length * volumeSteps + ofNames;
    if (spec !== undefined) this.#costs.set(spec, cost);
    return cost;
  }
}
