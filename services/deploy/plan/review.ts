/** Shows the findings of a plan, and decides whether the deployment goes on. */

import { addCount } from '#lib/collections';
import { sha256Hex } from '#lib/sha256';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { lastingPrefix } from '#proto/model/revision/deployment';
import type { DeployContext } from '../context.ts';
import type { Finding } from './types.ts';

export interface ReviewFlags {
  readonly dryRun?: boolean;
  /** Refuses a plan with findings. */
  readonly strict?: boolean;
  /** The keys of the warnings of an earlier `StrictRefusal`, which `strict` lets pass. */
  readonly accepted?: readonly string[];
  /** Goes on without asking. */
  readonly yes?: boolean;
}

export interface PlanWarning {
  readonly key: string;
  readonly text: string;
}

export class StrictRefusal extends Error {
  readonly warnings: readonly PlanWarning[];

  constructor(warnings: readonly PlanWarning[]) {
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

/** These are about files of the repository, and stay true after the deployment. */
const lastingKinds: readonly Finding['Kind'][] = ['lfs-pointer', 'submodule-empty', 'ciphertext'];
const keyChars = 16;

/** A key says what a user accepts, in whatever words. A second finding about an object gets another one. */
function warningsOf(findings: readonly Finding[]): PlanWarning[] {
  const counts = new Map<string, number>();
  return findings.map(({ Kind, Name, Detail, Text }) => {
    const subject = JSON.stringify([Kind, Name, Detail]);
    addCount(counts, subject, 1);
    const key = `${Kind}/${sha256Hex(subject + counts.get(subject)).slice(0, keyChars)}`;
    return { key: lastingKinds.includes(Kind) ? lastingPrefix + key : key, text: Text };
  });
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
      note(warningText(`${finding.Text}.`));
      if (finding.Remedy !== '') note(`  ${visible(finding.Remedy)}.\n`);
    }
    const open = warningsOf(findings).filter(({ key }) => !accepted.includes(key));
    if (strict === true && open.length > 0) throw new StrictRefusal(open);
    if (yes === true || dryRun === true || confirm === undefined || (await confirm())) return;
    throw new Error('nothing was changed');
  }
}
