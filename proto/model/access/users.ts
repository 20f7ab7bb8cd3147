/** Reads users and their authority from the resources that store them. */
import { type Resource, User, UserAuthority } from '#proto/gen/swarm';
import { msOfTimestamp } from '../time.ts';

export const userKind = 'shoal.user';
export const authorityKind = 'shoal.user-authority';
/** The organizational unit in the certificates of users. */
export const userUnit = 'shoal-user';

export interface UserView {
  readonly resource: { where(index: 'name' | 'kind', key: string): readonly Resource[] };
}

export interface Authority extends UserAuthority {
  readonly id: string;
}

/** The names of resources are unique across kinds. */
export function userResourceName(name: string): string {
  return `${userKind}/${name}`;
}

function payloadOf({ payload }: Resource): Uint8Array {
  return payload?.value ?? new Uint8Array(0);
}

export function authorityIn(view: UserView): Authority | undefined {
  const [resource] = view.resource.where('kind', authorityKind);
  return resource && { ...UserAuthority.decode(payloadOf(resource)), id: resource.id };
}

/** Leaves out the certificates of replaced authorities. */
export function userOf(view: UserView, resource: Resource): User {
  const [authority] = view.resource.where('kind', authorityKind);
  const { spec, certificates } = User.decode(payloadOf(resource));
  return {
    spec,
    certificates: certificates.filter(({ authorityId }) => authorityId === authority?.id),
    id: resource.id,
    version: resource.meta?.version?.index ?? 0,
    createdAtMs: msOfTimestamp(resource.meta?.createdAt),
  };
}

export function findUserResource(view: UserView, name: string): Resource | undefined {
  return view.resource.where('name', userResourceName(name)).find(({ kind }) => kind === userKind);
}
