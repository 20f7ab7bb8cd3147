/** What someone who has logged in is called, and which exclusions apply to them. */
import type { Principal, Trust, UserSpec } from '#proto/gen/swarm';

export type Person = Pick<Principal, 'subject' | 'email' | 'unverifiedEmails' | 'username'>;

/** Stands between an unverified name and the subject. No mail domain has it. */
export const subjectMark = '~';
/** Its owner may have chosen it, so it must not be able to hide the subject that follows. */
const readableName = /^[\p{L}\p{N}@._+-]{1,64}$/u;

export function isAddress(text: string): boolean {
  return /.@[^@/:~]+$/.test(text);
}

export function hasEmail({ email, unverifiedEmails }: Person): boolean {
  return email !== '' || unverifiedEmails.length > 0;
}

/** An unverified name never stands alone, so that nobody can pose as a colleague. */
export function personName({ subject, email, unverifiedEmails, username }: Person): string {
  if (email !== '') return email;
  const name = [...unverifiedEmails, username].find((one) => readableName.test(one));
  return name === undefined || name === subject ? subject : name + subjectMark + subject;
}

export function loginName(rule: UserSpec, person: Person): string {
  return `${rule.name}/${personName(person)}`;
}

/** An exclusion may also be the name of a login, as the audit log shows it. */
function readingsOf(entry: string): string[] {
  return [entry, entry.replace(/^(user:)?[\w.-]+\/(?=.)/, '')];
}

export function namesSubject(entry: string, { subject }: Person): boolean {
  return readingsOf(entry).includes(subject) || entry.endsWith(subjectMark + subject);
}

/** Unverified addresses count: whoever gives a false one can only lock themselves out. */
export function namesPerson(entry: string, person: Person): boolean {
  const { email, unverifiedEmails, username } = person;
  // At Entra ID, the user name is the only address of an account without a mailbox.
  const addresses = [email, ...unverifiedEmails, isAddress(username) ? username : ''];
  const readings = readingsOf(entry.toLowerCase());
  return (
    namesSubject(entry, person) || addresses.some((one) => readings.includes(one.toLowerCase()))
  );
}

export function isExcluded({ excluded }: Pick<Trust, 'excluded'>, person: Person): boolean {
  return excluded.some((entry) => namesPerson(entry, person));
}
