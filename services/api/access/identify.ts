/** Decides who a client is, from its certificate and the users that the swarm has now. */
import { explain } from '#lib/errors';
import { UserSpec } from '#proto/gen/swarm';
import { validateUserSpec } from '#proto/model/access/roles';
import { findUserResource, type UserView, userOf, userUnit } from '#proto/model/access/users';

/** A certificate whose key the client has proved to have. Its content is not trusted yet. */
export interface ClientCertificate {
  readonly fingerprint: string;
  readonly commonName: string;
  readonly units: readonly string[];
  readonly notAfterMs: number;
  /** The authority of `--tlscacert` has signed it for a client. */
  readonly isExternal: boolean;
}

/** The user, or why the client is refused. */
export type Identity = UserSpec | string;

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

/** `view` is undefined unless this node is a running manager. */
export function identify(
  certificate: ClientCertificate | undefined,
  view: UserView | undefined,
  nowMs: number,
): Identity {
  if (certificate === undefined) {
    return 'this address needs a client certificate: an admin issues one with "shoal user add"';
  }
  const { commonName, units, notAfterMs, fingerprint } = certificate;
  if (units.some((unit) => nodeUnits.includes(unit))) {
    return 'the certificate is that of a node, which gives no access to the API';
  }
  if (!(nowMs <= notAfterMs)) {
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
    return user.spec;
  }
  // One text for all cases, so that strangers learn no names.
  return 'the client certificate is not valid in this swarm: it was replaced, or its user removed';
}
