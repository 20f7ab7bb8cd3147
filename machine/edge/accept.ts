/**
 * Checks all text before it reaches HAProxy's files or its socket, where spaces, semicolons and
 * line ends are syntax. Managers validate routes too, but the node does not rely on that.
 */

import { isIPv4 } from 'node:net';
import { blockAround, formatIpBlock, parseIpBlock } from '#lib/ip/ip-block';
import { isFallback } from '#model/edge/fallback';
import { isCovered } from '#model/edge/waits';
import * as values from '#model/settings/types/route-options';
import { RouteOptions } from '#proto/gen/shoal';
import {
  backendWeightMax,
  type EdgeBackend,
  type EdgeDesired,
  type EdgeRoute,
  type Omission,
} from './types.ts';

const hostLengthMax = 253;
/** A command must fit into one buffer of HAProxy. */
const pathLengthMax = 2048;
const portMax = 65_535;
/** Problems are shown to people, so they quote only the start of a long text. */
const quotedLengthMax = 100;

const hostPattern = /^(\*\.)?[a-z0-9_-]+(\.[a-z0-9_-]+)*$/;
const pathPattern = /^(\/(?!\.\.?(\/|$))[\w.~!$&'()*+,=@-]+)*$/;
const idPattern = /^[\w-]{1,64}$/;
const userPattern = /^\P{Cc}{1,64}$/u;
const digestPattern = /^[\dA-F]{64}$/;
const challengeTokenPattern = /^[\w-]{1,256}$/;
const challengeAnswerPattern = /^[\w.-]{1,512}$/;

/** The parts of `EdgeDesired` that are safe to write. Certificates have their own check. */
export interface Accepted extends Omit<EdgeDesired, 'certificates'> {
  readonly problems: readonly Omission[];
}

export function accept(desired: EdgeDesired, hasLua: boolean): Accepted {
  const problems: Omission[] = [];
  const omit = (route: string, text: string): void =>
    void problems.push({ route, message: `route ${quoted(route)} ${text}` });
  const routes = new Map<string, EdgeRoute>();
  for (const route of desired.routes) {
    const key = route.host + route.path;
    const problem = routeProblem(route) ?? (routes.has(key) ? 'it is listed twice' : undefined);
    if (problem !== undefined) {
      omit(key, `is not served: ${problem}`);
      continue;
    }
    const backends = route.backends.filter((backend) => {
      const reason = backendProblem(backend);
      if (reason === undefined) return true;
      omit(key, `leaves out task ${quoted(backend.taskId)}: ${reason}`);
      return false;
    });
    const { options } = route;
    const closure = options && optionsProblem(options, desired.usersKey !== '', hasLua);
    if (closure !== undefined) omit(key, `is closed: ${closure}`);
    const isClosed = closure !== undefined || options?.isClosed === true;
    const hasAll = !isClosed && backends.length === route.backends.length;
    const mayHold = hasLua && idPattern.test(route.hold?.taskId ?? '');
    routes.set(key, {
      ...route,
      hold: mayHold ? route.hold : undefined,
      ...(hasAll ? {} : { backends, lots: [], previewLots: [] }),
      ...(isClosed && { backends: [], options: RouteOptions.create({ isClosed }) }),
    });
  }
  const challenges = [...desired.challenges].filter(([token, answer]) => {
    if (challengeTokenPattern.test(token) && challengeAnswerPattern.test(answer)) return true;
    problems.push({
      message: `challenge ${quoted(token)} is not answered: it is not in base64url`,
    });
    return false;
  });
  const trustedProxies = desired.trustedProxies.flatMap((text) => {
    const block = blockAround(text.includes('/') ? text : `${text}/${isIPv4(text) ? 32 : 128}`);
    if (block !== undefined) return [formatIpBlock(block)];
    problems.push({ message: `proxy ${quoted(text)} is not trusted: it is not a CIDR block` });
    return [];
  });
  return {
    routes: withHoldsOfLogins([...routes.values()]),
    challenges: new Map(challenges),
    trustedProxies: [...new Set(trustedProxies)].sort(),
    isLeaving: desired.isLeaving,
    usersKey: desired.usersKey,
    ownConnections: desired.ownConnections.filter(({ port }) => isBetween(port, 1, portMax)),
    problems,
  };
}

export function isHost(text: string): boolean {
  return text.length <= hostLengthMax && hostPattern.test(text);
}

export function quoted(text: string): string {
  const start = text.length > quotedLengthMax ? `${text.slice(0, quotedLengthMax)}…` : text;
  return JSON.stringify(start);
}

function optionsProblem(
  options: RouteOptions,
  hasUsersKey: boolean,
  hasLua: boolean,
): string | undefined {
  const { allow, denyPaths, users, authHost, authPath, authHeaders, canonical } = options;
  if (users.length > 0 && !hasUsersKey) return 'this node lacks the key for its passwords';
  if (authHost !== '' && !hasLua) return 'its login needs HAProxy 2.6 or newer, built with Lua';
  const headers = Object.values(options.headers);
  const isValid = {
    allow: allow.every((block) => parseIpBlock(block) !== undefined),
    'deny-paths': denyPaths.every(
      (path) => path.length <= pathLengthMax && pathPattern.test(path.replace(/%[\dA-F]{2}/g, '_')),
    ),
    users: users.every(({ name, digest }) => userPattern.test(name) && digestPattern.test(digest)),
    auth: authHost === '' || (isHost(authHost) && values.loginPathPattern.test(authPath)),
    'auth-headers': authHeaders.every((name) => values.headerNamePattern.test(name)),
    headers:
      headers.every((value) => values.headerValuePattern.test(value)) &&
      headers.join('').length <= values.headersLengthMax,
    canonical: canonical === '' || isHost(canonical),
  };
  const [invalid] = Object.entries(isValid).find(([, holds]) => !holds) ?? [];
  return invalid && `its option ${invalid} is invalid`;
}

/** A request waits for a held login service, and must be dropped likewise if its client leaves. */
function withHoldsOfLogins(routes: readonly EdgeRoute[]): readonly EdgeRoute[] {
  const held = routes.filter(({ hold }) => hold !== undefined);
  if (held.length === 0) return routes;
  return routes.map((route) => {
    const { authHost, authPath = '' } = route.options ?? {};
    const [asked = ''] = authPath.split('?');
    const login = held.find(({ host, path }) => host === authHost && isCovered(asked, [path]));
    return login === undefined || route.hold !== undefined ? route : { ...route, hold: login.hold };
  });
}

function routeProblem({ owner, host, path }: EdgeRoute): string | undefined {
  if (!idPattern.test(owner)) return 'the ID of its service is invalid';
  if (!isHost(host) && !isFallback({ host })) return 'its host is not a DNS name in lower case';
  if (path.length > pathLengthMax) return `its path is longer than ${pathLengthMax} characters`;
  return pathPattern.test(path) ? undefined : 'its path has an invalid segment';
}

function backendProblem(backend: EdgeBackend): string | undefined {
  const { taskId, address, source, port, weight } = backend;
  if (!idPattern.test(taskId)) return 'its ID is invalid';
  if (!isIPv4(address)) return `${quoted(address)} is not an IPv4 address`;
  // HAProxy would connect to the address that the client has called, which is its own.
  if (address === '0.0.0.0') return 'it has no address';
  if (source !== '' && !isIPv4(source)) return `${quoted(source)} is not an IPv4 address`;
  if (!isBetween(port, 1, portMax)) return `port ${port} is not between 1 and ${portMax}`;
  if (isBetween(weight, 0, backendWeightMax)) return undefined;
  return `weight ${weight} is not between 0 and ${backendWeightMax}`;
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}
