/**
 * buildah's cache compares `ENV VERSION=$VERSION` before it expands the argument, and would reuse
 * the step with the old value. So such a step gets a suffix that depends on the values: a variable
 * that is not set and expands to nothing.
 */
import { createHash, type Hash } from 'node:crypto';
import type { Budget } from '#lib/budget/budget';
import { hasHereDocument } from './parse.ts';
import type { PlannedStage, PlannedStep } from './plan.ts';
import { atLine } from './split.ts';
import { referenceSteps } from './variables.ts';

/** RUN is missing because buildah compares its arguments. */
const expanding = /^(ADD|COPY|ENV|EXPOSE|LABEL|STOPSIGNAL|USER|VOLUME|WORKDIR)$/;
const keyLength = 12;

/** Returns the suffix of each step of a stage that needs one. */
export function argumentKeys(
  steps: readonly PlannedStep[],
  budget: Budget,
): ReadonlyMap<PlannedStep, string> {
  const keys = new Map<PlannedStep, string>();
  const names = new Set<string>();
  // Covers the ARG instructions of the stage so far, and the values that they gave.
  const declarations = createHash('sha256');
  const add = (hash: Hash, name: string, { variables }: PlannedStep): void => {
    const value = variables.get(name);
    budget.chargeSteps(referenceSteps);
    budget.chargeBytes(value?.length ?? 0);
    hash.update(JSON.stringify([name, value]));
  };
  for (const step of steps) {
    atLine(step, () => {
      if (step.keyword === 'ARG') declarations.update(JSON.stringify(step.title));
      for (const [name] of step.declared) {
        names.add(name);
        add(declarations, name, step);
      }
      if (!expanding.test(step.keyword) || hasHereDocument(step)) return;
      const used = [...new Set(step.source.match(/(?<=\$\{?)\w+/g))];
      if (!used.some((name) => names.has(name) || step.variables.has(name))) return;
      const hash = declarations.copy();
      for (const name of used) add(hash, name, step);
      keys.set(step, `\${_${hash.digest('hex').slice(0, keyLength)}}`);
    });
  }
  return keys;
}

/** `text` is the instruction of `step`. */
export function withArgumentKey(text: string, step: PlannedStep, stage: PlannedStage): string {
  const key = stage.argumentKeys.get(step);
  if (key === undefined) return text;
  const isList = step.words[0]?.startsWith('[') === true && /"\s*\]$/.test(step.title);
  const at = isList ? text.lastIndexOf('"') : text.trimEnd().length;
  return text.slice(0, at) + key + text.slice(at);
}
