/** Why a route cannot take over from the fallback yet. Each function returns '' if it can. */

import { acmeSettingsOf, isPrivateName } from '#manager/model/acme-settings';
import { observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { certificateOf } from '#model/edge/certificates';
import { loginRouteOf, waitingLogin } from '#model/edge/login-route';
import { optionsOf } from '#model/edge/options';
import { portFor, routedHosts } from '#model/edge/routes';
import { traefikHostsOf } from '#model/edge/traefik-hosts';
import { usersIn } from '#model/edge/users';
import {
  type HostRoute,
  isHostWaiting,
  isRouteWaiting,
  routesOfHost,
  type WaitView,
} from '#model/edge/waits';
import type { SecretsView } from '#model/secrets/named';
import { isWildcard, type Route, wildcardOver } from '#model/settings/types/route';
import {
  type Cluster,
  type HostCertificate,
  HostCertificateIssuer,
  type Node,
  NodeStatusState,
  type Task,
  TaskState,
} from '#proto/gen/swarm';

const { ACME, SECRET } = HostCertificateIssuer;

export interface MoveView extends WaitView, SecretsView {
  readonly cluster: { all(): readonly Cluster[] };
  readonly task: { where(index: 'service', id: string): readonly Task[] };
  readonly node: { get(id: string): Node | undefined };
}

function certificateObstacle(view: MoveView, record: HostCertificate, nowMs: number): string {
  const { host, issuer, source, error, acme, notBefore, notAfter } = record;
  const isValid = msOfTimestamp(notBefore) <= nowMs && nowMs <= msOfTimestamp(notAfter);
  const isOrdered = acme !== undefined;
  const isIssued = issuer === ACME && source === acmeSettingsOf(view.cluster.all()[0])?.directory;
  // A renewal that fails leaves the certificate as good as it was.
  if (isOrdered && isIssued && isValid) return '';
  if (isOrdered || error !== '') return 'its certificate has not been issued yet';
  if (issuer !== SECRET && !isPrivateName(host)) {
    return (
      "clients would not trust the swarm's own certificate: run " +
      '"shoal swarm update --acme-email ADDRESS", or name a secret with --route-certificate'
    );
  }
  return isValid ? '' : 'its certificate is not valid now';
}

function hasReadyTask(view: MoveView, { service, key }: HostRoute): boolean {
  return view.task
    .where('service', service.id)
    .some(
      (task) =>
        observedState(task) === TaskState.RUNNING &&
        task.desiredState === TaskState.RUNNING &&
        portFor(task, key) !== undefined &&
        view.node.get(task.nodeId)?.status?.state !== NodeStatusState.DOWN,
    );
}

function loginObstacle(view: MoveView, { service, host }: HostRoute): string {
  const login = loginRouteOf(view, service.spec);
  if (login === undefined) return '';
  const { address, route, obstacle } = login;
  // The routes of one host move together.
  const isTogether = route?.host === host && obstacle === waitingLogin;
  if (obstacle !== '' && !isTogether) return `its login service ${address} ${obstacle}`;
  return route && hasReadyTask(view, route) ? '' : `its login service ${address} has no ready task`;
}

/** A route for the whole host would take the requests of services that have none for it yet. */
function neighbourObstacle(view: MoveView, { host, path }: HostRoute): string {
  if (path !== '') return '';
  const hosts = routedHosts(view);
  const isTaken = (name: string): boolean => name === host || wildcardOver(name) === host;
  for (const service of view.service.all()) {
    if (hosts.get(host)?.includes(service)) continue;
    const name = traefikHostsOf(service.spec?.annotations?.labels).find(
      (one) => isTaken(one) && !hosts.get(one)?.includes(service),
    );
    // The service may be of a stack that the user must not see.
    if (name !== undefined) {
      return `another service has a Traefik rule for ${name}: give it a route, or remove the rule`;
    }
  }
  const below = isWildcard(host) ? [...hosts.keys()].filter((name) => name !== host) : [];
  const waiting = below.find((name) => isTaken(name) && isHostWaiting(view, name));
  return waiting === undefined ? '' : `${waiting} has not moved yet`;
}

export function routeObstacle(view: MoveView, route: HostRoute): string {
  const { problem, usersSecret } = optionsOf(route.service.spec) ?? {};
  const users = problem ?? (usersSecret && usersIn(view, usersSecret));
  if (typeof users === 'string') return `route ${route.key} would be closed: ${users}`;
  if (!hasReadyTask(view, route)) return `route ${route.key} has no ready task`;
  return loginObstacle(view, route) || neighbourObstacle(view, route);
}

/** The first routes of a host move together, because one of them may cover the others. */
export function hostObstacle(view: MoveView, record: HostCertificate, nowMs: number): string {
  return routesOfHost(view, record.host).reduce(
    (obstacle, route) => obstacle || routeObstacle(view, route),
    certificateObstacle(view, record, nowMs),
  );
}

/** For users. Undefined if the route does not wait. */
export function whyRouteWaits(
  view: MoveView,
  { host, path }: Pick<Route, 'host' | 'path'>,
  nowMs: number,
): string | undefined {
  if (!isRouteWaiting(view, { host, path })) return undefined;
  const record = certificateOf(view, host);
  const route = routesOfHost(view, host).find((one) => one.path === path);
  const obstacle = isHostWaiting(view, host)
    ? record && hostObstacle(view, record, nowMs)
    : route && routeObstacle(view, route);
  return `waits behind the fallback: ${obstacle || 'it is about to move'}`;
}
