/** Looks up the present rights of a user, or of someone who has logged in by a rule. */
import type { Principal, Trust, UserSpec } from '#proto/gen/swarm';
import type { ResourceView } from '../stored/stored-kind.ts';
import { users } from './users.ts';

/** After a login, the name is `RULE/PERSON`, which no stored user can have. */
export interface Caller extends UserSpec {
  /** Absent for the certificates of `--tlscacert`, which state their own role. */
  readonly principal?: Principal;
}

export type Person = Pick<Principal, 'subject' | 'email'>;

/** What the certificate of a login says. */
export interface CertifiedLogin {
  readonly principal: Principal;
  /** These two make the command that renews it. */
  readonly contextName: string;
  readonly isPipeline: boolean;
}

const uriPrefix = 'shoal:login?';

/** An entry may also be the name of a login, as the audit log shows it. */
export function isExcluded(
  { excluded }: Pick<Trust, 'excluded'>,
  { subject, email }: Person,
): boolean {
  const names = excluded.flatMap((one) => [one, one.replace(/^(user:)?[\w.-]+\/(?=.)/, '')]);
  return names.some((one) => one === subject || one.toLowerCase() === email.toLowerCase());
}

export function loginName(rule: UserSpec, { subject, email }: Person): string {
  return `${rule.name}/${email || subject}`;
}

/** The caller, or why there are no rights any more. */
export function callerOf(view: ResourceView, principal: Principal): Caller | string {
  const { spec, trust } = users.get(view, principal.userId) ?? {};
  if (principal.subject === '') {
    return spec && !trust ? { ...spec, principal } : 'the user was removed';
  }
  if (!spec || !trust) return 'the rule of the login was removed';
  if (trust.generation !== principal.generation) {
    return `rule ${spec.name} has got another claim since the login`;
  }
  if (isExcluded(trust, principal)) {
    return `rule ${spec.name} excludes ${principal.email || principal.subject}`;
  }
  return { ...spec, name: loginName(spec, principal), principal };
}

/** The alternative name in the certificate. */
export function uriOfLogin({ principal, contextName, isPipeline }: CertifiedLogin): string {
  const { userId: rule, generation, subject, email } = principal;
  const fields = { rule, generation, subject, email, context: contextName };
  return uriPrefix + new URLSearchParams({ ...fields, pipeline: String(isPipeline) });
}

export function loginOfUri(uri: string): CertifiedLogin | undefined {
  if (!uri.startsWith(uriPrefix)) return undefined;
  const fields = Object.fromEntries(new URLSearchParams(uri.slice(uriPrefix.length)));
  const { rule = '', generation = '', subject = '', email = '', context = '', pipeline } = fields;
  const principal = { userId: rule, generation, subject, email };
  return { principal, contextName: context, isPipeline: pipeline === 'true' };
}
