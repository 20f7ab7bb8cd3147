/** Users of the API: their roles and the certificates that identify them. */
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { WriteTx } from '#manager/store/types';
import {
  Annotations,
  type CreateUserRequest,
  type IssuedUserResponse,
  type RenewUserRequest,
  type Resource,
  type UpdateUserRequest,
  User,
  UserSpec,
} from '#proto/gen/swarm';
import { validateUserSpec } from '#proto/model/access/roles';
import { findUserResource, userOf, userResourceName, users } from '#proto/model/access/users';
import { refusedAs } from '#proto/model/reasons/refusals';
import { requireObject } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { createAuthority, issueCertificate } from './authority.ts';

/** All users are listed in one answer. */
const usersMax = 1_000;
/** Enough for the devices of one person, and for a change without a gap. */
export const certificatesMax = 10;

type UserMethods =
  | `${'create' | 'renew' | 'update' | 'remove'}User`
  | 'listUsers'
  | 'rotateUserAuthority';

function save(
  tx: WriteTx,
  { id, annotations }: Pick<Resource, 'id' | 'annotations'>,
  { spec, certificates }: Pick<User, 'spec' | 'certificates'>,
): Resource {
  return users.write(tx, id, User.create({ spec, certificates }), annotations);
}

function requireUser(tx: WriteTx, name: string): Resource {
  return requireObject('user', name, findUserResource(tx, name));
}

/** Adds the audit record, and returns the user. */
function recorded(tx: WriteTx, action: string, resource: Resource): User {
  const user = userOf(tx, resource);
  const { name, role, stacks, shared } = user.spec ?? UserSpec.create();
  const all = Object.entries({ name, role, stacks: stacks.join(), shared: shared.join() });
  const attributes = Object.fromEntries(all.filter(([, value]) => value !== ''));
  tx.record({ type: 'user', action, id: user.id, attributes });
  return user;
}

function create(deps: ControlDeps, tx: WriteTx, request: CreateUserRequest): IssuedUserResponse {
  const { spec = UserSpec.create() } = request;
  const { name } = spec;
  validateUserSpec(spec);
  if (findUserResource(tx, name) !== undefined) {
    const message = `user ${name} already exists: "shoal user renew" issues another certificate`;
    throw new ShoalError('already_exists', message);
  }
  if (users.resources(tx).length >= usersMax) {
    throw new ShoalError('resource_exhausted', `a swarm has at most ${usersMax} users`);
  }
  const { entry, ...issued } = issueCertificate(deps, tx, name, request);
  const annotations = Annotations.create({ name: userResourceName(name) });
  const saved = save(tx, { id: newId(deps.random), annotations }, { spec, certificates: [entry] });
  return { ...issued, user: recorded(tx, 'create', saved) };
}

function renew(deps: ControlDeps, tx: WriteTx, request: RenewUserRequest): IssuedUserResponse {
  const { name, keepOld } = request;
  const resource = requireUser(tx, name);
  const { spec, certificates } = userOf(tx, resource);
  const kept = certificates.filter(({ expiresAtMs }) => keepOld && expiresAtMs > deps.clock.now());
  if (kept.length >= certificatesMax) {
    throw new ShoalError(
      'failed_precondition',
      `user ${name} has ${certificatesMax} valid certificates: renew without keeping the old ones`,
    );
  }
  const { entry, ...issued } = issueCertificate(deps, tx, name, request);
  const saved = save(tx, resource, { spec, certificates: [...kept, entry] });
  return { ...issued, user: recorded(tx, 'renew', saved) };
}

function update(tx: WriteTx, { spec = UserSpec.create(), version }: UpdateUserRequest): void {
  validateUserSpec(spec);
  const resource = requireUser(tx, spec.name);
  const user = userOf(tx, resource);
  if (user.version !== version)
    throw new ShoalError('aborted', 'update out of sequence', {
      details: refusedAs('out-of-sequence'),
    });
  recorded(tx, 'update', save(tx, resource, { ...user, spec }));
}

export function userHandlers(deps: ControlDeps): Pick<ControlHandlers, UserMethods> {
  const { store } = deps;
  const write = async (body: (tx: WriteTx) => void): Promise<Record<string, never>> => {
    await store.update(body);
    return {};
  };
  return {
    listUsers: async () => {
      const { view } = store;
      return { users: users.resources(view).map((each) => userOf(view, each)) };
    },
    createUser: (request) => store.update((tx) => create(deps, tx, request)),
    renewUser: (request) => store.update((tx) => renew(deps, tx, request)),
    updateUser: (request) => write((tx) => update(tx, request)),
    removeUser: ({ name }) =>
      write((tx) => tx.remove('resource', recorded(tx, 'remove', requireUser(tx, name)).id)),
    rotateUserAuthority: () =>
      write((tx) => {
        tx.record({ type: 'user', action: 'rotate-ca', id: createAuthority(deps, tx).id });
      }),
  };
}
