/** Connects the gate for findings with the user's terminal. */
import type { Finding } from '#proto/model/findings/finding';
import { type ConsentFlags, type GateContext, passGate } from '#services/deploy/gate';
import { confirms } from './ask.ts';
import type { TerminalContext } from './context.ts';

/** Undefined if the user cannot see or answer a question. A script that captures it would hang. */
export function askerOf(context: TerminalContext): GateContext['confirm'] {
  const { hasKeyboard, showsErrors } = context.console();
  return hasKeyboard && showsErrors ? (question) => confirms(context, question) : undefined;
}

/** Prints the findings. Throws if one does harm, unless the user agrees or has given `--yes`. */
export function requireConsent(
  context: TerminalContext,
  flags: ConsentFlags,
  findings: readonly Finding[],
): Promise<void> {
  return passGate({ note: context.note, confirm: askerOf(context) }, flags, findings);
}
