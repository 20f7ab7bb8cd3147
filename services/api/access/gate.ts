/**
 * The one place that every request from the network passes, whether it is answered at once, as a
 * stream or on an upgraded connection. It identifies the user, checks the role of the route, and
 * runs the route on a backend that is confined to the user's rights.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { isShoalError } from '#lib/errors';
import type { UserSpec } from '#proto/gen/swarm';
import { hasRole } from '#proto/model/access/roles';
import { deepEqual } from '#proto/model/equal';
import { userActor } from '#proto/model/events/actor';
import type { Backend } from '../backend.ts';
import type { Answer } from '../http/answer.ts';
import { HttpError } from '../http/http-error.ts';
import type { ApiRequest } from '../http/request.ts';
import { type Match, type Route, Router } from '../http/router.ts';
import { callOptions } from '../routes/cluster/control.ts';
import { requireContainer } from '../routes/container/find.ts';
import type { RouteDeps } from '../routes/deps.ts';
import { confinedBackend, taskOf } from './confine/backend.ts';
import { confinedControl, enteringControl } from './confine/control.ts';
import { Scope } from './confine/scope.ts';
import { isCrossSite } from './cross-site.ts';
import type { Identity } from './identify.ts';
import { OpenRequests } from './open-requests.ts';
import { refusal } from './refusal.ts';

export interface GateDeps extends RouteDeps {
  readonly routesOf: (deps: RouteDeps) => readonly Route[];
  readonly identityOf: (socket: Socket) => Identity;
  /** Ports of the nodes that operators must not publish. */
  readonly nodePorts: () => readonly number[];
}

/** The API of one user. */
interface UserApi {
  readonly scope: Scope;
  readonly backend: Backend;
  readonly router: Router;
  /** For the routes that enter the tasks of a service. */
  readonly entering: Router;
}

/** The routes of a user take a few milliseconds to build and about 200 KB to keep. */
const cachedUsersMax = 64;

export class Gate {
  readonly #deps: GateDeps;
  readonly #open: OpenRequests;
  readonly #apis = new Map<string, UserApi>();

  constructor(deps: GateDeps) {
    this.#deps = deps;
    this.#open = new OpenRequests(deps.clock);
  }

  /** Like `Router.find`. Throws `HttpError` 401 before it looks at the path. */
  find(method: string, path: string, message: IncomingMessage): Match {
    const { identityOf } = this.#deps;
    const { socket, headers } = message;
    const user = identityOf(socket);
    if (typeof user === 'string') throw new HttpError(401, user, { connection: 'close' });
    const api = this.#apiOf(user);
    const match = api.router.find(method, path);
    const { route } = match.route.enters === 'service' ? api.entering.find(method, path) : match;
    const params = { ...match.params };
    const action = `${method} ${path}`;
    const handle = async (request: ApiRequest): Promise<Answer> => {
      request.actor = userActor(user.name);
      const isUnderWay = (): boolean => route.changesAccess === true && message.complete;
      this.#open.add(request, () => isUnderWay() || deepEqual(identityOf(socket), user));
      try {
        if (isCrossSite(headers, route.isPage === true)) {
          throw refusal(user, action, 'the request comes from another web site');
        }
        if (user.role !== 'admin') Object.assign(params, await admit(api, route, action, request));
        return await route.handle(request);
      } catch (error) {
        if (isShoalError(error, 'permission_denied')) this.#record(request, action, error.message);
        throw error;
      }
    };
    return { route: { ...route, handle }, params };
  }

  #record({ actor }: ApiRequest, id: string, reason: string): void {
    this.#deps.events.audit({
      actor,
      type: 'request',
      action: 'refuse',
      id,
      attributes: { reason },
    });
  }

  #apiOf(user: UserSpec): UserApi {
    const key = JSON.stringify(user);
    const api = this.#apis.get(key) ?? this.#build(user);
    // A map keeps the order of insertion, so the first entry is the least recently used.
    this.#apis.delete(key);
    this.#apis.set(key, api);
    const [oldest = ''] = this.#apis.keys();
    if (this.#apis.size > cachedUsersMax) this.#apis.delete(oldest);
    return api;
  }

  #build(user: UserSpec): UserApi {
    const deps = this.#deps;
    const confine = (whole: Backend): Backend => {
      const own = new Scope(user, whole.swarm, deps.nodePorts());
      return confinedBackend(whole, own, confinedControl(own));
    };
    const confinement = { whole: deps.backend, confine };
    const routerOn = (backend: Backend): Router =>
      new Router(deps.routesOf({ ...deps, backend, user, confinement }));
    const scope = new Scope(user, deps.backend.swarm, deps.nodePorts());
    if (user.role === 'admin') {
      const router = routerOn(deps.backend);
      return { scope, backend: deps.backend, router, entering: router };
    }
    const control = confinedControl(scope);
    const backend = confinedBackend(deps.backend, scope, control);
    const entering = routerOn(
      confinedBackend(deps.backend, scope, enteringControl(scope, control)),
    );
    return { scope, backend, router: routerOn(backend), entering };
  }
}

/**
 * Throws unless the route admits a viewer or operator. Returns parameters that replace those of the
 * path, so that a name cannot come to mean another container after the check.
 */
async function admit(
  { scope, backend }: UserApi,
  route: Route,
  action: string,
  request: ApiRequest,
): Promise<Match['params']> {
  const { user } = scope;
  if (!hasRole(user, route.role)) throw refusal(user, action, `this needs the role ${route.role}`);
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
