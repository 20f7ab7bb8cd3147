/** Finds the variables that the flags of a RUN step can use: arguments, and above them ENV. */
import type { Budget } from '#lib/budget/budget';
import type { ImageSource, PlannedStage, PlannedStep, Source } from '../dockerfile/plan.ts';
import type { BaseImage } from '../dockerfile/render.ts';
import { expand, type Variables } from '../dockerfile/variables.ts';

export interface EnvironmentInput {
  readonly images: ReadonlyMap<ImageSource, BaseImage>;
  readonly budget: Budget;
}

/** The names and values of `ENV A=1 B="2 3"` or `ENV A 1`, unexpanded. */
function assignmentsOf({ title }: PlannedStep): readonly (readonly [string, string])[] {
  const text = title.slice('ENV'.length).trim();
  const old = /^([^\s=]+)\s+(.*)/s.exec(text);
  const found = old ? [old] : text.matchAll(/([^\s=]+)=((?:[^\s"']+|"[^"]*"|'[^']*'|\S)*)\s*/gy);
  return [...found].map(([, name = '', value = '']) => [name, value]);
}

/** The stage and those that it is based on, the first one first, and the base of the first. */
function lineageOf(stage: PlannedStage): { stages: readonly PlannedStage[]; base: Source } {
  const stages = [stage];
  let { base } = stage;
  for (; base.kind === 'stage'; base = base.stage.base) stages.push(base.stage);
  return { stages: stages.reverse(), base };
}

/** Errors: those of the budget. */
export function variablesAt(
  wanted: PlannedStep,
  stage: PlannedStage,
  { images, budget }: EnvironmentInput,
): Variables {
  const { stages, base } = lineageOf(stage);
  const entries = (base.kind === 'image' ? images.get(base)?.env : undefined) ?? [];
  const env = new Map(
    entries.map((each) => [each.split('=', 1).join(), each.replace(/^[^=]*=?/, '')]),
  );
  const visibleAt = (step: PlannedStep): Variables => {
    budget.chargeSteps((step.variables.size + env.size) >> 2);
    return new Map([...step.variables, ...env]);
  };
  budget.chargeSteps(stages.reduce((sum, { steps }) => sum + 1 + steps.length, 0) >> 2);
  for (const step of stages.flatMap(({ steps }) => steps)) {
    if (step === wanted) break;
    if (step.keyword !== 'ENV') continue;
    const before = visibleAt(step);
    for (const [name, value] of assignmentsOf(step)) env.set(name, expand(value, before, budget));
  }
  return visibleAt(wanted);
}
