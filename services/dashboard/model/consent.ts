/** Stops a change in the page until the user has seen and confirmed the harm that it does. */
import { type Finding, isHarmful } from '#model/base/finding';

/** The texts of the findings that the user has confirmed. */
export type Agreed = readonly string[];

export class NeedsConsent extends Error {
  readonly findings: readonly Finding[];

  constructor(findings: readonly Finding[]) {
    super('the change needs consent');
    this.findings = findings;
  }
}

/** Throws all harmful findings, unless the user has agreed to each. */
export function requireAgreed(findings: readonly Finding[], agreed: Agreed): void {
  const harms = findings.filter(isHarmful);
  if (harms.some(({ Text }) => !agreed.includes(Text))) throw new NeedsConsent(harms);
}
