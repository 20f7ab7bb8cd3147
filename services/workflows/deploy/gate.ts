/** Shows findings, and lets a change go on only if the user has agreed to the harm that it does. */

import { addCount } from '#lib/collections';
import { sha256Hex } from '#lib/sha256';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { type Finding, type Harm, isHarmful } from '#model/base/finding';
import { lastingPrefix } from '#model/updates/deployment';

export interface GateContext {
  note(text: string): void;
  /** Asks whether to go on. Absent if there is no user to ask. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  /** Receives the findings, besides `note`. */
  readonly onFinding?: ((finding: Finding) => void) | undefined;
}

export interface ConsentFlags {
  /** Agrees to all harm. */
  readonly yes?: boolean | undefined;
}

export interface GateFlags extends ConsentFlags {
  /** Nothing will be changed, so nothing needs consent. */
  readonly dryRun?: boolean;
  /** Refuses any finding, also advice and also in a dry run. */
  readonly strict?: boolean;
  /** The keys of the findings to which the user has agreed beforehand. */
  readonly accepted?: readonly string[];
}

export interface KeyedFinding extends Finding {
  /** Says what a user accepts, in whatever words. */
  readonly key: string;
}

export class Refusal extends Error {
  /** Those that need consent. */
  readonly findings: readonly KeyedFinding[];

  constructor(reason: string, findings: readonly KeyedFinding[]) {
    super(`nothing was changed: ${reason}`);
    this.findings = findings;
  }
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

const keyChars = 16;

/** A second finding about an object gets another key. The leader stores the accepted ones. */
export function withKeys(findings: readonly Finding[]): KeyedFinding[] {
  const counts = new Map<string, number>();
  return findings.map((finding) => {
    const { Kind, Name, Detail, Lasts } = finding;
    const subject = JSON.stringify([Kind, Name, Detail]);
    addCount(counts, subject, 1);
    const key = `${Kind}/${sha256Hex(subject + counts.get(subject)).slice(0, keyChars)}`;
    return { ...finding, key: Lasts ? lastingPrefix + key : key };
  });
}

const consequences: Readonly<Record<Exclude<Harm, 'none'>, string>> = {
  data: 'puts data at risk',
  access: 'opens access',
  value: 'takes away something that may be needed',
  unknown: 'could not be checked',
};

function consequencesOf(findings: readonly Finding[]): string {
  return Object.entries(consequences)
    .flatMap(([harm, text]) => (findings.some(({ Harm }) => Harm === harm) ? text : []))
    .join(', and ');
}

/** A command may check again after a build or a wait. The user sees and answers each finding once. */
export class Gate {
  readonly #context: GateContext;
  readonly #flags: GateFlags;
  readonly #shown = new Set<string>();
  readonly #agreed = new Set<string>();

  constructor(context: GateContext, flags: GateFlags) {
    this.#context = context;
    this.#flags = flags;
  }

  /** Throws unless the change may go on. Call it before the first change. */
  async pass(findings: readonly Finding[]): Promise<void> {
    const { note, confirm, onFinding } = this.#context;
    const { strict, yes, dryRun, accepted = [] } = this.#flags;
    refuseHarm(this.#context, findings);
    for (const finding of findings) {
      if (this.#shown.has(finding.Text)) continue;
      this.#shown.add(finding.Text);
      onFinding?.(finding);
      note(findingText(finding));
    }
    const open = withKeys(findings).filter(({ key }) => !accepted.includes(key));
    if (strict === true && open.length > 0) {
      throw new Refusal('--strict refuses a plan with warnings', open);
    }
    const harms = open.filter((one) => isHarmful(one) && !this.#agreed.has(one.Text));
    if (harms.length === 0 || yes === true || dryRun === true) return;
    const effect = consequencesOf(harms);
    if (confirm === undefined) {
      const advice = 'Read the warnings above, and add --yes if you want that';
      throw new Refusal(`this ${effect}. ${advice}`, harms);
    }
    if (!(await confirm(`This ${effect}.`))) throw new Error('nothing was changed');
    for (const { Text } of harms) this.#agreed.add(Text);
  }
}

export function passGate(
  context: GateContext,
  flags: GateFlags,
  findings: readonly Finding[],
): Promise<void> {
  return new Gate(context, flags).pass(findings);
}
