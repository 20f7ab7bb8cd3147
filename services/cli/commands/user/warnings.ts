/** Warns of a rule that admits more, or less, than its author may think. Pure. */
import { warningLine } from '#lib/text/warning';
import { isAddress } from '#model/access/people';
import { gapOf } from '#model/access/pipeline-gaps';
import type { Finding } from '#model/base/finding';

export interface PipelineRule {
  readonly name: string;
  readonly isPipeline: boolean;
  readonly claims: readonly string[];
}

/**
 * The pipelines that the rule admits by mistake. A change of a rule needs consent only if the rule
 * then admits more of them, or gives them more rights.
 */
export function gapFindings(
  rule: PipelineRule,
  before?: { readonly claims: readonly string[]; readonly hadFewerRights: boolean },
): Finding[] {
  const gap = gapOf(rule);
  if (gap === undefined) return [];
  const former = before?.hadFewerRights === false ? gapOf({ ...rule, ...before }) : undefined;
  const isKnown = former?.code === gap.code || former?.code === 'any-repository';
  const flag = before === undefined ? '--claim' : '--claim-add';
  return [
    {
      Kind: gap.code,
      Name: rule.name,
      Text: `rule ${rule.name} ${gap.cause}`,
      Remedy: `${gap.remedy}: ${flag} ${gap.claim}`,
      Harm: isKnown ? 'none' : 'access',
    },
  ];
}

export interface RuleFacts {
  readonly addedClaims: readonly string[];
  readonly excluded: readonly string[];
  /** Empty unless they replace the guessed ones. */
  readonly onlyScopes: string;
}

/** Whole lines, or nothing. */
export function ruleWarnings(rule: RuleFacts): string {
  const { addedClaims, excluded, onlyScopes } = rule;
  const lines: string[] = [];
  if (addedClaims.some((claim) => claim.startsWith('email='))) {
    lines.push(
      'The claim email matches only verified addresses. Entra ID and Authentik usually send none.',
    );
  }
  if (
    onlyScopes !== '' &&
    !onlyScopes.split(/[ ,]/).includes('email') &&
    excluded.some(isAddress)
  ) {
    lines.push(
      warningLine(
        'without the scope email, the issuer may send no address to exclude. Add it to --only-scopes.',
      ),
    );
  }
  return lines.map((line) => `${line}\n`).join('');
}
