/** Routes and the nodes that serve them, as the API shows them. */

import { rfc3339 } from '#model/base/time';
import {
  type CertificateStatus,
  type EdgeNodeStatus,
  type ExpiredHold,
  HostCertificateIssuer as Issuer,
  type RouteStatus,
  type RouteTraffic,
} from '#proto/gen/swarm';
import { ifSet } from './meta.ts';

export const issuerTexts = {
  [Issuer.SWARM]: 'swarm',
  [Issuer.ACME]: 'acme',
  [Issuer.SECRET]: 'secret',
} as const satisfies Record<Issuer, string>;

function certificateJson({ issuer, source, notAfter }: CertificateStatus) {
  return {
    Issuer: issuerTexts[issuer],
    // The name of the secret, or the host of the ACME directory.
    ...ifSet('Source', source),
    NotAfter: rfc3339(notAfter),
  };
}

function trafficJson(traffic: RouteTraffic) {
  return {
    /** 0 for requests that found no task. */
    Revision: traffic.revision,
    Canary: traffic.isCanary,
    RequestsPerSecond: traffic.requestsPerSecond,
    ErrorsPerSecond: traffic.errorsPerSecond,
    MeanLatencyMs: traffic.meanLatencyMs,
  };
}

function nodeJson({ nodeId, hostname, problem, isDown }: EdgeNodeStatus) {
  return {
    ID: nodeId,
    Hostname: hostname,
    ...ifSet('Problem', problem),
    ...(isDown && { Down: true }),
  };
}

function holdJson({ serviceId, waitMs, ageMs }: ExpiredHold) {
  return { ServiceID: serviceId, WaitMs: waitMs, AgeMs: ageMs };
}

function routeJson(route: RouteStatus) {
  return {
    /** `*:80` and `*:443` stand for the fallback, which gets all hosts without a route. */
    Host: route.host,
    /** Empty for the whole host. */
    Path: route.path,
    Port: route.port,
    ServiceID: route.serviceId,
    ServiceName: route.serviceName,
    Stack: route.stack,
    ReadyBackends: route.readyBackends,
    DesiredBackends: route.desiredBackends,
    ...(route.options.length > 0 && { Options: route.options }),
    // Absent until the host has a certificate.
    ...ifSet('Certificate', route.certificate && certificateJson(route.certificate)),
    // What keeps the route from working as asked.
    ...ifSet('Error', route.error),
    ...(route.isWaiting && { Waiting: true }),
    // The nodes that have not confirmed its newest protections.
    ...(route.laggingNodes.length > 0 && { LaggingNodes: route.laggingNodes.map(nodeJson) }),
    // The last time that its requests stopped waiting for a service, because that took too long.
    ...ifSet('ExpiredHold', route.expiredHold && holdJson(route.expiredHold)),
    /** The requests of the last minute, by revision. */
    Traffic: route.traffic.map(trafficJson),
  };
}

export function routesJson(routes: readonly RouteStatus[], nodes: readonly EdgeNodeStatus[]) {
  return {
    Routes: routes.map(routeJson),
    /** The nodes that should serve routes. */
    Nodes: nodes.map(nodeJson),
  };
}
