/** Users of the API: their roles and the certificates that identify them. */
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { Issuers } from '#lib/oidc/issuers';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { grantsAfter } from '#model/access/grants';
import { check, validateUserSpec } from '#model/access/roles';
import {
  authorityIn,
  findUserResource,
  userOf,
  userResourceName,
  users,
} from '#model/access/users';
import { refusedAs } from '#model/reasons/refusals';
import {
  Annotations,
  type CreateRuleRequest,
  type CreateUserRequest,
  EndedLogins,
  type IssuedUserResponse,
  type RenewUserRequest,
  type Resource,
  Trust,
  type UpdateUserRequest,
  type UpdateUserResponse,
  User,
  UserSpec,
} from '#proto/gen/swarm';
import { requireObject, write } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { createAuthority, issueCertificate } from './authority.ts';
import { type ChangedTrust, type ChangeFacts, changeTrust } from './change.ts';
import { providerWith, pruneProviders, saveProvider, shownProviders } from './providers.ts';
import { validateTrust } from './validate-trust.ts';

/** All users are listed in one answer. */
const usersMax = 1_000;
/** Enough for the devices of one person, and for a change without a gap. */
export const certificatesMax = 10;

type UserMethods =
  | `${'create' | 'renew' | 'update' | 'remove'}User`
  | 'createRule'
  | 'listUsers'
  | 'rotateUserAuthority';

function save(
  tx: WriteTx,
  { id, annotations }: Pick<Resource, 'id' | 'annotations'>,
  {
    spec,
    certificates,
    trust,
    grantedAtMs = {},
  }: Pick<User, 'spec' | 'certificates'> & Partial<User>,
): Resource {
  return users.write(tx, id, User.create({ spec, certificates, trust, grantedAtMs }), annotations);
}

function requireUser(tx: WriteTx, name: string): Resource {
  return requireObject('user', name, findUserResource(tx, name));
}

/** Adds the audit record, and returns the user. */
function recorded(tx: WriteTx, action: string, resource: Resource): User {
  const user = userOf(tx, resource);
  const { name, role, stacks, shared } = user.spec ?? UserSpec.create();
  const { issuer, clientId, claims, excluded } = user.trust ?? Trust.create();
  const all = Object.entries({
    name,
    role,
    stacks: stacks.join(),
    shared: shared.join(),
    issuer,
    client: clientId,
    claims: claims.join(),
    excluded: excluded.join(),
  });
  const attributes = Object.fromEntries(all.filter(([, value]) => value !== ''));
  tx.record({ type: 'user', action, id: user.id, attributes });
  return user;
}

function admit(tx: ReadTx, spec: UserSpec): void {
  const { name } = spec;
  validateUserSpec(spec);
  const existing = findUserResource(tx, name);
  if (existing !== undefined) {
    const message = users.of(existing).trust
      ? `rule ${name} already exists: "shoal user update" changes it`
      : `user ${name} already exists: "shoal user renew" issues another certificate`;
    throw new ShoalError('already_exists', message);
  }
  if (users.resources(tx).length >= usersMax) {
    throw new ShoalError('resource_exhausted', `a swarm has at most ${usersMax} users`);
  }
}

function create(deps: ControlDeps, tx: WriteTx, request: CreateUserRequest): IssuedUserResponse {
  const { spec = UserSpec.create() } = request;
  const { name } = spec;
  admit(tx, spec);
  const { entry, ...issued } = issueCertificate(deps, tx, name, request);
  const annotations = Annotations.create({ name: userResourceName(name) });
  const saved = save(tx, { id: newId(deps.random), annotations }, { spec, certificates: [entry] });
  return { ...issued, user: recorded(tx, 'create', saved) };
}

async function createRule(
  deps: ControlDeps,
  issuers: Issuers,
  { spec = UserSpec.create(), trust: given = Trust.create(), provider }: CreateRuleRequest,
): Promise<void> {
  const { store, random } = deps;
  const trust = { ...given, generation: newId(random), cutoffs: [] };
  admit(store.view, spec);
  validateTrust(trust);
  await issuers.check(providerWith(store.view, trust, provider), !trust.isPipeline);
  await store.update((tx) => {
    admit(tx, spec);
    if (authorityIn(tx) === undefined) createAuthority(deps, tx);
    saveProvider(tx, trust, provider);
    const annotations = Annotations.create({ name: userResourceName(spec.name) });
    const saved = save(tx, { id: newId(random), annotations }, { spec, certificates: [], trust });
    recorded(tx, 'create', saved);
  });
}

function renew(deps: ControlDeps, tx: WriteTx, request: RenewUserRequest): IssuedUserResponse {
  const { name, keepOld } = request;
  const resource = requireUser(tx, name);
  const { spec, certificates, trust, grantedAtMs } = userOf(tx, resource);
  if (trust !== undefined) {
    const message = `${name} is a rule: "shoal user login" issues its certificates`;
    throw new ShoalError('failed_precondition', message);
  }
  const kept = certificates.filter(({ expiresAtMs }) => keepOld && expiresAtMs > deps.clock.now());
  if (kept.length >= certificatesMax) {
    throw new ShoalError(
      'failed_precondition',
      `user ${name} has ${certificatesMax} valid certificates: renew without keeping the old ones`,
    );
  }
  const { entry, ...issued } = issueCertificate(deps, tx, name, request);
  const saved = save(tx, resource, { spec, grantedAtMs, certificates: [...kept, entry] });
  return { ...issued, user: recorded(tx, 'renew', saved) };
}

function updatedTrust(
  facts: ChangeFacts,
  old: Trust,
  { issuer, clientId, isPipeline, claims, excluded }: Trust = old,
): ChangedTrust {
  check(
    ['', old.issuer].includes(issuer) &&
      ['', old.clientId].includes(clientId) &&
      (old.isPipeline || !isPipeline),
    'the issuer, the client id and --pipeline of a rule cannot change: add another rule',
  );
  validateTrust({ ...old, claims, excluded });
  return changeTrust(old, { claims, excluded }, facts);
}

function update(deps: ControlDeps, tx: WriteTx, request: UpdateUserRequest): UpdateUserResponse {
  const { spec = UserSpec.create(), version } = request;
  validateUserSpec(spec);
  const resource = requireUser(tx, spec.name);
  const user = userOf(tx, resource);
  if (user.version !== version)
    throw new ShoalError('aborted', 'update out of sequence', {
      details: refusedAs('out-of-sequence'),
    });
  const facts = { version, generation: newId(deps.random) };
  const changed = user.trust && updatedTrust(facts, user.trust, request.trust);
  const trust = changed && { ...changed.trust, isSuspended: false };
  if (trust !== undefined) saveProvider(tx, trust, request.provider);
  else if (request.trust ?? request.provider) {
    const message = `user ${spec.name} has no claims and no issuer: "shoal user trust" makes a rule`;
    throw new ShoalError('failed_precondition', message);
  }
  const grantedAtMs = grantsAfter(user, spec, deps.clock.now());
  recorded(tx, 'update', save(tx, resource, { ...user, spec, trust, grantedAtMs }));
  return { ended: changed?.ended ?? EndedLogins.NOT_REPORTED };
}

function remove(tx: WriteTx, name: string): void {
  tx.remove('resource', recorded(tx, 'remove', requireUser(tx, name)).id);
  pruneProviders(tx);
}

export function userHandlers(
  deps: ControlDeps,
  issuers: Issuers,
): Pick<ControlHandlers, UserMethods> {
  const { store } = deps;
  return {
    listUsers: async () => {
      const { view } = store;
      return {
        users: users.resources(view).map((each) => userOf(view, each)),
        providers: shownProviders(view),
        authorityPem: authorityIn(view)?.certPem ?? '',
      };
    },
    createRule: (request) => createRule(deps, issuers, request).then(() => ({})),
    createUser: (request) => store.update((tx) => create(deps, tx, request)),
    renewUser: (request) => store.update((tx) => renew(deps, tx, request)),
    updateUser: (request) => store.update((tx) => update(deps, tx, request)),
    removeUser: ({ name }) => write(store, (tx) => remove(tx, name)),
    rotateUserAuthority: () =>
      write(store, (tx) => {
        tx.record({ type: 'user', action: 'rotate-ca', id: createAuthority(deps, tx).id });
      }),
  };
}
