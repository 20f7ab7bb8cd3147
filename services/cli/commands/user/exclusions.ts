/** Says whom new exclusions lock out, and warns of those that match no login or may not last. */
import { visible } from '#lib/text/visible';
import { isExcluded, type Person } from '#proto/model/access/callers';
import type { EventJson } from '#services/api-types/cluster';
import { filtersParameter } from '#services/client/api';
import type { Context } from '../../context.ts';
import { followEvents } from '../events/follow.ts';

type Login = Person & { readonly account: string };

/** Reads the audit log up to the daemon's time, because this machine's clock may be ahead. */
async function loginsBy(context: Context, ruleId: string): Promise<Login[]> {
  const { SystemTime } = await context.client().get<{ SystemTime: string }>('/info');
  const filters = filtersParameter(['type=user', 'event=login']);
  const query = { filters, audit: '1', after: 'oldest', until: SystemTime };
  const logins: Login[] = [];
  for await (const line of followEvents(context, query)) {
    const { Actor }: EventJson = JSON.parse(line);
    const { subject = '', email = '', preferred_username: account = '' } = Actor.Attributes;
    if (Actor.ID === ruleId) logins.push({ subject, email, account });
  }
  return logins;
}

function verdictOn(entry: string, excluded: readonly string[], logins?: readonly Login[]): string {
  if (!logins) return `WARNING: cannot read the audit log to check whom ${entry} excludes.`;
  const person = logins.findLast((one) => isExcluded({ excluded: [entry] }, one));
  if (person && !excluded.includes(person.subject))
    return `WARNING: ${entry} is locked out only until that address changes. Also exclude its subject: ${person.subject}`;
  if (person) return `${person.email || person.subject} has lost the access by this rule.`;
  const meant = logins.findLast(({ account }) => account.toLowerCase() === entry.toLowerCase());
  return meant
    ? `WARNING: the account ${entry} is not excluded by its name. Exclude its subject: ${meant.subject}`
    : `WARNING: no login with the subject or email address ${entry} was found. Compare it with "shoal events --audit".`;
}

export async function noteExclusions(
  context: Context,
  ruleId: string,
  added: readonly string[],
  excluded: readonly string[],
): Promise<void> {
  // The change is made, even if the log cannot be read, as by an admin who has excluded themselves.
  const logins = await loginsBy(context, ruleId).catch(() => undefined);
  for (const entry of added) context.note(`${visible(verdictOn(entry, excluded, logins))}\n`);
}
