/**
 * Checks the mounts in the ONBUILD instructions of a base. buildah reads these from the base itself,
 * so they cannot be rewritten: a mount is refused unless it is safe as written.
 */
import { posix } from 'node:path';
import { printable } from '#lib/text/printable';
import type { BuildContext } from '../context/context.ts';
import type { Plan, Source } from '../dockerfile/plan.ts';
import type { RenderInput } from '../dockerfile/render.ts';
import { firstInstruction, mountPrefix, parseMount, refusal, splitRun } from './run-flags.ts';

interface TriggerInput extends Pick<RenderInput, 'images'> {
  readonly context: Pick<BuildContext, 'resolve'>;
}

/** Only these options: most others make a bind mount writable. */
const bindOptions = ['type', 'source', 'target', 'ro'];

/** The instructions that buildah runs before the steps of a stage with this base. */
function triggerLines(
  base: Source,
  escapeCharacter: string,
  input: TriggerInput,
): readonly string[] {
  if (base.kind === 'image') return input.images.get(base)?.triggers ?? [];
  const steps = base.kind === 'stage' ? base.stage.steps : [];
  return steps
    .filter(({ keyword }) => keyword === 'ONBUILD')
    .map(({ source }) => firstInstruction(source, escapeCharacter).line.replace(/^\s*\S+\s*/, ''));
}

/** Says what is wrong with a flag; undefined if it is safe. */
async function problemOf(flag: string, { context }: TriggerInput): Promise<string | undefined> {
  if (!/^[\w./=,:@+-]*$/.test(flag)) return 'write it without variables and quotes';
  if (!flag.startsWith(mountPrefix)) return undefined;
  const options = parseMount(flag);
  // Without a type, buildah takes that of the mount before it.
  if (flag.match(/[=,]type=/g)?.length !== 1) return 'give it one type';
  if (options.has('from')) return 'it cannot mount a stage or image';
  if (options.get('type') === 'cache') {
    return /^\w[\w.-]*$/.test(options.get('id') ?? '')
      ? undefined
      : 'give it an id without slashes';
  }
  if (options.get('type') !== 'bind') return undefined;
  if (![...options.keys()].every((name) => bindOptions.includes(name))) {
    return `it can only have the options ${bindOptions.join(', ')}`;
  }
  const path = posix.resolve('/', options.get('source') ?? '/');
  const isPlain = (await context.resolve(path)) === path;
  return isPlain ? undefined : 'its source is not in the build context, or leads through a link';
}

/** Errors: invalid_argument. */
export async function checkTriggers(
  base: Source,
  plan: Pick<Plan, 'escape' | 'budget'>,
  input: TriggerInput,
): Promise<void> {
  const lines = triggerLines(base, plan.escape, input);
  plan.budget.chargeSteps(lines.length);
  for (const [index, line] of lines.entries()) {
    plan.budget.chargeBytes(line.length);
    const what = `the base has the instruction ONBUILD ${printable(line)}`;
    // buildah joins all triggers into one file, in which any line could begin an instruction.
    const continues = index + 1 < lines.length && line.trimEnd().endsWith('\\');
    if (continues || /[\r\n]/.test(line)) throw refusal(`${what}, which has more than one line`);
    for (const flag of splitRun(line)?.flags ?? []) {
      const problem = await problemOf(flag, input);
      if (problem !== undefined) throw refusal(`${what}, whose flag is refused: ${problem}`);
    }
  }
}
