/** `/auth` checks credentials with a registry; `/shoal/v1/registry` returns those of the node's. */
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { registryLoginDeadlineMs } from '../../limits.ts';
import { requiredJson } from '../body.ts';
import { withDeadline } from '../deadline.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { loginOf } from '../registry-auth.ts';

const serverDefault = 'docker.io';

async function login({ backend, clock }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const sent = loginOf(await requiredJson(request));
  const server = sent.server === '' ? serverDefault : sent.server;
  const { registries } = backend;
  const identityToken = await withDeadline(
    clock,
    registryLoginDeadlineMs,
    `registry ${server}`,
    request.signal,
    (signal) => registries.login(server, sent.auth, signal),
  );
  return json({ Status: 'Login Succeeded', IdentityToken: identityToken });
}

async function openRegistry({ backend }: RouteDeps): Promise<Answer> {
  const { address, username, password } = await backend.localRegistry.open();
  return json({ Address: address, Username: username, Password: password });
}

export const loginRoutes: Routes = [
  route('POST', '/auth', login, { role: 'operator' }),
  // Not GET: proxies that give read-only access to the socket let that pass.
  route('POST', '/shoal/v1/registry', openRegistry, {
    role: 'admin',
    description: "Opens the node's registry and returns its address and credentials.",
  }),
];
