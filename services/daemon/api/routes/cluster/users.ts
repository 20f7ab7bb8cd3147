/** `/shoal/v1/users` and `/shoal/v1/whoami`: who may use the API over the network. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { rfc3339, timestampOfMs } from '#model/base/time';
import { localActor } from '#model/events/actor';
import {
  type IssuedUserResponse,
  type ListUsersResponse,
  type User,
  UserSpec,
} from '#proto/gen/swarm';
import type { Reader } from '../../convert/reader.ts';
import { ruleFields, ruleJson, updatedJson } from '../../convert/trust.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';

/** `Stacks` is empty for the whole swarm. An item of `Shared` is like `network:proxy`. */
export function specJson({ name, role, stacks, shared }: UserSpec) {
  return { Name: name, Role: role, Stacks: stacks, Shared: shared };
}

function userJson(
  { id, version, createdAtMs, spec, certificates, trust }: User,
  all?: ListUsersResponse,
) {
  return {
    ID: id,
    Version: { Index: version },
    CreatedAt: rfc3339(timestampOfMs(createdAtMs)),
    ...specJson(spec ?? UserSpec.create()),
    Certificates: certificates.map(({ fingerprint, expiresAtMs, serverName }) => ({
      Fingerprint: fingerprint,
      ...(serverName && { ServerName: serverName }),
      ExpiresAt: rfc3339(timestampOfMs(expiresAtMs)),
    })),
    ...(trust && all && ruleJson(trust, all)),
  };
}

export function issuedJson({ backend, reachability }: RouteDeps, issued: IssuedUserResponse) {
  const { hosts = [], caPem = '' } = reachability?.() ?? {};
  const { clusterId, nodeAddr } = backend.swarm.membership();
  return {
    User: userJson(must(issued.user, 'control returns the user')),
    /** PEM. */
    Certificate: issued.certPem,
    /** What the client must trust, as PEM. */
    CA: issued.authorityPem + caPem,
    ClusterID: clusterId,
    /** The `tcp://` addresses of the manager that answers; empty if it has none. */
    Hosts: hosts,
    NodeAddr: nodeAddr,
  };
}

function specOf(name: string, body: Reader): UserSpec {
  const distinct = (field: string): string[] => [...new Set(body.texts(field))].sort();
  return { name, role: body.text('Role'), stacks: distinct('Stacks'), shared: distinct('Shared') };
}

async function allUsers({ backend }: RouteDeps, request: ApiRequest) {
  const all = await backend.swarm.control().listUsers({}, callOptions(request));
  return all.users.map((user) => userJson(user, all)).sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

async function findUser(deps: RouteDeps, request: ApiRequest, name: string) {
  const user = (await allUsers(deps, request)).find(({ Name }) => Name === name);
  if (user === undefined) throw new ShoalError('not_found', `user ${name} not found`);
  return user;
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return json(await findUser(deps, request, request.param('name')));
}

async function createRule(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { swarm } = deps.backend;
  const body = await readBody(request);
  const spec = specOf(body.text('Name'), body);
  await swarm.control().createRule({ spec, ...ruleFields(body) }, callOptions(request));
  const rule = await findUser(deps, request, spec.name);
  const Hosts = deps.reachability?.()?.hosts ?? [];
  return json({ User: rule, Hosts, NodeAddr: swarm.membership().nodeAddr }, 201);
}

function serverNameOf({ reachability }: RouteDeps, body: Reader): string {
  const name = body.text('ServerName');
  if (name === '' || reachability?.()?.canServe(name) !== false) return name;
  throw new ShoalError(
    'failed_precondition',
    `clients would reject this daemon at ${printable(name)}, because its --tlscert lacks that name: ` +
      'give another --address, or run the command on a manager whose certificate has it',
  );
}

async function create(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const body = await readBody(request);
  const query = {
    spec: specOf(body.text('Name'), body),
    csr: body.text('CSR'),
    validSeconds: body.number('ValidSeconds'),
    serverName: serverNameOf(deps, body),
  };
  return json(issuedJson(deps, await control.createUser(query, callOptions(request))), 201);
}

async function renew(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const body = await readBody(request);
  const query = {
    name: request.param('name'),
    csr: body.text('CSR'),
    validSeconds: body.number('ValidSeconds'),
    serverName: serverNameOf(deps, body),
    keepOld: body.flag('KeepOld'),
  };
  return json(issuedJson(deps, await control.renewUser(query, callOptions(request))));
}

async function update({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const version = versionParam(request, 'user');
  const body = await readBody(request);
  const spec = specOf(request.param('name'), body);
  const query = { spec, version, ...ruleFields(body) };
  return json(updatedJson(await control.updateUser(query, callOptions(request))));
}

async function remove({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  await backend.swarm.control().removeUser({ name: request.param('name') }, callOptions(request));
  return empty(204);
}

async function rotate({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  await backend.swarm.control().rotateUserAuthority({}, callOptions(request));
  return empty();
}

async function whoami({ backend, user }: RouteDeps): Promise<Answer> {
  const name = localActor(backend.machine().hostname);
  return json(specJson(user ?? UserSpec.create({ name, role: 'admin' })));
}

export const userRoutes: Routes = [
  route('GET', '/shoal/v1/whoami', whoami, {
    role: 'viewer',
    description: "Returns the caller's name, role and stacks.",
  }),
  route('GET', '/shoal/v1/users', asJson(allUsers), {
    role: 'admin',
    description: 'Lists the users and rules.',
  }),
  route('POST', '/shoal/v1/users/create', create, {
    role: 'admin',
    description: 'Creates a user and issues a certificate.',
  }),
  route('POST', '/shoal/v1/users/trust', createRule, {
    role: 'admin',
    description: 'Creates a rule, which gives a role to logins with OpenID Connect.',
  }),
  route('POST', '/shoal/v1/users/rotate-ca', rotate, {
    role: 'admin',
    changesAccess: true,
    description: 'Replaces the CA for users, which revokes all user certificates.',
  }),
  route('GET', '/shoal/v1/users/{name}', inspect, {
    role: 'admin',
    description: 'Returns a user.',
  }),
  route('POST', '/shoal/v1/users/{name}/update', update, {
    role: 'admin',
    changesAccess: true,
    description: "Changes a user's role, stacks or shared objects, or a rule.",
  }),
  route('POST', '/shoal/v1/users/{name}/renew', renew, {
    role: 'admin',
    changesAccess: true,
    description: 'Issues a new certificate for a user.',
  }),
  route('DELETE', '/shoal/v1/users/{name}', remove, {
    role: 'admin',
    changesAccess: true,
    description: 'Removes a user, which revokes their certificates.',
  }),
];
