/** Cache keys for `RUN --mount=type=bind`: buildah would reuse such a step after its files changed. */
import { createHash } from 'node:crypto';
import type { Plan, PlannedStep } from '../dockerfile/plan.ts';
import type { BuildContext } from './context.ts';

const keyLength = 16;

function optionOf(flag: string, name: RegExp): string | undefined {
  const pairs = flag
    .replace('--mount=', '')
    .split(',')
    .map((option) => option.split('='));
  return pairs.find(([key = '']) => name.test(key))?.[1];
}

/** `unique` stands for files that cannot be compared, such as those of another stage. */
export async function mountKeys(
  plan: Plan,
  context: Pick<BuildContext, 'digest'>,
  unique: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<PlannedStep, string>> {
  const keys = new Map<PlannedStep, string>();
  for (const step of plan.stages.flatMap(({ steps }) => steps)) {
    for (const flag of step.flags.filter((each) => each.startsWith('--mount='))) {
      const from = step.sources.get(flag);
      // The id of an image is in the text of the step.
      if ((optionOf(flag, /^type$/) ?? 'bind') !== 'bind' || from?.kind === 'image') continue;
      const path = optionOf(flag, /^(source|src)$/) ?? '.';
      const digest = from === undefined ? await context.digest(path, signal) : undefined;
      const hash = createHash('sha256').update(`${keys.get(step) ?? ''}${digest ?? unique}`);
      keys.set(step, hash.digest('hex').slice(0, keyLength));
    }
  }
  return keys;
}
