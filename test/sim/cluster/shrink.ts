/** Finds a shorter run that breaks the same rule, by leaving out steps of the plan. */
import type { RunResult } from '../run.ts';

/** Each attempt is a whole run. */
const attemptsMax = 60;

function ruleOf({ violation = '' }: RunResult): string {
  return violation.split(': ')[0] ?? '';
}

/** Leaves out halves of the steps, then quarters, and at last single ones. */
export async function shrink(
  failed: RunResult,
  runOnly: (steps: readonly number[]) => Promise<RunResult>,
): Promise<RunResult> {
  let best = failed;
  let { steps = [] } = failed;
  let attempts = 0;
  for (let size = Math.ceil(steps.length / 2); size > 0; size = Math.floor(size / 2)) {
    for (let end = steps.length; end > 0 && attempts < attemptsMax; attempts++) {
      const result = await runOnly(steps.filter((_, at) => at < end - size || at >= end));
      if (ruleOf(result) === ruleOf(failed)) [best, steps] = [result, result.steps ?? []];
      end = Math.min(end - size, steps.length);
    }
  }
  return best;
}
