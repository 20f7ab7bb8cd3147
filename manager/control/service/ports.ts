/**
 * Refuses published ports that another service uses. An ingress port conflicts with any other use
 * of its number. Host ports conflict only on the same node, which the scheduler prevents.
 */
import { ShoalError } from '#lib/errors';
import { portsOf } from '#manager/model/service-ports';
import type { ReadTx } from '#manager/state/store/types';
import { withField } from '#model/base/validate';
import { tunnelPortsOf } from '#model/network/tunnel-ports';
import {
  type PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';

/** Throws `failed_precondition` with the port and the service that uses it. */
export function refusePortConflicts(
  view: ReadTx,
  serviceId: string | undefined,
  spec: ServiceSpec,
): void {
  const requested = (spec.endpoint?.ports ?? []).filter(({ publishedPort }) => publishedPort !== 0);
  if (requested.length === 0) return;
  const numbers = new Set(requested.map(({ publishedPort }) => publishedPort));
  const rivals = new Set([...numbers].flatMap((port) => view.service.where('port', String(port))));
  for (const service of rivals) {
    if (service.id === serviceId) continue;
    for (const taken of portsOf(service)) {
      if (!numbers.has(taken.publishedPort)) continue;
      const port = requested.find((candidate) => areInConflict(candidate, taken));
      if (port !== undefined)
        throw withField(fieldOfPort(spec, port), conflict(port, taken, service));
    }
  }
}

/**
 * Throws `invalid_argument` for a port that carries traffic between nodes: publishing it would
 * redirect that traffic on every node.
 */
export function refuseTunnelPorts(view: ReadTx, spec: ServiceSpec): void {
  const [cluster] = view.cluster.all();
  const used = tunnelPortsOf(cluster);
  const port = spec.endpoint?.ports.find(
    ({ protocol, publishedPort }) =>
      protocol === PortConfigProtocol.UDP && used.includes(publishedPort),
  );
  if (port === undefined) return;
  throw new ShoalError(
    'invalid_argument',
    `port '${port.publishedPort}/udp' cannot be published: nodes use it for their containers' ` +
      'packets; publish another one',
    { details: { field: fieldOfPort(spec, port) } },
  );
}

export function fieldOfPort({ endpoint }: ServiceSpec, port: PortConfig): string {
  return `EndpointSpec.Ports[${endpoint?.ports.indexOf(port)}]`;
}

export function areInConflict(left: PortConfig, right: PortConfig): boolean {
  const { HOST } = PortConfigPublishMode;
  if (left.publishMode === HOST && right.publishMode === HOST) return false;
  return left.publishedPort === right.publishedPort && left.protocol === right.protocol;
}

function conflict(port: PortConfig, taken: PortConfig, { id, spec }: Service): ShoalError {
  const name = spec?.annotations?.name ?? id;
  const isHost = taken.publishMode === PortConfigPublishMode.HOST;
  const how = isHost ? 'a host-published port' : 'an ingress port';
  const what = `port '${port.publishedPort}' is already in use`;
  const by = `service '${name}' (${id}) as ${how}`;
  return new ShoalError('failed_precondition', `${what} by ${by}: publish another one`);
}
