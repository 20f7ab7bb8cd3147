/** Collects the warnings of a deployment, and ends its output with them, the version and the time. */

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
  const [warnings, withheld] = [new Set<string>(), new Set<string>()];
  const show = (texts: ReadonlySet<string>): void => {
    for (const text of texts) context.note(warningText(text));
  };
  const result = await work({
    ...context,
    onFinding: (finding) => {
      warnings.add(finding.Text);
      context.onFinding?.(finding);
    },
    onWarning: (text) => {
      warnings.add(text.trimEnd());
      // Scripts may look for the line without a prefix.
      if (context.live === undefined) context.note(text);
      else withheld.add(text.trimEnd());
    },
  }).catch((error: unknown) => {
    show(withheld);
    throw error;
  });
  show(warnings);
  const seconds = Math.round((context.nowMs() - startMs) / 1000);
  context.note(`${result} (${durationText(seconds * 1e9)}).\n`);
}
