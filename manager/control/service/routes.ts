/** Refuses routes that another service has, and routes that the swarm cannot serve. */

import { ShoalError } from '#lib/errors';
import { installCommandFor } from '#lib/process/packages';
import { rivalKeysOf } from '#manager/model/host-index';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { refuseNew } from '#model/base/validate';
import { hasProxy, servesRoutes } from '#model/edge/edge-settings';
import { isFallback } from '#model/edge/fallback';
import { HostClaims, type Rival } from '#model/edge/host-claims';
import { hasFallback } from '#model/edge/named-routes';
import { certificateSecretOf, hasRoutes, isRoutedService, routesOf } from '#model/edge/routes';
import { attachmentsOf, driverOf, networkName } from '#model/network/network';
import { stableSpecOf } from '#model/release/release';
import { settings } from '#model/settings/table';
import { routeKey } from '#model/settings/types/route';
import { updateConfigOf } from '#model/updates/defaults';
import {
  NodeStatusState,
  type Service,
  type ServiceSpec,
  UpdateConfigFailureAction,
  UpdateStatusUpdateState,
  type VolumeRights,
} from '#proto/gen/swarm';
import { edgePortRefusals } from './edge-ports.ts';

export interface RouteChange {
  readonly spec: ServiceSpec;
  /** Undefined for a new service. */
  readonly stored: Service | undefined;
  /** Only the requests of operators have these. Errors tell them nothing about other stacks. */
  readonly rights: VolumeRights | undefined;
  /** Selects the services whose routes and ports are not in the way. */
  readonly ignores?: (other: Service) => boolean;
}

/** The spec names its networks by id. A conflict that exists already is accepted. */
export function refuseBadRoutes(view: ReadTx, change: RouteChange): void {
  const { spec, stored } = change;
  const found = [...refusalsOf(view, spec, change)];
  if (found.length > 0) refuseNew(found, stored?.spec && refusalsOf(view, stored.spec, change));
}

/** `spec` is the new or the stored spec. */
function* refusalsOf(
  view: ReadTx,
  spec: ServiceSpec,
  { stored, rights, ignores }: RouteChange,
): Generator<ShoalError> {
  const isOther = (one: Service): boolean => one.id !== stored?.id && !ignores?.(one);
  yield* edgePortRefusals(view, spec, stored?.spec, isOther, rights === undefined);
  if (!hasRoutes(spec)) return;
  yield* networkRefusals(view, spec);
  const related = mayShareHostWith(view, spec).filter(isOther);
  yield* hostRefusals(spec, related, rights === undefined);
  yield* certificateRefusals(spec, related);
}

function nameOf(spec: ServiceSpec | undefined): string {
  return spec?.annotations?.name ?? '';
}

function* networkRefusals(view: ReadTx, spec: ServiceSpec): Generator<ShoalError> {
  for (const { target } of attachmentsOf(spec.task, spec)) {
    const network = view.network.get(target);
    if (network === undefined || !['host', 'null'].includes(driverOf(network.spec))) continue;
    yield new ShoalError(
      'invalid_argument',
      `service ${nameOf(spec)} cannot have routes in network ${networkName(network)}, where ` +
        'its tasks have no address of their own: leave out the network',
    );
  }
}

/** The spec that the leader may restore without asking anyone. */
export function restorableSpecOf(service: Service): ServiceSpec | undefined {
  const mayRollBack =
    service.updateStatus?.state === UpdateStatusUpdateState.UPDATING &&
    (updateConfigOf(service.spec).failureAction === UpdateConfigFailureAction.ROLLBACK ||
      service.wayBack?.hasNewData === false);
  return mayRollBack ? service.previousSpec : stableSpecOf(service);
}

/** Selects the few services that must be looked at more closely. */
function mayShareHostWith(view: ReadTx, spec: ServiceSpec): readonly Service[] {
  return [...new Set(rivalKeysOf(spec).flatMap((key) => view.service.where('host', key)))];
}

/** A service in Docker counts, because it gets its routes when the takeover moves it. */
function* hostRefusals(
  spec: ServiceSpec,
  others: readonly Service[],
  namesOthers: boolean,
): Generator<ShoalError> {
  const stack = stackOf(spec.annotations);
  const claims = new HostClaims();
  for (const other of others) {
    // Within a stack, a route may pass to another service while its former one is still updated.
    const kept =
      stackOf(other.spec?.annotations) === stack ? [] : routesOf(restorableSpecOf(other));
    for (const route of [...kept, ...routesOf(other.spec)]) claims.add(other, route);
  }
  for (const route of routesOf(spec)) {
    const rival = claims.rivalOf(stack, route);
    if (rival === undefined) continue;
    const why = isFallback(route)
      ? `be the fallback: ${secondFallbackReason(rival)}`
      : `have route ${route.key}: ${rivalReason(spec, rival, namesOthers)}`;
    yield new ShoalError('failed_precondition', `service ${nameOf(spec)} cannot ${why}`);
  }
}

function secondFallbackReason({ service: { spec } }: Rival): string {
  const start = `a swarm has only one, and that is service ${nameOf(spec)}`;
  return hasFallback(spec)
    ? `${start}; remove its label ${settings.routeFallback.name} first`
    : `${start}, until its update can no longer be rolled back`;
}

function rivalReason(spec: ServiceSpec, rival: Rival, namesOthers: boolean): string {
  const { service, route, kind } = rival;
  const name = nameOf(service.spec);
  const orMove = (what: string): string =>
    `, or start the service without it and run "shoal route move ${what} ${nameOf(spec)}"`;
  if (kind === 'same-route') {
    return `service ${name} has it; choose another host or path${orMove(routeKey(route))}`;
  }
  if (!namesOthers)
    return 'its host belongs to another stack; choose another host, or ask an admin';
  const stack = stackOf(service.spec?.annotations);
  const owner = stack === '' ? 'the services outside stacks' : `stack ${stack}`;
  const isCurrent = routesOf(service.spec).some(({ host }) => host === route.host);
  const until = isCurrent ? '' : ', until its update can no longer be rolled back';
  return (
    `${route.host} belongs to ${owner} (service ${name}${until}), and only the services of one ` +
    `stack can share a host; choose another host${isCurrent ? orMove(route.host) : ''}`
  );
}

function* certificateRefusals(
  spec: ServiceSpec,
  others: readonly Service[],
): Generator<ShoalError> {
  const secret = certificateSecretOf(spec);
  if (secret === undefined) return;
  const hosts = new Set(routesOf(spec).map(({ host }) => host));
  for (const other of others) {
    if (stackOf(other.spec?.annotations) !== stackOf(spec.annotations)) continue;
    const shared = routesOf(other.spec).find(({ host }) => hosts.has(host));
    const theirs = certificateSecretOf(other.spec) ?? secret;
    if (shared === undefined || theirs.toLowerCase() === secret.toLowerCase()) continue;
    yield new ShoalError(
      'failed_precondition',
      `service ${nameOf(spec)} cannot take the certificate for ${shared.host} from secret ` +
        `${secret}: service ${nameOf(other.spec)} takes it from ${theirs}, and a host has one ` +
        'certificate; name the secret on only one of the two services',
    );
  }
}

/** Only the first route is refused: later, an outage of the edge must not stop deployments. */
export function refuseWithoutProxy(view: ReadTx, spec: ServiceSpec, before?: ServiceSpec): void {
  if (!hasRoutes(spec) || hasRoutes(before)) return;
  const [cluster] = view.cluster.all();
  const nodes = view.node.all().filter(({ status }) => status?.state !== NodeStatusState.DOWN);
  // A node that has just joined has not described itself yet.
  if (nodes.length === 0 || nodes.some(({ description }) => description === undefined)) return;
  const serving = nodes.filter((node) => servesRoutes(node, cluster));
  if (serving.some(hasProxy) || view.service.all().some(isRoutedService)) return;
  const [example] = serving;
  const reason =
    example === undefined
      ? 'no node that is up meets the constraint for serving routes; see ' +
        '"shoal swarm update --edge-constraint"'
      : 'routes are served by HAProxy, which no node has; install it on the nodes that should ' +
        `serve them, such as ${example.description?.hostname} ` +
        `(${installCommandFor(example.description?.packageManager, 'haproxy')})`;
  throw new ShoalError(
    'failed_precondition',
    `service ${nameOf(spec)} cannot have routes: ${reason}`,
  );
}
