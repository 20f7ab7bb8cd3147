/** Says whom a change of a rule locks out, and warns of exclusions that may not work. */

import { visible } from '#lib/text/visible';
import { warningLine } from '#lib/text/warning';
import {
  isAddress,
  isExcluded,
  namesPerson,
  namesSubject,
  type Person,
  personName,
} from '#model/access/people';
import type { EventJson } from '#services/shared/api-types/cluster';
import type { UpdatedUserJson, UserJson } from '#services/shared/api-types/users';
import { filtersParameter } from '#services/shared/client/api';
import type { Context } from '../../context.ts';
import { followEvents } from '../events/follow.ts';

type Ended = UpdatedUserJson['EndedLogins'];
type Login = Person & { readonly ruleId: string };

const endedNotes: Readonly<Record<NonNullable<Ended>, string>> = {
  'only-excluded': '',
  'without-address': 'Any logins by this rule without a known email address have ended.',
  'all-for-claim': 'The new claim has ended all logins by this rule.',
  'all-for-limit':
    'All logins by this rule have ended, because it cannot remember more lifted exclusions.',
};

/**
 * The exclusions in a pasted value, which may have spaces, several addresses, or `Name <address>`.
 * A subject can contain commas, so only a list of addresses is split.
 */
export function exclusionsIn(text: string): string[] {
  const parts = text.split(',').map((part) => (/<([^<>]*)>/.exec(part)?.[1] ?? part).trim());
  const isList = parts.every((part) => isAddress(part) && !part.includes('='));
  return isList ? parts : [text.trim()];
}

/** The entries that `--exclude-rm` means. Addresses match in any case. */
export function storedSpellings(stored: readonly string[], text: string): string[] {
  if (stored.includes(text)) return [text];
  return exclusionsIn(text).flatMap((entry) => {
    const same = stored.filter((one) => one.toLowerCase() === entry.toLowerCase());
    return isAddress(entry) && same.length > 0 ? same : [entry];
  });
}

/** Reads the audit log up to the daemon's time, because this machine's clock may be ahead. */
async function readLogins(context: Context): Promise<Login[]> {
  const { SystemTime } = await context.client().get<{ SystemTime: string }>('/info');
  const filters = filtersParameter(['type=user', 'event=login']);
  const query = { filters, audit: '1', after: 'oldest', until: SystemTime };
  const logins: Login[] = [];
  for await (const line of followEvents(context, query)) {
    const { Actor }: EventJson = JSON.parse(line);
    const { subject = '', email = '', preferred_username: username = '' } = Actor.Attributes;
    const unverifiedEmails = Actor.Attributes.unverified_email?.split(',') ?? [];
    logins.push({ ruleId: Actor.ID, subject, email, unverifiedEmails, username });
  }
  return logins;
}

function verdictOn(entry: string, excluded: readonly string[], logins?: readonly Person[]): string {
  if (!logins) return warningLine(`cannot read the audit log to check whom ${entry} excludes.`);
  const named = logins.filter((one) => namesPerson(entry, one));
  // Several accounts can give the same unverified address.
  const loose = named.filter((one) => !excluded.some((other) => namesSubject(other, one)));
  if (loose.length > 0) {
    const subjects = [...new Set(loose.map(({ subject }) => subject))].join(', ');
    return warningLine(
      `${entry} is locked out only until that address changes. Also exclude its subject: ${subjects}`,
    );
  }
  const person = named.at(-1);
  if (person) return `${personName(person)} has lost the access by this rule.`;
  const meant = logins.findLast(({ username }) => username.toLowerCase() === entry.toLowerCase());
  return meant
    ? warningLine(
        `the account ${entry} is not excluded by its name. Exclude its subject: ${meant.subject}`,
      )
    : warningLine(
        `no login with the subject or email address "${entry}" was found. Compare it with "shoal events --audit".`,
      );
}

/** Names the other rules of the issuer that have admitted the person, and still would. */
function otherWaysIn(
  entry: string,
  rules: readonly UserJson[] | undefined,
  logins: readonly Login[],
): string[] {
  if (!rules)
    return [warningLine(`cannot list the other rules to check whether one admits ${entry}.`)];
  const named = logins.filter((one) => namesPerson(entry, one));
  return rules
    .filter(({ ID, Trust }) =>
      named.some(
        (one) => one.ruleId === ID && !isExcluded({ excluded: Trust?.Excluded ?? [] }, one),
      ),
    )
    .map(({ Name }) =>
      warningLine(`${entry} has also logged in by rule ${Name}. Exclude them there, too.`),
    );
}

function remainingBars(
  lifted: string,
  excluded: readonly string[],
  logins: readonly Person[],
): string[] {
  const named = logins.filter((one) => namesPerson(lifted, one));
  return excluded
    .filter((entry) => named.some((one) => namesPerson(entry, one)))
    .map((entry) => `${lifted} is still excluded as ${entry}.`);
}

export async function noteExclusions(
  context: Context,
  rule: UserJson,
  { added, lifted, excluded }: Readonly<Record<'added' | 'lifted' | 'excluded', readonly string[]>>,
): Promise<void> {
  if (added.length + lifted.length === 0) return;
  // The change is made, even if these cannot be read, as by an admin who has excluded themselves.
  const logins = await readLogins(context).catch(() => undefined);
  const users = await context
    .client()
    .get<UserJson[]>('/shoal/v1/users')
    .catch(() => undefined);
  const others = users?.filter(
    ({ ID, Trust }) => ID !== rule.ID && Trust?.Issuer === rule.Trust?.Issuer,
  );
  const own = logins?.filter(({ ruleId }) => ruleId === rule.ID);
  const lines = [
    ...added.map((entry) => verdictOn(entry, excluded, own)),
    ...added.flatMap((entry) => otherWaysIn(entry, others, logins ?? [])),
    ...lifted.flatMap((entry) => remainingBars(entry, excluded, own ?? [])),
  ];
  for (const line of lines) context.note(`${visible(line)}\n`);
}

export function noteEndedLogins(context: Context, ended: Ended): void {
  const note = ended && endedNotes[ended];
  if (note) context.note(`${note}\n`);
}
