/** Warns of a rule that admits more, or less, than its author may think. Pure. */
import { warningLine } from '#lib/text/warning';
import { isAddress } from '#proto/model/access/people';
import { gapOf } from '#proto/model/access/pipeline-gaps';

export interface RuleFacts {
  readonly name: string;
  readonly isPipeline: boolean;
  readonly claims: readonly string[];
  readonly addedClaims: readonly string[];
  readonly excluded: readonly string[];
  /** Empty unless they replace the guessed ones. */
  readonly onlyScopes: string;
  /** A manager of 0.5.0 has dropped a setting that it does not know. */
  readonly hasLostSetting: boolean;
}

/** Whole lines, or nothing. */
export function ruleWarnings(rule: RuleFacts): string {
  const { name, addedClaims, excluded, onlyScopes } = rule;
  const lines: string[] = [];
  const gap = gapOf(rule);
  if (gap !== undefined) {
    lines.push(
      warningLine(`rule ${name} ${gap.cause}.`),
      `${gap.remedy}: shoal user update ${name} --claim-add ${gap.claim}`,
    );
  }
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
  if (rule.hasLostSetting) {
    lines.push(
      warningLine(
        'this daemon or the leader runs 0.5.0, which takes --only-scopes for --scopes and ' +
          'ignores --redirect-host. Upgrade all managers, and set them again with "shoal user update".',
      ),
    );
  }
  return lines.map((line) => `${line}\n`).join('');
}
