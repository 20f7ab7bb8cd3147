/** Connects the gate for findings with the user's terminal. */

import type { Finding } from '#model/base/finding';
import type { UserContext } from '#services/workflows/context/context';
import { type ConsentFlags, type GateContext, passGate } from '#services/workflows/deploy/gate';
import { confirms } from './ask.ts';
import type { TerminalContext } from './context.ts';

/** Undefined if the user cannot see or answer a question. A script that captures it would hang. */
export function askerOf(context: TerminalContext): GateContext['confirm'] {
  const { hasKeyboard, showsErrors } = context.console();
  return hasKeyboard && showsErrors ? (question) => confirms(context, question) : undefined;
}

/** Lets a workflow ask its questions at this terminal. */
export function withQuestions(context: TerminalContext): UserContext {
  return { ...context, confirm: askerOf(context) };
}

/** Prints the findings. Throws if one does harm, unless the user agrees or has given `--yes`. */
export function requireConsent(
  context: TerminalContext,
  flags: ConsentFlags,
  findings: readonly Finding[],
): Promise<void> {
  return passGate({ note: context.note, confirm: askerOf(context) }, flags, findings);
}
