/**
 * `/services`: the services of the cluster. Calls of `control` reach the leader through
 * `services/daemon/node/control-route.ts`.
 */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { hasRole } from '#model/access/roles';
import { splitWarnings } from '#model/checks/split-volumes';
import { overlapWarnings, serviceWarnings } from '#model/checks/warnings';
import { keepsRoute, lostProtectionWarnings } from '#model/edge/named-routes';
import { openProblems } from '#model/problems/open';
import { serviceModeOf } from '#model/service/defaults';
import { withPlainSettings } from '#model/settings/spelling';
import { standingConsents } from '#model/updates/discard-consent';
import { droppedKeptWarnings } from '#model/volumes/kept';
import {
  CreateServiceRequest,
  ListServicesRequestFilters,
  UpdateServiceRequestRollback as Rollback,
  type Service,
  type ServiceSpec,
  UpdateServiceRequest,
  Version,
} from '#proto/gen/swarm';
import { markHeader, parseMark } from '#services/shared/service-spec/deployment-mark';
import { serviceForDocker, statusForDocker } from '../../convert/docker-view.ts';
import { followWarnings } from '../../convert/follow.ts';
import { ifSet } from '../../convert/meta.ts';
import { releaseWithTokenJson } from '../../convert/release.ts';
import { scalingWarnings } from '../../convert/scaling.ts';
import { acceptedDiscardJson, serviceJson } from '../../convert/service.ts';
import { type Answer, empty, json, jsonList } from '../../http/answer.ts';
import type { Filters } from '../../http/filters.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { type Control, callOptions, listNodes, localView } from './control.ts';
import { protectionWarnings } from './edge.ts';
import { historyRoutes } from './history.ts';
import { ingressOf } from './ingress.ts';
import { loginRoutes } from './login.ts';
import { pluginWarnings } from './plugin-warnings.ts';
import { rebalanceRoutes } from './rebalance.ts';
import { releaseRoutes } from './releases.ts';
import { resolveService } from './resolve.ts';
import { planTaking } from './route-move.ts';
import { secretWarnings } from './secret-warnings.ts';
import {
  isFromFile,
  readServiceBody,
  readServiceSpec,
  registryAuthSource,
  withRequestAuth,
  withRoutePorts,
  withStoredAddresses,
  withStoredNotation,
} from './service-spec.ts';
import { withStoredPasswords } from './stored-passwords.ts';
import { swapWarnings, withSwapSettings } from './swap.ts';
import { switchoverRoutes } from './switchover.ts';

const filterKeys = ['id', 'label', 'mode', 'name', 'runtime'] as const;
const modes = ['replicated', 'global', 'replicated-job', 'global-job'];
const runtimeDefault = 'container';

function listFilters(filters: Filters): ListServicesRequestFilters {
  filters.requireOneOf('mode', modes);
  const runtimes = filters.get('runtime');
  return ListServicesRequestFilters.create({
    namePrefixes: filters.get('name'),
    idPrefixes: filters.get('id'),
    labels: filters.pairs('label'),
    runtimes: runtimes.length === 0 ? [runtimeDefault] : runtimes,
  });
}

async function statusesOf(control: Control, request: ApiRequest, services: readonly Service[]) {
  const query = { services: services.map(({ id }) => id) };
  const { statuses } = await control.listServiceStatuses(query, callOptions(request));
  const shown = request.isOwnClient ? statuses : statuses.map(statusForDocker);
  return new Map(shown.map((status) => [status.serviceId, status]));
}

function shownTo(request: ApiRequest, service: Service): Service {
  return request.isOwnClient ? service : serviceForDocker(service);
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const wanted = request.filters(filterKeys);
  const query = { filters: listFilters(wanted) };
  const response = await control.listServices(query, callOptions(request));
  const services = response.services
    .filter(({ spec }) => wanted.allows('mode', (mode) => serviceModeOf(spec) === mode))
    .map((service) => shownTo(request, service))
    .map(ingressOf(backend).service);
  const withStatus = request.flag('status') && request.speaks('1.41') && services.length > 0;
  if (!withStatus) return jsonList(services, serviceJson);
  const statuses = await statusesOf(control, request, services);
  const view = localView(backend.swarm);
  const ofServices = (view ? openProblems(view) : []).filter((one) => one.objectType === 'service');
  const problems = Map.groupBy(ofServices, ({ serviceId }) => serviceId);
  return jsonList(services, (service) =>
    serviceJson(service, statuses.get(service.id), problems.get(service.id)?.[0]),
  );
}

async function inspect({ backend, user }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const insertDefaults = request.flag('insertDefaults');
  const id = request.param('id');
  const service = await resolveService(control, request, id, insertDefaults);
  const mayPreview = user === undefined || hasRole(user, 'operator');
  const view = localView(backend.swarm);
  const consents = (view ? standingConsents(view, service) : []).map(acceptedDiscardJson);
  return json({
    ...serviceJson(ingressOf(backend).service(shownTo(request, service))),
    ...ifSet('ReleaseStatus', mayPreview ? releaseWithTokenJson(service) : undefined),
    ...(consents.length > 0 && { AcceptedDiscards: consents }),
  });
}

async function create(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const read = withSwapSettings(await readServiceSpec(deps, control, request), request);
  const spec = withRequestAuth(withPlainSettings(withStoredPasswords(read)), request);
  const query = CreateServiceRequest.create({ spec, mark: parseMark(request.header(markHeader)) });
  const { service } = await control.createService(query, callOptions(request));
  const { id } = must(service, 'control returns the created service');
  return json(
    { ID: id, Warnings: warningsJson(await warningsOf(deps, request, spec, service)) },
    201,
  );
}

/** Null if there are no warnings, as in Docker. */
function warningsJson(warnings: readonly string[]): readonly string[] | null {
  return warnings.length === 0 ? null : warnings;
}

async function warningsOf(
  deps: RouteDeps,
  request: ApiRequest,
  spec: ServiceSpec,
  stored?: Service,
  before?: Service,
): Promise<readonly string[]> {
  const { backend, pinWarnings } = deps;
  // The plan of a deployment names split data itself, and what a remaining route loses.
  const isPlanned = request.header(markHeader) !== '' || request.params.run !== undefined;
  const view = isPlanned ? undefined : localView(backend.swarm);
  return [
    ...serviceWarnings(spec),
    ...secretWarnings(deps, spec, before?.spec),
    ...(view ? splitWarnings(view.node.all(), spec) : []),
    ...(isPlanned && keepsRoute(spec, before?.spec)
      ? []
      : lostProtectionWarnings(spec, before?.spec)),
    ...protectionWarnings(spec, backend),
    ...droppedKeptWarnings(spec, before?.spec),
    ...(await pluginWarnings(spec, () => listNodes(backend.swarm.control(), request))),
    ...swapWarnings(spec, backend),
    ...pinWarnings.warningsOf(spec),
    ...scalingWarnings(spec, stored, before),
    ...followWarnings(spec, stored),
  ];
}

function rollbackOf(request: ApiRequest): Rollback {
  const value = request.text('rollback');
  if (value === '' || value === 'none') return Rollback.NONE;
  if (value === 'previous') return Rollback.PREVIOUS;
  throw new ShoalError(
    'invalid_argument',
    `unrecognized rollback option ${JSON.stringify(value)}: want previous`,
  );
}

async function update(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const serviceVersion = Version.create({ index: versionParam(request, 'service') });
  const rollback = rollbackOf(request);
  const body = await readServiceBody(request);
  // Reads that run side by side share one confirmation by the majority of the managers.
  const finding = ignoreRejection(resolveService(control, request, request.param('id')));
  const read = await readServiceSpec(deps, control, request, body);
  const current = await finding;
  const plain = withPlainSettings(withStoredPasswords(read, current), current.spec);
  const whole = withSwapSettings(withStoredAddresses(plain, current), request, current);
  const routed = rollback === Rollback.NONE ? withRoutePorts(whole, current) : undefined;
  const sent = withStoredNotation(routed?.spec ?? whole, current);
  const query = UpdateServiceRequest.create({
    serviceId: current.id,
    serviceVersion,
    spec: withRequestAuth(sent, request),
    registryAuthFrom: registryAuthSource(request, current),
    rollback,
    mark: parseMark(request.header(markHeader)),
    isUnasked: !request.isOwnClient,
    isAutomatic: request.flag('automatic'),
    isFromFile: isFromFile(body, read),
  });
  if (request.flag('takeRoutes') && routed !== undefined) {
    const { services } = await control.listServices({ filters: undefined }, callOptions(request));
    await control.moveRoutes(planTaking(services, query), callOptions(request));
    return json({ Warnings: warningsJson(await warningsOf(deps, request, sent)) });
  }
  const { service } = await control.updateService(query, callOptions(request));
  if (routed === undefined) {
    const next = current.previousSpec;
    const lost = lostProtectionWarnings(next, current.spec);
    return json({ Warnings: warningsJson([...lost, ...(next ? overlapWarnings(next) : [])]) });
  }
  const warnings = await warningsOf(deps, request, sent, service, current);
  return json({ Warnings: warningsJson([...routed.warnings, ...warnings]) });
}

async function remove({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const service = await resolveService(control, request, request.param('id'));
  const query = { serviceId: service.id, mark: parseMark(request.header(markHeader)) };
  await control.removeService(query, callOptions(request));
  return empty();
}

export const serviceRoutes: Routes = [
  route('GET', '/services', list, { role: 'viewer' }),
  route('POST', '/services/create', create, { role: 'operator' }),
  route('GET', '/services/{id}', inspect, { role: 'viewer' }),
  route('POST', '/services/{id}/update', update, { role: 'operator' }),
  route('DELETE', '/services/{id}', remove, { role: 'operator' }),
  ...loginRoutes,
  ...rebalanceRoutes,
  ...switchoverRoutes,
  ...releaseRoutes,
  ...historyRoutes,
];
