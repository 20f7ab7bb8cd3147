/** Tells each step of a deployment. */

import { changeText } from '#services/shared/service-spec/changes';
import type { DeployContext, Step } from '../context.ts';

const verbs = { create: 'Creating', update: 'Updating', remove: 'Removing', build: 'Building' };

/** `head` is the first line of the text. */
export function announce(
  context: DeployContext,
  step: Step,
  head = `${verbs[step.Action]} ${step.Kind} ${step.Name}`,
): void {
  const Changes = (step.Changes ?? []).map((one) => ({ Text: changeText(one), ...one }));
  const details = Changes.map(({ Text }) => `  ${Text}\n`).join('');
  const text = `${head}\n${details}`;
  if (context.onStep === undefined) context.print(text);
  else context.onStep({ ...step, Changes }, text);
}

/** A context that tells the user nothing. */
export function silenced({ client, nowMs, sleep, onInterrupt }: DeployContext): DeployContext {
  return { client, nowMs, sleep, onInterrupt, print: () => {}, note: () => {} };
}
