/**
 * Finds the route for a request. In a pattern, `{name}` matches one segment of the path and
 * `{name*}` matches several, for image names, which contain slashes. Earlier routes win.
 */
import type { Role } from '#model/access/roles';
import { refusedAs } from '#model/reasons/refusals';
import type { Answer } from './answer.ts';
import { HttpError } from './http-error.ts';
import type { ApiRequest } from './request.ts';
import { refusalHeader } from './writer.ts';

/** A route for GET also answers HEAD, unless an earlier route does. */
export type Verb = 'HEAD' | 'GET' | 'POST' | 'PUT' | 'DELETE';

/**
 * Who may use a route, and how. `access/gate.ts` enforces it, and `access/confine/` decides which
 * objects a viewer or operator reaches through the route.
 */
export interface RouteTraits {
  /** The least role that may use the route. */
  readonly role: Role;
  /** Continues "may not" for a lesser role. The default is the method and the path. */
  readonly action?: string;
  /** Query parameters that only admins may set. */
  readonly adminParameters?: readonly string[];
  /** The route works inside the tasks of this service, this container, or this exec. */
  readonly enters?: 'service' | 'container' | 'exec';
  /** The request may take the caller's own access away, and still gets its answer. */
  readonly changesAccess?: true;
  /** Links on other sites may lead here. */
  readonly isPage?: true;
  /** Clients may ask to upgrade the connection here. */
  readonly upgradable?: true;
  /** One sentence for the reference in the manual. Each route below `/shoal/v1` has one. */
  readonly description?: string;
}

/** Without `Deps`, the type describes any route, and its handler cannot be called. */
export interface Route<Deps = never> extends RouteTraits {
  readonly verb: Verb;
  readonly pattern: string;
  readonly handle: Handler<Deps>;
}

export type Handler<Deps> = (deps: Deps, request: ApiRequest) => Answer | Promise<Answer>;

export interface Match<Deps> {
  readonly route: Route<Deps>;
  readonly params: Readonly<Record<string, string>>;
}

/** A match whose handler has its dependencies. */
export interface BoundMatch extends Pick<Match<never>, 'params'> {
  handle(request: ApiRequest): Answer | Promise<Answer>;
}

export function bind<Deps>({ route, params }: Match<Deps>, deps: Deps): BoundMatch {
  return { params, handle: (request) => route.handle(deps, request) };
}

interface Compiled<Deps> {
  readonly route: Route<Deps>;
  readonly expression: RegExp;
}

function compile<Deps>(route: Route<Deps>): Compiled<Deps> {
  const source = route.pattern
    .replace(/[.]/g, '\\.')
    .replace(/\{(\w+)\*\}/g, '(?<$1>.+)')
    .replace(/\{(\w+)\}/g, '(?<$1>[^/]+)');
  return { route, expression: new RegExp(`^${source}$`) };
}

function firstPart(path: string): string {
  return path.split('/', 2)[1] ?? '';
}

function decodePart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    throw new HttpError(400, `malformed escape in the path: ${part}`);
  }
}

function paramsOf(match: RegExpExecArray): Readonly<Record<string, string>> {
  const groups = Object.entries(match.groups ?? {});
  return Object.fromEntries(groups.map(([name, value]) => [name, decodePart(value)]));
}

export class Router<Deps> {
  /**
   * Keyed by the first segment of the path, so that a request is compared with only a few patterns.
   */
  readonly #routes: ReadonlyMap<string, readonly Compiled<Deps>[]>;

  constructor(routes: readonly Route<Deps>[]) {
    this.#routes = Map.groupBy(routes.map(compile), ({ route }) => firstPart(route.pattern));
  }

  /**
   * Throws `HttpError` 404 for an unknown path, and 405 if the path only exists with other methods.
   */
  find(method: string, path: string): Match<Deps> {
    const verbs = method === 'HEAD' ? ['HEAD', 'GET'] : [method];
    const others = new Set<string>();
    for (const { route, expression } of this.#routes.get(firstPart(path)) ?? []) {
      const match = expression.exec(path);
      if (match === null) continue;
      if (verbs.includes(route.verb)) return { route, params: paramsOf(match) };
      // A wildcard matches nearly any path. `docker inspect team/app` first asks for a container of
      // that name, and tries images only after a 404.
      const spansParts = Object.values(match.groups ?? {}).some((part) => part.includes('/'));
      if (!spansParts) others.add(route.verb);
    }
    if (others.size === 0)
      throw new HttpError(404, 'page not found', refusalHeader(refusedAs('unknown-path')));
    const allow = [...others].join(', ');
    throw new HttpError(405, `method ${method} is not allowed for ${path}: use ${allow}`, {
      allow,
    });
  }
}
