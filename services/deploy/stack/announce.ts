/** Tells each step of a deployment: as text, or as a line of JSON in a dry run. */

import { changeText, type FieldChangeJson } from '#services/service-spec/changes';
import type { DeployContext } from '../context.ts';

const verbs = { create: 'Creating', update: 'Updating', remove: 'Removing', build: 'Building' };

export interface Change extends FieldChangeJson {
  /** The line for people, if it says more than the fields. */
  readonly Text?: string;
}

export interface Step {
  readonly Action: keyof typeof verbs;
  readonly Kind: 'service' | 'network' | 'secret' | 'config' | 'volume' | 'image';
  readonly Name: string;
  readonly Changes?: readonly Change[];
}

interface Announcer extends DeployContext {
  readonly onStep?: (step: Step) => void;
}

/** `subject` names the object in the text. */
export function announce(
  context: Announcer,
  step: Step,
  subject = `${step.Kind} ${step.Name}`,
): void {
  const Changes = (step.Changes ?? []).map((one) => ({ Text: changeText(one), ...one }));
  if (context.onStep !== undefined) context.onStep({ ...step, Changes });
  else {
    const details = Changes.map(({ Text }) => `  ${Text}\n`).join('');
    context.print(`${verbs[step.Action]} ${subject}\n${details}`);
  }
}

/** Standard output then has only the steps; other text goes to standard error. */
export function announcingJson(context: DeployContext): Announcer {
  const onStep = (step: Step): void => context.print(`${JSON.stringify(step)}\n`);
  return { ...context, print: context.note, onStep };
}
