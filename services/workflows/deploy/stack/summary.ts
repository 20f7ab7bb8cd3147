/** Ends the output of a deployment with its version and time, and on a terminal with warnings. */

import { durationText } from '#lib/text/units';
import { warningText } from '#lib/text/warning';
import type { DeployContext } from '../context.ts';
import type { GateFlags } from '../gate.ts';
import type { WaitFlags } from '../wait/wait.ts';

/** `work` returns the sentence that says what it has done. */
export async function withSummary(
  context: DeployContext,
  { detach, quiet, dryRun }: WaitFlags & GateFlags,
  work: (context: DeployContext) => Promise<string>,
): Promise<void> {
  if (detach === true || quiet === true || dryRun === true) return void (await work(context));
  const startMs = context.nowMs();
  const withheld = new Set<string>();
  const onWarning = (text: string): void => {
    // Scripts may look for the line without a prefix.
    if (context.live === undefined) context.note(text);
    else withheld.add(text.trimEnd());
  };
  const result = await work({ ...context, onWarning }).finally(() => {
    for (const text of withheld) context.note(warningText(text));
  });
  const seconds = Math.round((context.nowMs() - startMs) / 1000);
  context.note(`${result} (${durationText(seconds * 1e9)}).\n`);
}
