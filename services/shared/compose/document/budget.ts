/**
 * The one budget of a Compose project. Files, aliases, variables, `extends` and port ranges all
 * draw on it, because each of them can make a small file huge.
 */
import { Budget, BudgetError } from '#lib/budget';
import { errorAt, isList, isMap, type Node } from './node.ts';

/** Limit of nested values, and of variables in the defaults of variables. */
export const depthMax = 100;

/** A step is a line or a value. The largest published stack file has about 3,000 values. */
export function projectBudget(): Budget {
  return new Budget({
    subject: 'the files of one stack',
    stepsMax: 300_000,
    bytesMax: 16 * 1024 * 1024,
    advice: 'repeat less with aliases, variables and extends, or split the stack',
  });
}

/** Runs `work`, and adds the place of the node to the error of a budget that is used up. */
export function charging<T>(node: Node, work: (budget: Budget) => T): T {
  try {
    return work(node.source.budget);
  } catch (error) {
    throw error instanceof BudgetError ? errorAt(node, `is too much: ${error.message}`) : error;
  }
}

export function chargeAt(node: Node, steps: number, bytes: number): void {
  charging(node, (budget) => {
    budget.chargeSteps(steps);
    budget.chargeBytes(bytes);
  });
}

/** Charges for a text before it is parsed: each match of `separator` may start a value. */
export function chargeText(text: string, separator: RegExp, budget: Budget): void {
  budget.chargeBytes(text.length);
  for (const _ of text.matchAll(separator)) budget.chargeSteps(1);
}

export const lineBreak = /\r\n?|\n/g;

/** Charges for one more use of a node and all that it contains. */
export function chargeCopy({ value }: Node, budget: Budget): void {
  budget.chargeSteps(1);
  if (typeof value === 'string') budget.chargeBytes(value.length);
  else if (isList(value)) for (const item of value) chargeCopy(item, budget);
  else if (isMap(value)) {
    for (const [key, item] of value) {
      budget.chargeBytes(key.length);
      chargeCopy(item, budget);
    }
  }
}
