/**
 * Reads the spec of a service from a request: decodes it, resolves the names of networks and adds
 * the registry credentials, which travel in a header and survive updates.
 */

import { isShoalError, ShoalError } from '#lib/errors';
import { stackOf } from '#model/access/roles';
import { hasRoutes } from '#model/edge/routes';
import {
  ContainerSpecPullOptions,
  type NetworkAttachmentConfig,
  type PortConfig,
  UpdateServiceRequestRegistryAuthFrom as RegistryAuthFrom,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { choosesPause, isSameService } from '#services/shared/service-spec/compare';
import { chooseRoutePorts } from '#services/shared/service-spec/route-ports';
import { specJson } from '../../convert/history.ts';
import { serviceSpec } from '../../convert/spec/service-spec.ts';
import type { ApiRequest } from '../../http/request.ts';
import { bodyJsonLimits } from '../../limits.ts';
import { requiredJson } from '../body.ts';
import type { RouteDeps } from '../deps.ts';
import { resolveNetwork } from '../network/find.ts';
import { registryAuthHeader } from '../registry-auth.ts';
import type { Control } from './control.ts';

async function networkIdOf(
  deps: RouteDeps,
  control: Control,
  request: ApiRequest,
  target: string,
): Promise<string> {
  try {
    return (await resolveNetwork(control, request, target)).id;
  } catch (error) {
    const bridge = isShoalError(error, 'not_found') ? deps.backend.bridges.find(target) : undefined;
    if (bridge === undefined) throw error;
    const what = `network ${bridge.name} exists only on this node, so services cannot use it`;
    throw new ShoalError('permission_denied', `${what}: create a network with --driver overlay`);
  }
}

async function resolveNetworks(
  deps: RouteDeps,
  control: Control,
  request: ApiRequest,
  networks: readonly NetworkAttachmentConfig[],
): Promise<readonly NetworkAttachmentConfig[]> {
  return Promise.all(
    networks.map(async (network) => ({
      ...network,
      target: await networkIdOf(deps, control, request, network.target),
    })),
  );
}

export function readServiceBody(request: ApiRequest): Promise<unknown> {
  return requiredJson(request, { ...bodyJsonLimits, exactKey: 'ForceUpdate' });
}

/**
 * Whether a valid body comes from a stack file. `docker stack deploy` and `docker service scale` send
 * the same request, except that a spec which was read from the daemon names its runtime.
 */
export function isFromFile(body: unknown, { annotations }: ServiceSpec): boolean {
  const { TaskTemplate } = body as { readonly TaskTemplate?: { readonly Runtime?: string } };
  return stackOf(annotations) !== '' && !TaskTemplate?.Runtime;
}

/**
 * The spec in the body. It names networks by id, so that a service stays attached to a renamed
 * network.
 */
export async function readServiceSpec(
  deps: RouteDeps,
  control: Control,
  request: ApiRequest,
  body?: unknown,
): Promise<ServiceSpec> {
  const spec = serviceSpec.decode(body ?? (await readServiceBody(request)), '');
  if (spec.networks.length === 0 && (spec.task?.networks.length ?? 0) === 0) return spec;
  return {
    ...spec,
    networks: await resolveNetworks(deps, control, request, spec.networks),
    task: spec.task && {
      ...spec.task,
      networks: await resolveNetworks(deps, control, request, spec.task.networks),
    },
  };
}

const anyAddress = ['0.0.0.0', '::'];

function isSamePort(a: PortConfig, b: PortConfig): boolean {
  return (
    a.protocol === b.protocol &&
    a.targetPort === b.targetPort &&
    a.publishedPort === b.publishedPort &&
    a.publishMode === b.publishMode
  );
}

/**
 * Published ports without an address keep the stored one: Docker's clients do not know the field,
 * and their next update would open the port on all addresses. `0.0.0.0` asks for all of them.
 */
export function withStoredAddresses(spec: ServiceSpec, { spec: stored }: Service): ServiceSpec {
  const { endpoint } = spec;
  if (endpoint === undefined) return spec;
  const before = [...(stored?.endpoint?.ports ?? [])];
  const ports = endpoint.ports.map((port) => {
    const index = before.findIndex((other) => isSamePort(other, port));
    const [other] = index === -1 ? [] : before.splice(index, 1);
    if (anyAddress.includes(port.hostIp)) return { ...port, hostIp: '' };
    return port.hostIp === '' ? { ...port, hostIp: other?.hostIp ?? '' } : port;
  });
  return { ...spec, endpoint: { ...endpoint, ports } };
}

/** Adds the ports that routes keep or share to their label. */
export function withRoutePorts(
  spec: ServiceSpec,
  { spec: stored }: Service,
): { readonly spec: ServiceSpec; readonly warnings: readonly string[] } {
  const chosen = stored && hasRoutes(stored) && chooseRoutePorts(specJson(spec), specJson(stored));
  if (!chosen || spec.annotations === undefined) return { spec, warnings: [] };
  const { labels, warnings } = chosen;
  return { spec: { ...spec, annotations: { ...spec.annotations, labels } }, warnings };
}

/**
 * Returns the stored spec of a stack's service if `spec` differs from it only in notation.
 * `docker stack deploy` sends every service again, with some lists in a random order.
 */
export function withStoredNotation(spec: ServiceSpec, { spec: stored }: Service): ServiceSpec {
  if (stored === undefined || stackOf(stored.annotations) === '') return spec;
  if (!spec.task?.container?.image || !stored.task?.container?.image) return spec;
  const before = specJson(stored);
  const after = specJson(spec);
  return isSameService(after, before) && !choosesPause(before, after) ? stored : spec;
}

/** Adds the registry credentials of the request, if there are any. */
export function withRequestAuth(spec: ServiceSpec, request: ApiRequest): ServiceSpec {
  const registryAuth = request.header(registryAuthHeader);
  const { task } = spec;
  if (registryAuth === '' || task?.container === undefined) return spec;
  const pullOptions = ContainerSpecPullOptions.create({ registryAuth });
  return { ...spec, task: { ...task, container: { ...task.container, pullOptions } } };
}

/**
 * The stored spec from which an update without credentials takes them. The control service copies
 * them, because answers never carry credentials. Throws if that spec does not exist.
 */
export function registryAuthSource(request: ApiRequest, current: Service): RegistryAuthFrom {
  const from = request.text('registryAuthFrom');
  if (from === '' || from === 'spec') return RegistryAuthFrom.SPEC;
  if (from !== 'previous-spec') {
    throw new ShoalError(
      'invalid_argument',
      `unsupported registryAuthFrom value ${JSON.stringify(from)}: want spec or previous-spec`,
    );
  }
  if (current.previousSpec === undefined) {
    const name = current.spec?.annotations?.name ?? current.id;
    throw new ShoalError('failed_precondition', `service ${name} does not have a previous spec`);
  }
  return RegistryAuthFrom.PREVIOUS_SPEC;
}
