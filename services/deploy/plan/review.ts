/** Shows the findings of a plan, and decides whether the deployment goes on. */

import { printable } from '#lib/text/printable';
import { visible } from '#lib/text/visible';
import type { DeployContext } from '../context.ts';
import type { Finding } from './types.ts';

export interface ReviewFlags {
  readonly dryRun?: boolean;
  /** Refuses a plan with findings. */
  readonly strict?: boolean;
  /** The `warnings` of an earlier `StrictRefusal`, which `strict` lets pass. */
  readonly accepted?: readonly string[];
  /** Goes on without asking. */
  readonly yes?: boolean;
}

export class StrictRefusal extends Error {
  readonly warnings: readonly string[];

  constructor(warnings: readonly string[]) {
    super('nothing was changed: --strict refuses a plan with warnings');
    this.warnings = warnings;
  }
}

/** Throws the findings that no answer overrules. */
export function refuseHarm(context: DeployContext, findings: readonly Finding[]): void {
  const refusals = findings.filter(({ Refuses }) => Refuses);
  if (refusals.length === 0) return;
  context.note('Nothing was changed.\n');
  const errors = refusals.map(({ Text, Remedy }) => new Error(visible(`${Text}. ${Remedy}`)));
  throw new AggregateError(errors, 'the plan is refused');
}

/** A plan is made again after a build or a wait. The user sees each finding once. */
export class Review {
  readonly #context: DeployContext;
  readonly #flags: ReviewFlags;
  readonly #shown = new Set<string>();

  constructor(context: DeployContext, flags: ReviewFlags) {
    this.#context = context;
    this.#flags = flags;
  }

  /** Throws if the deployment must not go on. */
  async accept(findings: readonly Finding[]): Promise<void> {
    const { note, confirm, onFinding } = this.#context;
    const { strict, yes, dryRun, accepted = [] } = this.#flags;
    const fresh = findings.filter(({ Text }) => !this.#shown.has(Text));
    if (fresh.length === 0) return;
    for (const finding of fresh) {
      this.#shown.add(finding.Text);
      onFinding?.(finding);
      note(`warning: ${visible(finding.Text)}.\n`);
      if (finding.Remedy !== '') note(`  ${visible(finding.Remedy)}.\n`);
    }
    const open = fresh
      .map(({ Text }) => printable(Text))
      .filter((text) => !accepted.includes(text));
    if (strict === true && open.length > 0) throw new StrictRefusal(open);
    if (yes === true || dryRun === true || confirm === undefined || (await confirm())) return;
    throw new Error('nothing was changed');
  }
}
