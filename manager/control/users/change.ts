/** Decides which logins a change of a rule ends. One that has ended never works again. Pure. */

import { isAddress } from '#model/access/people';
import { EndedLogins, type Trust } from '#proto/gen/swarm';

/** The list is searched for each request. Entries cannot expire: a followed stack keeps its login. */
export const cutoffsMax = 100;

export interface ChangeFacts {
  /** The version of the rule before the change. */
  readonly version: number;
  /** An unused generation, in case all logins must end. */
  readonly generation: string;
}

export interface ChangedTrust {
  readonly trust: Trust;
  readonly ended: EndedLogins;
}

function without(all: readonly string[], others: readonly string[]): string[] {
  return all.filter((one) => !others.includes(one));
}

export function changeTrust(
  old: Trust,
  { claims, excluded }: Pick<Trust, 'claims' | 'excluded'>,
  { version, generation }: ChangeFacts,
): ChangedTrust {
  const endingAll = (ended: EndedLogins): ChangedTrust => ({
    trust: { ...old, claims, excluded, generation, cutoffs: [] },
    ended,
  });
  // Nothing says whether those who have logged in have a new claim.
  if (without(claims, old.claims).length > 0) return endingAll(EndedLogins.ALL_FOR_CLAIM);

  const added = without(excluded, old.excluded);
  const entries = without(old.excluded, excluded);
  // Any login without an address may be that of the excluded person.
  const addsAddress = !old.isPipeline && added.some(isAddress);
  if (addsAddress) entries.push('');

  const cutoffs = [
    ...old.cutoffs.filter(({ entry }) => !entries.includes(entry)),
    ...entries.map((entry) => ({ entry, ruleVersion: version })),
  ];
  if (cutoffs.length > cutoffsMax) return endingAll(EndedLogins.ALL_FOR_LIMIT);
  const ended = addsAddress ? EndedLogins.WITHOUT_ADDRESS : EndedLogins.ONLY_EXCLUDED;
  return { trust: { ...old, claims, excluded, cutoffs }, ended };
}
