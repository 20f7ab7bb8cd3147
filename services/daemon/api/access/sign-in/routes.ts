/**
 * What a browser may ask without a session: the page, and the steps of a login. The browser's tab
 * keeps the one secret of a login, so each step may reach another manager.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import { type Attempt, authorizationUrl, codeOf, newSecret } from '#lib/oidc/code-flow';
import { sha256Hex } from '#lib/sha256';
import { browserProviders } from '#model/access/trust';
import { FinishLoginRequest } from '#proto/gen/swarm';
import {
  type BegunLoginJson,
  loginPath,
  pagePath,
  type SessionJson,
  sessionPath,
} from '#services/dashboard/protocol';
import { secretOf } from '#services/dashboard/proxy/admit';
import { readerOf } from '../../convert/reader.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { dashboardFile, redirectToPage } from '../../routes/dashboard.ts';
import type { RouteDeps } from '../../routes/deps.ts';
import {
  addressOf,
  bodyBytesMax,
  deadlineMs,
  type PublicRoutes,
  providersJson,
} from '../tls/login-routes.ts';
import { sessionOf, tokenOf } from './sessions.ts';

type Deps = RouteDeps & { readonly origin: string };

/** Derives state and nonce, so that a stolen code is useless even if the provider ignores PKCE. */
function flowOf(origin: string, providerId: string, verifier: string): Attempt {
  const derived = (use: string): string =>
    `${use}-${sha256Hex(JSON.stringify([use, providerId, verifier]))}`;
  const redirectUri = origin + pagePath;
  return { redirectUri, verifier, state: derived('state'), nonce: derived('nonce') };
}

async function begin({ backend, random, origin }: Deps, request: ApiRequest): Promise<Answer> {
  const providerId = request.text('provider');
  const { url } = await backend.swarm
    .control()
    .getLoginPage({ providerId }, { signal: request.signal, deadlineMs });
  const flow = flowOf(origin, providerId, newSecret(random));
  return json({
    URL: authorizationUrl(url, flow),
    Verifier: flow.verifier,
  } satisfies BegunLoginJson);
}

async function finish(
  { backend: { swarm }, random, origin }: Deps,
  request: ApiRequest,
): Promise<Answer> {
  const body = readerOf((await request.json(undefined, bodyBytesMax)) ?? {}, '');
  const providerId = body.text('Provider');
  const { view } = swarm.localStore();
  const provider = browserProviders(view).find(({ id }) => id === providerId);
  const { state, ...flow } = flowOf(origin, providerId, body.text('Verifier'));
  const answer = new URLSearchParams(body.text('Answer'));
  if (provider === undefined || answer.get('state') !== state) {
    throw new ShoalError('unauthenticated', 'this login was not begun in this tab: sign in again');
  }
  const login = FinishLoginRequest.create({
    ...flow,
    providerId,
    code: codeOf(answer, provider.issuer),
    rule: body.text('Rule'),
    address: addressOf(request),
  });
  const granted = await swarm.control().finishLogin(login, { signal: request.signal, deadlineMs });
  const { principal, expiresAtMs, otherRules } = granted;
  const token = tokenOf({ view, origin }, { id: newId(random), principal, expiresAtMs });
  return json({ Session: token, OtherRules: otherRules } satisfies SessionJson);
}

async function signOut({ backend: { swarm }, origin }: Deps, request: ApiRequest): Promise<Answer> {
  const token = secretOf({ authorization: request.header('authorization') });
  const session = sessionOf({ view: swarm.localStore().view, origin }, token);
  if (session !== undefined)
    await swarm.control().endSession({ session }, { signal: request.signal, deadlineMs });
  return empty(204);
}

export function isSignInPath(path: string): boolean {
  return path === '/' || `${path}/`.startsWith(pagePath);
}

export function signInRoutes(origin: string): PublicRoutes {
  return [
    ['GET', loginPath, ({ backend }) => json(providersJson(backend.swarm.localStore().view))],
    ['POST', loginPath, (deps, request) => begin({ ...deps, origin }, request)],
    ['POST', sessionPath, (deps, request) => finish({ ...deps, origin }, request)],
    ['DELETE', sessionPath, (deps, request) => signOut({ ...deps, origin }, request)],
    ['GET', '/', redirectToPage],
    ['GET', '/dashboard', redirectToPage],
    ['GET', pagePath, dashboardFile],
    ['GET', `${pagePath}{file}`, dashboardFile],
  ];
}
