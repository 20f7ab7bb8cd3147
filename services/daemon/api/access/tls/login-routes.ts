/** `/shoal/v1/login`: the only routes of the TLS listener that need no certificate. */
import { sign } from 'node:crypto';
import type { Socket } from 'node:net';
import { must } from '#lib/assert';
import { explain, ShoalError } from '#lib/errors';
import { withoutIpv4Mapping } from '#lib/ip/ip-address';
import { tokenBytesMax } from '#lib/oidc/code-flow';
import type { ReadTx } from '#manager/state/store/types';
import { browserProviders, rulesOf } from '#model/access/trust';
import { authorityIn } from '#model/access/users';
import { rfc3339, timestampOfMs } from '#model/base/time';
import type {
  FinishLoginRequest,
  FinishLoginResponse,
  GetLoginPageResponse,
} from '#proto/gen/swarm';
import type { ProviderJson } from '#services/dashboard/protocol';
import { readerOf } from '../../convert/reader.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Handler, Router, type Verb } from '../../http/router.ts';
import { callOptions, localView } from '../../routes/cluster/control.ts';
import { specJson } from '../../routes/cluster/users.ts';
import { type RouteDeps, route } from '../../routes/deps.ts';
import type { Strangers } from './strangers.ts';

export type PublicRoutes = readonly (readonly [Verb, string, Handler<RouteDeps>])[];

const loginPath = '/shoal/v1/login';
/** A token and a certificate request. */
export const bodyBytesMax = 2 * tokenBytesMax;
/** Ends before the connection of a stranger does, so that the client reads the reason. */
export const deadlineMs = 15_000;

export function isLoginPath(path: string): boolean {
  return path === loginPath || path.startsWith(`${loginPath}/`);
}

export function providersJson(view: ReadTx): ProviderJson[] {
  return browserProviders(view).map(({ id, issuer, clientId }) => ({
    ID: id,
    Issuer: issuer,
    ClientID: clientId,
  }));
}

export function addressOf({ connection }: ApiRequest): string {
  return withoutIpv4Mapping((connection as Socket).remoteAddress ?? '');
}

export function offerJson({ backend: { swarm }, reachability }: RouteDeps) {
  const view = localView(swarm);
  if (view === undefined)
    throw new ShoalError('unavailable', 'only an unlocked manager takes logins');
  const authority = authorityIn(view);
  if (authority === undefined || rulesOf(view).length === 0) {
    throw new ShoalError(
      'failed_precondition',
      'the swarm trusts no issuer: an admin adds one with "shoal user trust"',
    );
  }
  const anchor = reachability?.()?.caPem ?? '';
  return {
    Providers: providersJson(view),
    /** The users' authority, whose hash the client knows. */
    CA: authority.certPem,
    /** Vouches for `--tlscert`. The authority signs it, so that one hash fits all managers. */
    ServerCA: anchor,
    ServerCASignature: sign('sha256', Buffer.from(anchor), authority.keyPem).toString('base64'),
  };
}

export function pageJson({ url, redirectHost, redirectPort }: GetLoginPageResponse) {
  return { URL: url, RedirectHost: redirectHost, RedirectPort: redirectPort };
}

export function loginJson({
  spec,
  certPem,
  expiresAtMs,
  otherRules,
  hasUncheckedRules,
}: FinishLoginResponse) {
  return {
    User: specJson(must(spec, 'control returns the rights')),
    Certificate: certPem,
    ExpiresAt: rfc3339(timestampOfMs(expiresAtMs)),
    OtherRules: otherRules,
    UncheckedRules: hasUncheckedRules,
  };
}

async function begin({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const query = { providerId: request.param('provider') };
  const options = { ...callOptions(request), deadlineMs };
  return json(pageJson(await backend.swarm.control().getLoginPage(query, options)));
}

async function finish({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = readerOf((await request.json(undefined, bodyBytesMax)) ?? {}, '');
  const name = body.text('Context');
  const query: FinishLoginRequest = {
    token: body.text('Token'),
    providerId: body.text('Provider'),
    code: body.text('Code'),
    verifier: body.text('Verifier'),
    redirectUri: body.text('RedirectURI'),
    csr: body.text('CSR'),
    nonce: '',
    rule: body.text('Rule'),
    address: addressOf(request),
    contextName: /^[\w.+-]{1,64}$/.test(name) ? name : 'CONTEXT',
  };
  if (query.csr === '')
    throw new ShoalError('invalid_argument', 'CSR: a login needs a certificate request');
  const options = { ...callOptions(request), deadlineMs };
  return json(loginJson(await backend.swarm.control().finishLogin(query, options)));
}

export const loginRoutes: PublicRoutes = [
  ['GET', loginPath, (deps) => json(offerJson(deps))],
  ['GET', `${loginPath}/{provider}`, begin],
  ['POST', loginPath, finish],
];

/** Refusals go to `warn`. In the audit log, strangers could push out what users have done. */
export function publicRouter(
  routes: PublicRoutes,
  strangers: Strangers,
  warn?: (socket: Socket, reason: string) => void,
): Router<RouteDeps> {
  const limited = routes.map(([verb, pattern, answer]) => {
    const handle: Handler<RouteDeps> = (deps, request) => {
      const socket = request.connection as Socket;
      // The next step gets the whole time of a new connection.
      request.answerHeaders.set('connection', 'close');
      return strangers
        .serve(socket, async () => answer(deps, request))
        .catch((error: unknown) => {
          warn?.(socket, explain(error));
          throw error;
        });
    };
    return route(verb, pattern, handle, { role: 'viewer' });
  });
  return new Router(limited);
}
