/** Reads users and their authority from the resources that store them. */

import { type Resource, User, UserAuthority } from '#proto/gen/swarm';
import { msOfTimestamp } from '../base/time.ts';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';

/** The key of both is a random id. */
const options = { isKeyId: true, hasTypeUrl: true } as const;
export const users = new StoredKind('shoal.user', User, options);
export const userAuthorities = new StoredKind('shoal.user-authority', UserAuthority, options);
/** The organizational unit in the certificates of users. */
export const userUnit = 'shoal-user';

export type UserView = ResourceView & {
  readonly resource: { where(index: 'name', name: string): readonly Resource[] };
};

export interface Authority extends UserAuthority {
  readonly id: string;
}

/** The names of resources are unique across kinds. */
export function userResourceName(name: string): string {
  return `${users.kind}/${name}`;
}

export function authorityIn(view: UserView): Authority | undefined {
  const [resource] = userAuthorities.resources(view);
  return resource && { ...userAuthorities.of(resource), id: resource.id };
}

/** Leaves out the certificates of replaced authorities. */
export function userOf(view: UserView, resource: Resource): User {
  const [authority] = userAuthorities.resources(view);
  const { spec, certificates, trust, grantedAtMs } = users.of(resource);
  return {
    spec,
    trust,
    grantedAtMs,
    certificates: certificates.filter(({ authorityId }) => authorityId === authority?.id),
    id: resource.id,
    version: resource.meta?.version?.index ?? 0,
    createdAtMs: msOfTimestamp(resource.meta?.createdAt),
  };
}

/** The names by which users reach the managers. */
export function serverNamesIn(view: UserView): string[] {
  return users
    .all(view)
    .flatMap((user) => user.certificates.flatMap((one) => one.serverName || []));
}

export function findUserResource(view: UserView, name: string): Resource | undefined {
  return view.resource
    .where('name', userResourceName(name))
    .find(({ kind }) => kind === users.kind);
}
