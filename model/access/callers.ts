/** Looks up the present rights of a user, or of someone who has logged in by a rule. */
import type { LoginCutoff, Principal, User, UserSpec } from '#proto/gen/swarm';
import type { ResourceView } from '../stored/stored-kind.ts';
import { hasEmail, isExcluded, loginName, namesPerson, personName } from './people.ts';
import { users } from './users.ts';

/** After a login, the name is `RULE/PERSON`, which no stored user can have. */
export interface Caller extends UserSpec {
  /** Absent for the certificates of `--tlscacert`, which state their own role. */
  readonly principal?: Principal;
}

/** What the certificate of a login says. */
export interface CertifiedLogin {
  readonly principal: Principal;
  /** These two make the command that renews it. */
  readonly contextName: string;
  readonly isPipeline: boolean;
}

const uriPrefix = 'shoal:login?';

function isCutOff(principal: Principal, { entry, ruleVersion }: LoginCutoff): boolean {
  if (principal.ruleVersion > ruleVersion) return false;
  return entry === '' ? !hasEmail(principal) : namesPerson(entry, principal);
}

/** The caller, or why there are no rights any more. */
export function callerOf(view: ResourceView, principal: Principal): Caller | string {
  return callerBy(users.get(view, principal.userId), principal);
}

/** The same, given the user or rule that the principal names. */
export function callerBy(user: User | undefined, principal: Principal): Caller | string {
  const { spec, trust } = user ?? {};
  if (principal.subject === '') {
    return spec && !trust ? { ...spec, principal } : 'the user was removed';
  }
  if (!spec || !trust) return 'the rule of the login was removed';
  if (trust.isSuspended) {
    const command = `shoal user update ${spec.name}`;
    return `rule ${spec.name} was restored from a backup, and waits for an admin's "${command}"`;
  }
  if (trust.generation !== principal.generation) {
    return `a change of rule ${spec.name} has ended all its logins`;
  }
  if (isExcluded(trust, principal)) {
    return `rule ${spec.name} excludes ${personName(principal)}`;
  }
  if (trust.cutoffs.some((cutoff) => isCutOff(principal, cutoff))) {
    return `an exclusion from rule ${spec.name} has ended the login`;
  }
  return { ...spec, name: loginName(spec, principal), principal };
}

/** The alternative name in the certificate. */
export function uriOfLogin({ principal, contextName, isPipeline }: CertifiedLogin): string {
  const query = new URLSearchParams({
    rule: principal.userId,
    generation: principal.generation,
    version: String(principal.ruleVersion),
    subject: principal.subject,
    email: principal.email,
    username: principal.username,
    context: contextName,
    pipeline: String(isPipeline),
  });
  for (const address of principal.unverifiedEmails) query.append('unverified', address);
  return uriPrefix + query;
}

export function loginOfUri(uri: string): CertifiedLogin | undefined {
  if (!uri.startsWith(uriPrefix)) return undefined;
  const query = new URLSearchParams(uri.slice(uriPrefix.length));
  const text = (name: string): string => query.get(name) ?? '';
  const principal = {
    userId: text('rule'),
    generation: text('generation'),
    ruleVersion: Number(text('version')),
    subject: text('subject'),
    email: text('email'),
    unverifiedEmails: query.getAll('unverified'),
    username: text('username'),
  };
  return { principal, contextName: text('context'), isPipeline: text('pipeline') === 'true' };
}
