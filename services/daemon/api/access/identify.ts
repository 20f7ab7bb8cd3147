/** Decides who a client is, from its certificate and the users that the swarm has now. */
import { explain } from '#lib/errors';
import { type Caller, type CertifiedLogin, callerOf } from '#model/access/callers';
import { validateUserSpec } from '#model/access/roles';
import {
  authorityIn,
  findUserResource,
  type UserView,
  userOf,
  userUnit,
} from '#model/access/users';
import { Principal, UserSpec } from '#proto/gen/swarm';

/** A certificate whose key the client has proved to have. Its content is not trusted yet. */
export interface ClientCertificate {
  readonly fingerprint: string;
  readonly commonName: string;
  readonly units: readonly string[];
  readonly notAfterMs: number;
  /** The authority of `--tlscacert` has signed it for a client. */
  readonly isExternal: boolean;
  /** What it says of a login, and the users' authority that has signed that. */
  readonly login?: (CertifiedLogin & { readonly authorityId: string }) | undefined;
}

/** The user, or why the client is refused. */
export type Identity = Caller | string;

const nodeUnits = ['swarm-manager', 'swarm-worker'];
const rolePrefix = 'shoal:';

/** As in Docker it may do everything, unless it has a unit `shoal:ROLE[:STACK...]`. */
function externalUser({ commonName, units }: ClientCertificate): Identity {
  const named = units.filter((unit) => unit.trim().toLowerCase().startsWith(rolePrefix));
  if (named.length > 1) return 'the certificate names more than one role';
  const [, role = 'admin', ...stacks] = named[0]?.split(':') ?? [];
  const user = UserSpec.create({ name: 'external', role, stacks });
  try {
    validateUserSpec(user);
  } catch (error) {
    return `the role in the certificate is not valid: ${explain(error)}`;
  }
  // No user of the swarm can have this name.
  return { ...user, name: `CN=${encodeURIComponent(commonName).replaceAll('%40', '@')}` };
}

function loggedIn(
  { principal, contextName, isPipeline }: CertifiedLogin,
  view: UserView,
  hasExpired: boolean,
): Identity {
  const caller = hasExpired ? 'the login has expired' : callerOf(view, principal);
  if (typeof caller !== 'string') return caller;
  const command = `shoal user login ${contextName}${isPipeline ? ' --token-stdin' : ''}`;
  return `${caller}: run "${command}"${hasExpired ? '' : ', and ask an admin if that fails'}`;
}

/** `view` is undefined unless this node is a running manager. */
export function identify(
  certificate: ClientCertificate | undefined,
  view: UserView | undefined,
  nowMs: number,
): Identity {
  if (certificate === undefined) {
    return 'this address needs a client certificate: an admin issues one with "shoal user add"';
  }
  const { commonName, units, notAfterMs, fingerprint, login } = certificate;
  if (units.some((unit) => nodeUnits.includes(unit))) {
    return 'the certificate is that of a node, which gives no access to the API';
  }
  const hasExpired = !(nowMs <= notAfterMs);
  if (login && view && login.authorityId === authorityIn(view)?.id) {
    return loggedIn(login, view, hasExpired);
  }
  if (hasExpired) {
    return 'the client certificate has expired: an admin issues a new one with "shoal user renew"';
  }
  if (!units.includes(userUnit)) {
    if (certificate.isExternal) return externalUser(certificate);
    return 'the client certificate is not from an authority that this daemon trusts';
  }
  if (view === undefined) return "only an unlocked manager knows the swarm's users";
  const resource = findUserResource(view, commonName);
  const user = resource && userOf(view, resource);
  if (user?.spec && user.certificates.some((known) => known.fingerprint === fingerprint)) {
    return callerOf(view, Principal.create({ userId: user.id }));
  }
  // One text for all cases, so that strangers learn no names.
  return 'the client certificate is not valid in this swarm: it was replaced, or its user removed';
}
