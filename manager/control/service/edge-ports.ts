/** Routes need the TCP ports 80 and 443 of the nodes that serve them, so no service may publish these. */

import { ShoalError, unlessInvalid } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { nodeMatches, parseConstraints } from '#model/base/constraint';
import { refuseNew } from '#model/base/validate';
import { servesRoutes } from '#model/edge/edge-settings';
import { hasFallback } from '#model/edge/named-routes';
import { hasRoutes, httpPort, httpsPort, isRoutedService } from '#model/edge/routes';
import { isMesh } from '#model/network/network';
import {
  type Cluster,
  type ClusterSpec,
  type PortConfig,
  PortConfigProtocol,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { fieldOfPort } from './ports.ts';

type WithSpec = Pick<Cluster, 'spec'> | undefined;

const edgePorts = `ports ${httpPort} and ${httpsPort}`;

/**
 * The ports of the edge that the spec would take on a node that serves routes. Every node has a
 * port in ingress mode; one in host mode is only on the nodes that meet the spec's constraints.
 */
function takenPorts(view: ReadTx, cluster: WithSpec, spec: ServiceSpec | undefined): PortConfig[] {
  const mayRunOnEdge = (): boolean => {
    const texts = spec?.task?.placement?.constraints ?? [];
    const constraints = unlessInvalid(() => parseConstraints(texts)) ?? [];
    return view.node
      .all()
      .some((node) => servesRoutes(node, cluster) && nodeMatches(constraints, node));
  };
  return (spec?.endpoint?.ports ?? []).filter(
    (port) =>
      port.protocol === PortConfigProtocol.TCP &&
      (port.publishedPort === httpPort || port.publishedPort === httpsPort) &&
      (isMesh(port) || mayRunOnEdge()),
  );
}

function remedyFor(port: PortConfig, name: string | undefined): string {
  const other = isMesh(port)
    ? 'publish another port'
    : 'keep it away from the nodes that serve routes with --constraint and ' +
      '"shoal swarm update --edge-constraint"';
  const behind = `If it is a proxy, "shoal route fallback ${name}" puts it behind the routes`;
  return `give it a route instead, or ${other}. ${behind}`;
}

function ownRemedy(port: PortConfig, spec: ServiceSpec, stored: ServiceSpec | undefined): string {
  const name = spec.annotations?.name;
  const command = `"shoal route fallback ${name}"`;
  if (hasFallback(stored)) {
    return `it is behind the edge as the fallback; ${command} prints what its stack file needs`;
  }
  if (hasFallback(spec))
    return `the fallback needs no published port; ${command} makes all changes`;
  return hasRoutes(spec) ? 'its routes need no published port' : remedyFor(port, name);
}

/** Only admins are told about services of other stacks. */
export function* edgePortRefusals(
  view: ReadTx,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
  isOther: (service: Service) => boolean,
  namesOthers: boolean,
): Generator<ShoalError> {
  const [cluster] = view.cluster.all();
  const name = spec.annotations?.name;
  for (const port of takenPorts(view, cluster, spec)) {
    if (!hasRoutes(spec) && !view.service.all().filter(isOther).some(isRoutedService)) break;
    yield new ShoalError(
      'failed_precondition',
      `service ${name} cannot publish port ${port.publishedPort}: routes need ${edgePorts} of ` +
        `the nodes; ${ownRemedy(port, spec, stored)}`,
      { details: { field: fieldOfPort(spec, port) } },
    );
  }
  if (!hasRoutes(spec)) return;
  const publishers = [httpPort, httpsPort].flatMap((port) => view.service.where('port', `${port}`));
  for (const { spec: other } of new Set(publishers.filter(isOther))) {
    const [port] = takenPorts(view, cluster, other);
    if (port === undefined) continue;
    const isKnown = namesOthers || stackOf(other?.annotations) === stackOf(spec.annotations);
    const remedy = isKnown ? remedyFor(port, other?.annotations?.name) : 'ask an admin';
    const who = isKnown ? `service ${other?.annotations?.name}` : 'a service of another stack';
    yield new ShoalError(
      'failed_precondition',
      `service ${name} cannot have routes: they need ${edgePorts} of the nodes, and ${who} ` +
        `publishes port ${port.publishedPort}; ${remedy}`,
    );
  }
}

/** Refuses a constraint that makes a node serve routes although a service may need its ports. */
export function refuseEdgeOnTakenPorts(view: ReadTx, spec: ClusterSpec): void {
  const services = view.service.all();
  if (!services.some(isRoutedService)) return;
  const refusals = (cluster: WithSpec): ShoalError[] =>
    services.flatMap(({ spec: one }) =>
      takenPorts(view, cluster, one).map(
        ({ publishedPort }) =>
          new ShoalError(
            'failed_precondition',
            `with this edge constraint, routes need ${edgePorts} of a node on which service ` +
              `${one?.annotations?.name} may publish port ${publishedPort}: change that service ` +
              'first, or leave the node out',
          ),
      ),
    );
  refuseNew(refusals({ spec }), refusals(view.cluster.all()[0]));
}
