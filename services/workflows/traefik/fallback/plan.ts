/** Decides which updates put a proxy behind the edge, or says why none can. Pure. */
import type {
  ContainerSpecJson,
  PortJson,
  ServiceSpecJson,
} from '#services/shared/api-types/specs';
import { fallbackLabel, isEdgePort } from '#services/workflows/deploy/routes/fallback-file';
import {
  entryPointsOf,
  trustedBy,
  unsavedStorageOf,
  withTrust,
} from '#services/workflows/deploy/routes/traefik';

export interface Ports {
  readonly http: number;
  readonly https: number;
}

/** Throws unless the service publishes both ports on all addresses. */
export function portsBehind({ EndpointSpec }: ServiceSpecJson): Ports {
  const targetOf = (published: number): number => {
    const port = EndpointSpec?.Ports?.find(
      (it) => isEdgePort(it) && it.PublishedPort === published,
    );
    if (port === undefined) {
      throw new Error(
        `it does not publish TCP port ${published}, and the edge passes on both 80 and 443. ` +
          'Let the proxy listen for HTTP and HTTPS, and publish both',
      );
    }
    if (port.HostIP && port.HostIP !== '0.0.0.0') {
      throw new Error(
        `it has port ${published} only on ${port.HostIP}, and the edge would open it on all ` +
          'addresses. If you want that, publish the port without an address first',
      );
    }
    return port.TargetPort;
  };
  return { http: targetOf(80), https: targetOf(443) };
}

/** Undefined unless this is a Traefik whose arguments or variables define both entry points. */
export function trustingEdge(
  container: ContainerSpecJson,
  { http, https }: Ports,
  addresses: readonly string[],
): ContainerSpecJson | undefined {
  const entryPoints = entryPointsOf(container, [http, https]);
  if (entryPoints === undefined) return undefined;
  const lacking = entryPoints.filter((name) => {
    const trusted = trustedBy(container, name);
    if (trusted.length === 0) return true;
    if (addresses.every((address) => trusted.includes(address))) return false;
    throw new Error(
      `its entry point ${name} accepts the PROXY protocol from ${trusted.join(', ')}, and the ` +
        'edge does not accept it. Turn it off in the balancer in front of the nodes, and ' +
        'remove the setting from Traefik',
    );
  });
  return withTrust(container, lacking, addresses);
}

export function hasHostPorts({ EndpointSpec }: ServiceSpecJson): boolean {
  const isOfHost = (port: PortJson): boolean => isEdgePort(port) && port.PublishMode === 'host';
  return EndpointSpec?.Ports?.some(isOfHost) ?? false;
}

export interface Step {
  readonly spec: ServiceSpecJson;
  readonly replacesTasks: boolean;
  /** Whether the edge takes the ports with this step. */
  readonly isSwitch: boolean;
}

/**
 * The tasks are replaced at most once. With ports in ingress mode, that comes first: the proxy keeps
 * its ports until it is known to accept the edge. A change of host ports replaces the tasks itself.
 */
export function stepsFor(spec: ServiceSpecJson, container: ContainerSpecJson): Step[] {
  const { http, https } = portsBehind(spec);
  const trusting = { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: container } };
  const Ports = spec.EndpointSpec?.Ports?.filter((port) => !isEdgePort(port)) ?? [];
  const behind = {
    ...trusting,
    Labels: { ...spec.Labels, [fallbackLabel]: `${http},${https}` },
    EndpointSpec: { ...spec.EndpointSpec, Ports },
  };
  const last = { spec: behind, replacesTasks: hasHostPorts(spec), isSwitch: true };
  const isChanged = container !== spec.TaskTemplate.ContainerSpec;
  const unsaved = (isChanged || last.replacesTasks) && unsavedStorageOf(container);
  if (unsaved) {
    throw new Error(
      `it has to restart, and would lose its certificates, because ${unsaved} is not on a named ` +
        'volume or a bind mount. Move that file to one',
    );
  }
  if (!isChanged || last.replacesTasks) return [last];
  return [{ spec: trusting, replacesTasks: true, isSwitch: false }, last];
}

/** Traefik refuses new clients while it waits for its streams and WebSockets, for up to 10 s. */
const graceNsMax = 200e6;

/** Shortens the stop grace period. That replaces no task, and applies to the old ones at once. */
export function withShortStop(spec: ServiceSpecJson): ServiceSpecJson {
  const { ContainerSpec } = spec.TaskTemplate;
  const StopGracePeriod = Math.min(ContainerSpec.StopGracePeriod ?? graceNsMax, graceNsMax);
  const TaskTemplate = {
    ...spec.TaskTemplate,
    ContainerSpec: { ...ContainerSpec, StopGracePeriod },
  };
  return { ...spec, TaskTemplate };
}
