/** Shows findings, and lets a change go on only if the user has agreed to the harm that it does. */

import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { type Finding, isHarmful } from '#proto/model/findings/finding';

export interface GateContext {
  note(text: string): void;
  /** Asks whether to go on. Absent if there is no user to ask. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

export interface ConsentFlags {
  /** Agrees to all harm. */
  readonly yes?: boolean | undefined;
}

export function findingText({ Text, Remedy }: Finding): string {
  return warningText(`${Text}.`, Remedy && `${Remedy}.`);
}

/** Throws the findings that no answer overrules. */
export function refuseHarm(context: GateContext, findings: readonly Finding[]): void {
  const refusals = findings.filter(({ Refuses }) => Refuses);
  if (refusals.length === 0) return;
  context.note('Nothing was changed.\n');
  const errors = refusals.map(({ Text, Remedy }) => new Error(visible(`${Text}. ${Remedy}`)));
  throw new AggregateError(errors, 'the plan is refused');
}

/** Throws unless the change may go on. Call it before the first change. */
export async function passGate(
  context: GateContext,
  { yes }: ConsentFlags,
  findings: readonly Finding[],
): Promise<void> {
  refuseHarm(context, findings);
  for (const finding of findings) context.note(findingText(finding));
  if (yes === true || !findings.some(isHarmful)) return;
  if (context.confirm === undefined) {
    throw new Error('nothing was changed: to go on despite the warnings above, add --yes');
  }
  if (!(await context.confirm('The plan has warnings.'))) throw new Error('nothing was changed');
}
