/** Numbers the instructions of a build, and announces each one once and in order. */
import { must } from '#lib/assert';
import type { BuildEvent, Step } from '../types.ts';
import type { PlannedStage, PlannedStep } from './plan.ts';

export class Progress {
  /** By the number of the step, minus one. */
  readonly #events: (readonly BuildEvent[])[] = [];
  readonly #numbers = new Map<PlannedStep, number>();
  #announced = 0;

  constructor(stages: readonly PlannedStage[]) {
    const count = stages.reduce((sum, { steps }) => sum + 1 + steps.length, 0);
    for (const { name, from, steps, base } of stages) {
      for (const each of [from, ...steps]) {
        const number = this.#events.length + 1;
        const step: Step = { title: each.title, line: each.line, stage: name, number, count };
        const events: BuildEvent[] = [{ kind: 'step', step }];
        if (each === from && base.kind === 'image') {
          events.push({ kind: 'result', id: base.id, isCached: false });
        }
        this.#events.push(events);
        this.#numbers.set(each, number);
      }
    }
  }

  /** Announces the step, after those before it that needed no work from buildah. */
  upTo(step: PlannedStep): readonly BuildEvent[] {
    const start = this.#announced;
    this.#announced = Math.max(start, this.#numberOf(step));
    return this.#events.slice(start, this.#announced).flat();
  }

  /** Announces a step that has failed before the steps ahead of it have run. */
  only(step: PlannedStep): readonly BuildEvent[] {
    this.#announced = Math.max(this.#announced, this.#numberOf(step) - 1);
    return this.upTo(step);
  }

  #numberOf(step: PlannedStep): number {
    return must(this.#numbers.get(step), 'every step of the plan has a number');
  }
}
