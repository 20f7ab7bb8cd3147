/**
 * The one place that every request from the network passes, whether it is answered at once, as a
 * stream or on an upgraded connection. It identifies the user, checks the role of the route, and
 * runs the route on a backend that is confined to the user's rights.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { hasRole } from '#model/access/roles';
import { deepEqual } from '#model/base/equal';
import { userActor } from '#model/events/actor';
import type { UserSpec } from '#proto/gen/swarm';
import type { Backend } from '../backend.ts';
import type { Answer } from '../http/answer.ts';
import { HttpError } from '../http/http-error.ts';
import type { ApiRequest } from '../http/request.ts';
import { bind, type Match, type Route, type Router } from '../http/router.ts';
import { callOptions } from '../routes/cluster/control.ts';
import { requireContainer } from '../routes/container/find.ts';
import type { RouteDeps } from '../routes/deps.ts';
import { confinedAnswer } from './confine/answers.ts';
import { confinedBackend, taskOf } from './confine/backend.ts';
import { confinedControl, enteringControl } from './confine/control.ts';
import { Scope } from './confine/scope.ts';
import { isCrossSite } from './cross-site.ts';
import type { Identity } from './identify.ts';
import { OpenRequests } from './open-requests.ts';
import { refusal } from './refusal.ts';

export interface GateDeps {
  readonly router: Router<RouteDeps>;
  readonly clock: Clock;
  readonly identityOf: (socket: Socket, headers: IncomingMessage['headers']) => Identity;
  /** Where the API listens with TLS. */
  readonly listeners: readonly { readonly port: number }[];
  /** Who makes the changes, if that is not the user in person. */
  readonly actor?: string;
}

type Caller = Pick<IncomingMessage, 'socket' | 'headers' | 'complete'>;

/** ssh, this API and the swarm. Operators must not publish the ports of the nodes. */
const usualNodePorts = [22, 2376, 2377];

export class Gate {
  readonly #deps: GateDeps;
  readonly #open: OpenRequests;

  constructor(deps: GateDeps) {
    this.#deps = deps;
    this.#open = new OpenRequests(deps.clock);
  }

  /** Like `Router.find`. Throws `HttpError` 401 before it looks at the path. */
  find(method: string, path: string, message: Caller): Match<RouteDeps> {
    const { identityOf, router } = this.#deps;
    const { socket, headers } = message;
    const user = identityOf(socket, headers);
    if (typeof user === 'string') throw new HttpError(401, user, { connection: 'close' });
    const { route, params: named } = router.find(method, path);
    const params = { ...named };
    const action = `${method} ${path}`;
    const handle = async (whole: RouteDeps, request: ApiRequest): Promise<Answer> => {
      const findRoute: RouteDeps['findRoute'] = (verb, target) =>
        bind(this.find(verb, target, { socket, headers, complete: true }), whole);
      const deps = { ...whole, findRoute };
      request.actor = this.#deps.actor ?? userActor(user.name);
      const isUnderWay = (): boolean => route.changesAccess === true && message.complete;
      this.#open.add(request, () => isUnderWay() || deepEqual(identityOf(socket, headers), user));
      try {
        if (isCrossSite(headers, route.isPage === true)) {
          throw refusal(user, action, 'the request comes from another web site');
        }
        if (user.role === 'admin') return await route.handle({ ...deps, user }, request);
        const scope = this.#scopeOf(user, deps.backend);
        const control = confinedControl(scope);
        const entering = route.enters === 'service' ? enteringControl(scope, control) : control;
        const backend = confinedBackend(deps.backend, scope, entering);
        Object.assign(params, await admit(scope, backend, route, action, request));
        const confine = (copy: Backend): Backend => this.#confine(user, copy);
        const requireEntry = scope.requireEntry.bind(scope);
        const confinement = { whole: deps.backend, confine, requireEntry };
        return confinedAnswer(await route.handle({ ...deps, backend, user, confinement }, request));
      } catch (error) {
        if (isShoalError(error, 'permission_denied')) record(deps, request, action, error.message);
        throw error;
      }
    };
    return { route: { ...route, handle }, params };
  }

  #scopeOf(user: UserSpec, { swarm }: Backend): Scope {
    const { remoteManagers } = swarm.membership();
    const ofManagers = remoteManagers.map(({ addr }) => Number(addr.split(':').at(-1)));
    const ofListeners = this.#deps.listeners.map(({ port }) => port);
    return new Scope(user, swarm, [...usualNodePorts, ...ofManagers, ...ofListeners]);
  }

  #confine(user: UserSpec, backend: Backend): Backend {
    const scope = this.#scopeOf(user, backend);
    return confinedBackend(backend, scope, confinedControl(scope));
  }
}

function record({ events }: RouteDeps, { actor }: ApiRequest, id: string, reason: string): void {
  events.audit({ actor, type: 'request', action: 'refuse', id, attributes: { reason } });
}

/**
 * Throws unless the route admits a viewer or operator. Returns parameters that replace those of the
 * path, so that a name cannot come to mean another container after the check.
 */
async function admit(
  scope: Scope,
  backend: Backend,
  route: Route,
  action: string,
  request: ApiRequest,
): Promise<Match<RouteDeps>['params']> {
  const { user } = scope;
  if (!hasRole(user, route.role)) {
    throw refusal(user, route.action ?? action, `this needs the role ${route.role}`);
  }
  const parameter = route.adminParameters?.find((name) => request.texts(name).some(Boolean));
  if (parameter !== undefined) {
    throw refusal(user, action, `the parameter ${parameter} needs the role admin`);
  }
  if (route.enters === 'exec') backend.containers.execs.get(request.param('id'));
  if (route.enters !== 'container') return {};
  const container = await requireContainer(backend, request.param('id'));
  const task = taskOf(backend, container);
  if (task === undefined) throw refusal(user, action, 'containers outside services need an admin');
  await scope.requireEntry(task, callOptions(request));
  return { id: container.id };
}
